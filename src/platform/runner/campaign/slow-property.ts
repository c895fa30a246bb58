// Finds a property whose predicate dominates a large run. The run itself is not instrumented: the
// predicates are timed afterwards, on its final states.

import type { Property, WatchedNodes } from '../../../simulator/properties/property.ts'
import type { Run, Simulation } from '../../../simulator/simulation/simulation.ts'

/** Runs that are shorter in either respect are not examined. */
const eventsMin = 1_000
const elapsedMsMin = 500
/** One timing of a property takes at most this fraction of the run's duration. */
const timingShare = 0.05
/** And at most this fraction of its checks, which ends the timing of a cheap one early. */
const checkShare = 0.05
const timingCount = 3

/**
 * Returns the name of a property that probably took more than half of a run's time, or `null`.
 * @param elapsedMs The duration of the run.
 * @param now A clock in ms.
 */
export function findSlowProperty(
  simulation: Simulation,
  { events, properties, verdict }: Run,
  elapsedMs: number,
  now: () => number = () => performance.now(),
): string | null {
  if (events < eventsMin || elapsedMs < elapsedMsMin || verdict !== 'passed') return null
  const nodes = simulation.components.checker.views
  for (const property of simulation.scenario.holds.filter(isCheckedAfterEachChange)) {
    const { exercised = 0 } = properties.find(({ name }) => name === property.name) ?? {}
    const limit = { checks: exercised * checkShare, ms: elapsedMs * timingShare }
    // If a state grows steadily, the average check costs half as much as the last.
    const dominates = () => (exercised * timeCheck(property, nodes, limit, now)) / 2 > elapsedMs / 2
    // Repeated, because a single pause of the thread can inflate one timing.
    if (Array.from({ length: timingCount }).every(dominates)) return property.name
  }
  return null
}

/** Whether it is an `always` or `alwaysStep` that skips no check, and so keeps no memory. */
function isCheckedAfterEachChange({ type, rule, news }: Property): boolean {
  return (
    type === 'always' && news === undefined && (rule?.type === 'state' || rule?.type === 'step')
  )
}

/** Returns the mean of many checks in ms, so that other load slows them as it slowed the run. */
function timeCheck(
  property: Property,
  nodes: WatchedNodes,
  limit: { readonly checks: number; readonly ms: number },
  now: () => number,
): number {
  const node = nodes.find(({ kind, isThere }) => isThere && property.kinds.includes(kind))
  if (node === undefined) return 0
  try {
    const monitor = property.monitor(nodes)
    // An incremental property reads everything in its first check.
    monitor.changed?.(node, 0)
    const start = now()
    let count = 0
    for (; count < limit.checks && now() - start < limit.ms; count++) monitor.changed?.(node, 0)
    return count === 0 ? 0 : (now() - start) / count
  } catch {
    // The run never checked these states if a write was pending at its end.
    return 0
  }
}

export function describeSlowProperty(scenario: string, property: string): string {
  return `${scenario}: checking '${property}' takes most of a run's time, because its predicate runs after every change. If it reads a state that grows, use alwaysWithMemory and remember how far it has read: see "Growing states" in docs/properties.md.`
}
