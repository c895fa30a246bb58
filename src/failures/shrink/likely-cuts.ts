// Removals that often succeed, and each spare the many trials that delta debugging would need to
// find them.

import { getClientName } from '../../simulator/checkers/history.ts'
import { mapValues } from '../../simulator/data/collections.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { isRecovery } from '../../simulator/faults/recovery.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { Pin, SentMessage } from '../../simulator/simulation/transport/pinned-network.ts'
import { findShrinks } from '../plans/generated-operations.ts'

/** Removes the faults after a violation, and ends the run at the next round time. */
export function cutAfterViolation(plan: Plan, at: Micros, end: Micros): Plan {
  const unit = Number('1'.padEnd(String(at).length, '0'))
  const until = Math.max(1_000, (Math.floor(at / unit) + 1) * unit)
  const faults = plan.faults.filter((timed) => timed.at <= at || isRecovery(timed.fault))
  return { ...plan, faults, ...(until < end && { until }) }
}

/**
 * Lists plans without the operations that a client had not invoked when the run ended, the smaller
 * first. A node that is absent from the history may have used its operations without recording them.
 */
export function listOperationCuts(plan: Plan, { history }: Pick<Run, 'history'>): Plan[] {
  const operations = mapValues(plan.operations, (all, node) => {
    const invoked = history.filter(({ process }) => getClientName(process) === node)
    return history.length === 0 || findShrinks(all) ? all : all.slice(0, invoked.length)
  })
  const absent = Object.entries(plan.operations).filter(
    ([node, all]) => all.length > 0 && operations[node]!.length === 0,
  )
  const cut = { ...plan, operations }
  if (absent.length === 0) return [cut]
  return [cut, { ...plan, operations: { ...operations, ...Object.fromEntries(absent) } }]
}

/**
 * Returns a test of whether a fault or a message lies in the causal past of a violation: whether
 * messages lead from its node, after its time, to the node of the violation.
 */
export function createCausalPastTest(
  sent: readonly SentMessage[],
  { node, at }: { readonly node: string | null; readonly at: Micros },
): (node: string, at: Micros) => boolean {
  if (node === null) return (_, time) => time <= at
  // For each node, the last time at which it can still influence the violation.
  const horizons = new Map([[node, at]])
  const isInPast = (other: string, time: Micros) => time <= (horizons.get(other) ?? -1)
  for (const { from, to, at: sentAt, arrivals } of sent.toReversed())
    if (!isInPast(from, sentAt) && arrivals.some((delay) => isInPast(to, sentAt + delay)))
      horizons.set(from, sentAt)
  return isInPast
}

/** The ways to group faults that may go together: by kind, and by node. */
export const faultGroupings: readonly ((timed: TimedFault) => unknown)[] = [
  ({ fault }) => fault.type,
  ({ fault }) => ('node' in fault ? fault.node : null),
]

/** The same for pins: lost, delayed or duplicated, and by recipient. */
export const pinGroupings: readonly ((pin: Pin) => unknown)[] = [
  ({ arrivals }) => arrivals.length,
  ({ to }) => to,
]
