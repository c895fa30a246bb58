// The properties of viewstamped replication. Sections cite Liskov & Cowling (2012).

import {
  compareAppliedLogs,
  isSameEntry,
  sameLogSameState,
} from '../../../protocols/problems/replicated-log.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { alwaysStep } from '../../../simulator/properties/always-step.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { listMissingFollowers } from '../../../simulator/properties/healthy-nodes.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { getOpNumber, type ViewstampedReplica } from './state.ts'
import { viewstampedReplication } from './viewstamped-replication.ts'

/** No two replicas execute different operations at the same op-number. */
export const viewstampedStateMachineSafety = compareAppliedLogs(viewstampedReplication, {
  lastApplied: ({ commitNumber }) => commitNumber,
  entry: ({ checkpoint, log }, opNumber) => log[opNumber - checkpoint.opNumber - 1],
})

/** Replicas that have executed the same operations have the same state. */
export const viewstampedStatesAgree = sameLogSameState(viewstampedReplication, {
  lastApplied: ({ commitNumber }) => commitNumber,
  applied: ({ replica }) => replica,
})

/** All replicas in a view have a prefix of the primary's log, committed or not (§4.1). */
export const oneLogPerView = alwaysWithMemory(
  'a view has one log',
  viewstampedReplication,
  () => ({
    /** The first entry observed in each view, at each op-number. */
    logs: {} as Record<number, unknown[]>,
    /** The view and op-number up to which each replica's log has been checked. */
    seen: [] as { view: number; opNumber: number }[],
  }),
  ({ logs, seen }, state, { id, index }) => {
    const { lastNormalView: view, checkpoint, log } = state
    if (!isNormal(state)) return true
    const opNumber = getOpNumber(state)
    const before = seen[index]
    if (before?.view === view && before.opNumber === opNumber) return true
    seen[index] = { view, opNumber }
    const viewLog = (logs[view] ??= [])
    const first = before?.view === view ? Math.min(before.opNumber, opNumber) : 0
    for (
      let entryNumber = Math.max(first, checkpoint.opNumber) + 1;
      entryNumber <= opNumber;
      entryNumber++
    ) {
      const entry = log[entryNumber - checkpoint.opNumber - 1]
      viewLog[entryNumber] ??= entry
      if (!isSameEntry(viewLog[entryNumber], entry))
        return `in view ${view} ${id} has ${formatValue(entry)} as operation ${entryNumber}, where another has ${formatValue(viewLog[entryNumber])}`
    }
    return true
  },
)

/** A replica's view number never decreases, even across crashes. */
export const viewsAreLeftForGood = alwaysStep(
  'views are left for good',
  viewstampedReplication,
  ({ viewNumber }) => viewNumber,
  (before, after, { id, state }) =>
    after >= before ||
    `${id} had reached view ${before}, and is ${state.status.type} in view ${after}`,
)

/** A replica enters a view only with every operation committed in earlier views (§4.2). */
export const viewCompleteness = alwaysWithMemory(
  'view completeness',
  viewstampedReplication,
  () => ({
    /**
     * By view, the last operation executed in it; `entry` is `null` if a checkpoint had replaced
     * it.
     */
    committed: {} as Record<number, { opNumber: number; entry: unknown }>,
    /** The latest view in which each replica has been checked. */
    checkedView: {} as Record<NodeId, number>,
  }),
  ({ committed, checkedView }, state, { id, up }) => {
    if (!up || !isNormal(state)) return true
    const { viewNumber, commitNumber } = state
    if (commitNumber > (committed[viewNumber]?.opNumber ?? 0))
      committed[viewNumber] = { opNumber: commitNumber, entry: findEntry(state, commitNumber) }
    if (viewNumber === (checkedView[id] ?? 0)) return true
    checkedView[id] = viewNumber
    for (const [view, { opNumber, entry }] of Object.entries(committed)) {
      if (Number(view) >= viewNumber) continue
      const ownEntry = findEntry(state, opNumber)
      const differs = ownEntry !== null && entry !== null && !isSameEntry(ownEntry, entry)
      if (differs || getOpNumber(state) < opNumber)
        return `${id} enters view ${viewNumber} without operation ${opNumber}, committed in view ${view}`
    }
    return true
  },
)

/** Within a view, a replica never takes part with a shorter log than it had before (§4.3). */
export const preparedOperationsAreKept = alwaysWithMemory(
  'prepared operations are kept',
  viewstampedReplication,
  () => ({}) as Record<NodeId, { viewNumber: number; opNumber: number }>,
  (prepared, state, { id, up }) => {
    if (!up || !isNormal(state)) return true
    const current = { viewNumber: state.viewNumber, opNumber: getOpNumber(state) }
    const before = prepared[id] ?? current
    prepared[id] = current
    return (
      before.viewNumber !== current.viewNumber ||
      before.opNumber <= current.opNumber ||
      `${id} had ${before.opNumber} operations in view ${current.viewNumber}, and takes part with ${current.opNumber}`
    )
  },
)

function isNormal({ status }: ViewstampedReplica): boolean {
  return status.type === 'primary' || status.type === 'backup'
}

function findEntry({ checkpoint, log }: ViewstampedReplica, opNumber: number): unknown {
  return log[opNumber - checkpoint.opNumber - 1] ?? null
}

/** The invariants of viewstamped replication. */
export const viewstampedInvariants: readonly Property[] = shippedList('viewstampedInvariants', [
  viewstampedStateMachineSafety,
  viewstampedStatesAgree,
  oneLogPerView,
  viewsAreLeftForGood,
  viewCompleteness,
  preparedOperationsAreKept,
])

/**
 * Liveness: once a majority is up and messages arrive, all running replicas are in the same view.
 * `within` is the deadline after faults stop, in µs.
 */
export function viewstampedPrimary(options: EventuallyOptions = {}): Property {
  return eventually(
    'a primary is followed',
    viewstampedReplication,
    (_states, nodes) => {
      const primary = nodes
        .toSorted((a, b) => b.state.viewNumber - a.state.viewNumber)
        .find(({ up, state }) => up && state.status.type === 'primary')
      if (!primary) return 'there is no primary'
      const { viewNumber } = primary.state
      const others = listMissingFollowers(
        primary,
        nodes,
        ({ up, state }) =>
          !up || (state.status.type === 'backup' && state.viewNumber === viewNumber),
      )
      return (
        others.length === 0 ||
        `${others.map(({ id }) => id).join(', ')} do not follow ${primary.id}`
      )
    },
    options,
  )
}
