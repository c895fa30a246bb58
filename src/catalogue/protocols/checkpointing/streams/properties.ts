// The properties of checkpointed stream processing. A task's `work` is its operator state, a
// `Tally` counts the records from one sender, and `attempt` counts the job's deployments.

import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { always } from '../../../../simulator/properties/always.ts'
import { eventually } from '../../../../simulator/properties/eventually.ts'
import { createKindProperty, type Property } from '../../../../simulator/properties/property.ts'
import { shippedList } from '../../../../simulator/properties/shipped-list.ts'
import { streamManager } from './manager.ts'
import type { StreamTask, Tally } from './state.ts'
import { streamTask } from './task.ts'

/**
 * Creates the property that each record is counted exactly once: for each sender, the number of
 * records (`count`) equals the highest sequence number (`last`).
 */
function exactlyOnce(
  name: string,
  getTallies: (task: StreamTask) => Readonly<Record<NodeId, Tally>>,
): Property {
  return always(name, streamTask, (_states, nodes) => {
    for (const { id, state } of nodes)
      for (const [from, { count, last }] of Object.entries(getTallies(state)))
        if (count !== last)
          return `of the first ${last} records from ${from}, ${id} has counted ${count}`
    return true
  })
}

/** Each record affects a task's state exactly once, despite replays. */
export const effectsAreExactlyOnce = exactlyOnce(
  'effects are exactly once',
  ({ work }) => work.applied,
)

/** A sink publishes each record exactly once. */
export const outputIsExactlyOnce = exactlyOnce(
  'output is exactly once',
  ({ published }) => published,
)

/**
 * Every checkpoint is a consistent cut: a task's applied records (in `work`, the operator state)
 * and queued records (`waiting`) are exactly those that each input had emitted. This is checked
 * when the checkpoint is saved, whether or not it is ever restored.
 */
export const checkpointsAreConsistent = createKindProperty(
  'checkpoints are consistent',
  streamTask,
  {
    memory: () => ({ checked: {} as Record<NodeId, string> }),
    observer(tasks) {
      return ({ checked }, { attempt, checkpoints }, { id }) => {
        const ownCheckpoint = checkpoints.at(-1)
        if (ownCheckpoint === undefined || checked[id] === `${attempt} ${ownCheckpoint.checkpoint}`)
          return null
        checked[id] = `${attempt} ${ownCheckpoint.checkpoint}`
        for (const { id: input, state } of tasks) {
          const inputCheckpoint = state.checkpoints.find(
            ({ checkpoint }) => checkpoint === ownCheckpoint.checkpoint,
          )
          if (inputCheckpoint === undefined || state.attempt !== attempt) continue
          const emitted = inputCheckpoint.work.emitted[id] ?? 0
          const recordCount =
            (ownCheckpoint.work.applied[input]?.count ?? 0) +
            ownCheckpoint.waiting.filter(({ from }) => from === input).length
          if (recordCount !== emitted)
            return `in checkpoint ${ownCheckpoint.checkpoint}, ${id} holds ${recordCount} records of ${input}, which has emitted ${emitted}`
        }
        return true
      }
    },
  },
)

/** The invariants of checkpointed streams. */
export const streamInvariants: readonly Property[] = shippedList('streamInvariants', [
  effectsAreExactlyOnce,
  outputIsExactlyOnce,
  checkpointsAreConsistent,
])

/** Liveness: at least `checkpoints` checkpoints complete, within `within` µs after faults stop. */
export function streamGoesOn(options: {
  readonly checkpoints: number
  readonly within?: Micros
}): Property {
  const shape = { checkpoints: is.integer({ min: 0 }), within: is.time({ min: 0 }) }
  const { checkpoints, ...deadline } = is.options<typeof options>(shape, ['checkpoints'])(
    options,
    'streamGoesOn()',
  )
  return eventually(
    'the stream goes on',
    streamManager,
    ([manager]) =>
      manager!.complete >= checkpoints || `${manager!.complete} checkpoints are complete`,
    deadline,
  )
}
