// Checks an arbitrary schedule against the budgets of generators: their limits on nodes down at once.
// Each generator counts only its own faults. Where several may have drawn an outage, the schedule is
// admitted if some assignment of the outages keeps every budget. The search for one goes through the
// schedule in time order, and keeps the assignments that differ in the outages still in progress.

import { countBy, increment, sum } from '../data/collections.ts'
import { filterByBudget } from './budget.ts'
import type { Fault, TimedFault } from './fault.ts'
import { type FaultOrigins, listTargetNodes } from './fault-origins.ts'
import { type FaultGenerator, sortByTime } from './generator.ts'
import { getEndTime, isRecovery } from './recovery.ts'
import { faultTraits, getDuration } from './traits.ts'

interface AttributedFault {
  readonly timed: TimedFault
  /** The fault before shrinking reduced it to one node. */
  readonly drawn: TimedFault
  /** Those against whose budgets it counts. */
  readonly generators: readonly FaultGenerator[]
}

/** Bounds the search. Beyond it, a fault may be dropped although some assignment admits it. */
const assignmentsMax = 64

/**
 * Filters a schedule down to what the generators' budgets admit, sorted by time. Faults of a kind
 * that no generator draws are dropped.
 */
export function filterByGeneratorBudgets(
  origins: FaultOrigins,
  schedule: readonly TimedFault[],
): TimedFault[] {
  const faults = assignOutages(origins, attribute(origins, schedule))
  const rejections = countRejections(origins, faults)
  return faults
    .filter((each) => {
      // A recovery has an effect only among the faults of its own generator.
      const rejectionsMax = isRecovery(each.timed.fault) ? each.generators.length - 1 : 0
      return each.generators.length > 0 && (rejections.get(each) ?? 0) <= rejectionsMax
    })
    .map(({ timed }) => timed)
}

/** Counts how often a budget is exceeded if each fault counts against all that may have drawn it. */
export function countBudgetConflicts(
  origins: FaultOrigins,
  schedule: readonly TimedFault[],
): number {
  return sum([...countRejections(origins, attribute(origins, schedule)).values()])
}

/** Whether a fault takes nodes down, and ends by itself. */
export function isTemporaryOutage(fault: Fault): boolean {
  const { type } = fault
  const stopsNodes = faultTraits[type].stopsNode || type === 'outage' || type === 'upgrade'
  return stopsNodes && getDuration(fault) !== undefined
}

function attribute(origins: FaultOrigins, schedule: readonly TimedFault[]): AttributedFault[] {
  return sortByTime(schedule).map((timed) => {
    const fault = origins.restoreOutage(timed.fault)
    return { timed, drawn: { at: timed.at, fault }, generators: origins.listGenerators(fault) }
  })
}

/** Leaves each outage one of its generators, or none if all their budgets are used up. */
function assignOutages(origins: FaultOrigins, faults: AttributedFault[]): AttributedFault[] {
  const outages = faults.filter(({ drawn }) => isTemporaryOutage(drawn.fault))
  if (outages.every(({ generators }) => generators.length < 2)) return faults
  /** Each has the index of a generator for every outage so far; −1 if the outage is dropped. */
  let assignments: number[][] = [[]]
  let active: number[] = []
  for (const [index, outage] of outages.entries()) {
    active = active.filter((other) => getEndTime(outages[other]!.drawn) >= outage.drawn.at)
    active.push(index)
    const extended = new Map<string, number[]>()
    for (const earlier of assignments)
      for (const [choice, generator] of outage.generators.entries()) {
        const assignment = [...earlier, choice]
        const share = active
          .filter((other) => outages[other]!.generators[assignment[other]!] === generator)
          .map((other) => outages[other]!)
        if (extended.size < assignmentsMax && listRejected(origins, generator, share).length === 0)
          extended.set(active.map((other) => assignment[other]).join(), assignment)
      }
    assignments =
      extended.size > 0 ? [...extended.values()] : assignments.map((earlier) => [...earlier, -1])
  }
  const choices = new Map(outages.map((outage, index) => [outage, assignments[0]![index]]))
  return faults.map((each) =>
    choices.has(each)
      ? { ...each, generators: each.generators.filter((_, index) => index === choices.get(each)) }
      : each,
  )
}

function countRejections(
  origins: FaultOrigins,
  faults: readonly AttributedFault[],
): Map<AttributedFault, number> {
  const counts = new Map<AttributedFault, number>()
  for (const generator of new Set(origins.generators)) {
    const share = faults.filter((each) => each.generators.includes(generator))
    for (const rejected of listRejected(origins, generator, share)) increment(counts, rejected)
  }
  return counts
}

/** A generator without a budget may have as many nodes down as it was seen to have. */
function listRejected(
  origins: FaultOrigins,
  generator: FaultGenerator,
  share: readonly AttributedFault[],
): AttributedFault[] {
  const { context } = origins
  const counted = share.filter(({ drawn }) => generator.within || isTemporaryOutage(drawn.fault))
  if (counted.length === 0) return []
  const schedule = counted.map(({ drawn }) => drawn)
  const kept =
    generator.within?.(schedule, context) ??
    filterByBudget(
      schedule,
      context.nodes,
      { atMost: origins.sampleDownCount(generator) },
      context.locate,
    )
  if (kept.length === counted.length) return []
  // A user's `within` may return copies, in any order.
  const toKey = ({ at, fault }: TimedFault) => `${at} ${fault.type} ${listTargetNodes(fault)}`
  const keptCounts = countBy(kept, toKey)
  const seenCounts = new Map<string, number>()
  return counted.filter(({ drawn }) => {
    const key = toKey(drawn)
    return increment(seenCounts, key) > (keptCounts.get(key) ?? 0)
  })
}
