// The properties of rollback recovery. `state.now` is a process's current point of execution, with
// its application state and message counts.

import { formatValue } from '../../../../simulator/data/format.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { always } from '../../../../simulator/properties/always.ts'
import { type EventuallyOptions, eventually } from '../../../../simulator/properties/eventually.ts'
import { isHealthy } from '../../../../simulator/properties/healthy-nodes.ts'
import {
  createKindProperty,
  type NodeView,
  type Property,
} from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import type { GlobalState } from '../process.ts'
import { countSent, getSentLog } from './process-point.ts'
import { recoverable } from './recoverable.ts'
import { isReplaying, type Recoverable } from './state.ts'

/** Whether the process is up, and is neither halted for a recovery nor replaying events. */
const isRunningNormally = ({ id, up, state }: NodeView<Recoverable>) =>
  up && state.status === 'running' && !isReplaying(state, id)

/**
 * No process is an orphan, i.e. has received a message whose send was undone by a crash (Elnozahy
 * et al. 2002).
 */
export const nobodyIsAnOrphan = createKindProperty('nobody is an orphan', recoverable, {
  observer(processes) {
    return (_, _state, current) => {
      if (!isRunningNormally(current)) return true
      for (const other of processes) {
        if (
          other.id === current.id ||
          other.state.epoch !== current.state.epoch ||
          !isRunningNormally(other)
        )
          continue
        for (const [from, to] of [
          [current, other],
          [other, current],
        ] as const) {
          const sent = countSent(from.state.now, to.id)
          const received = to.state.now.received[from.id] ?? 0
          if (received > sent)
            return `${to.id} has received ${received} messages from ${from.id}, which has sent only ${sent}`
        }
      }
      return true
    }
  },
})

/**
 * A sender garbage-collects (`forgotten`) only messages that the receiver had already received at
 * its oldest checkpoint.
 */
export const neededMessagesAreKept = always(
  'needed messages are kept',
  recoverable,
  (_states, nodes) => {
    for (const sender of nodes)
      for (const receiver of nodes) {
        const { forgotten } = getSentLog(sender.state.now, receiver.id)
        const received = receiver.state.checkpoints[0]?.received[sender.id] ?? 0
        if (forgotten > received)
          return `${sender.id} has forgotten ${forgotten} messages to ${receiver.id}, which may roll back to ${received}`
      }
    return true
  },
)

/** The invariants of rollback recovery. */
export const recoveryInvariants: readonly Property[] = shippedList('recoveryInvariants', [
  nobodyIsAnOrphan,
  neededMessagesAreKept,
])

/**
 * Checks that an invariant of the crash-free computation, such as
 * `(state) => moneyIn(state) === 300`, holds whenever all processes are running in the same epoch.
 * Building the global state is expensive, so it is checked at every 16th event of a process.
 */
export function computationHolds(name: string, holds: (state: GlobalState) => boolean): Property {
  is.name()(name, 'computationHolds(name)')
  is.callback()(holds, 'computationHolds(holds)')
  return createKindProperty(name, recoverable, {
    observer(processes) {
      return (_, changed) => {
        const { now, epoch } = changed as Recoverable
        if (
          now.events % 16 > 0 ||
          !processes.every((node) => isRunningNormally(node) && node.state.epoch === epoch)
        )
          return true
        const global = getGlobalState(processes)
        return holds(global) || `the invariant does not hold in ${formatValue(global)}`
      }
    },
  })
}

function getGlobalState(nodes: readonly NodeView<Recoverable>[]): GlobalState {
  const getInFlight = (from: NodeView<Recoverable>, to: NodeView<Recoverable>) => {
    const { forgotten, messages } = getSentLog(from.state.now, to.id)
    return messages.slice((to.state.now.received[from.id] ?? 0) - forgotten)
  }
  return {
    states: Object.fromEntries(nodes.map(({ id, state }) => [id, state.now.state])),
    messages: nodes.flatMap((from) =>
      nodes.flatMap((to) =>
        getInFlight(from, to).map((message) => ({ from: from.id, to: to.id, message })),
      ),
    ),
  }
}

/**
 * A crash of another process never undoes more than `checkpoints` of a process's checkpoints. With
 * 0, only crashed processes roll back. `state.rollbacks` counts the rollbacks that other processes'
 * crashes caused, and `state.undone` the checkpoints that the latest one undid.
 */
export function rollbackIsBounded(options: { readonly checkpoints: number }): Property {
  const { checkpoints } = is.settings({ checkpoints: is.integer({ min: 0 }) })(
    options,
    'rollbackIsBounded()',
  )
  return always(
    checkpoints === 0
      ? 'only who crashes goes back'
      : `rollback undoes at most ${checkpoints} checkpoints`,
    recoverable,
    (_states, nodes) => {
      const node = nodes.find(({ state }) =>
        checkpoints === 0 ? state.rollbacks > 0 : state.undone > checkpoints,
      )
      return node === undefined || `${node.id} rolled back over ${node.state.undone} checkpoints`
    },
  )
}

/** Liveness: every process resumes normal execution, within `within` µs after faults stop. */
export function everybodyGoesOn(options: EventuallyOptions = {}): Property {
  return eventually(
    'everybody goes on',
    recoverable,
    (_states, nodes) => {
      const waiting = nodes.filter((node) => isHealthy(node) && !isRunningNormally(node))
      return waiting.length === 0 || `${waiting.map(({ id }) => id).join(', ')} have not resumed`
    },
    options,
  )
}
