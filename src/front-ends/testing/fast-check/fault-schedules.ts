import * as fc from 'fast-check'
import { listFaultVariants } from '../../../failures/plans/simplifications.ts'
import { type Budget, filterByBudget, minority } from '../../../simulator/faults/budget.ts'
import type { Fault, TimedFault } from '../../../simulator/faults/fault.ts'
import { type Span, sortByTime } from '../../../simulator/faults/generator.ts'
import { faultTraits, getDuration } from '../../../simulator/faults/traits.ts'
import { validateFault } from '../../../simulator/faults/validate.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import * as is from '../../../simulator/options/checks.ts'
import {
  classifyFault,
  type FaultChoice,
  type FaultKind,
  faultArbitrary,
  selectFaultKinds,
} from './faults.ts'
import { shrinkableLists } from './lists.ts'
import { scaledDurations } from './scaled-integers.ts'

/** The options of {@link faultSchedules}. */
export interface FaultScheduleConstraints<Id extends string = string> extends FaultChoice<Id> {
  /** Every fault starts before this time, in µs. */
  readonly until: Micros
  /**
   * How many nodes may be down at once.
   * @defaultValue a minority
   */
  readonly budget?: Budget
  /**
   * The shortest and the longest duration of a fault, in µs.
   * @defaultValue from 1 ms to a quarter of `until`, and at most 10 s
   */
  readonly lastFor?: Span
  /**
   * The most faults in a schedule, of all kinds together.
   * @defaultValue 256
   */
  readonly maxLength?: number
}

function validate(nodes: readonly string[], constraints: FaultScheduleConstraints): void {
  is.names()(nodes, 'the nodes of faultSchedules()')
  is.options<FaultScheduleConstraints>(
    {
      until: is.time(),
      budget: is.options<Budget>(
        { atMost: is.integer({ min: 0 }), countPartitions: is.boolean() },
        ['atMost'],
      ),
      lastFor: is.range({ example: '[ms(10), ms(50)]', min: 0 }),
      maxLength: is.integer({ min: 0 }),
      victims: is.list(is.node(nodes), { min: 1, distinct: true }),
      // `selectFaultKinds` validates these three.
      include: is.anything,
      exclude: is.anything,
      upgradeTo: is.anything,
    },
    ['until'],
  )(constraints, 'faultSchedules()')
  is.ensure(
    constraints.lastFor?.[1] !== 0,
    'Expected faultSchedules({ lastFor }) to allow more than 0 µs, got [0, 0].',
  )
}

/**
 * Schedules of faults that end by themselves and keep at most `budget` nodes down at once. They
 * shrink to fewer, earlier and shorter faults, within the same constraints. Each schedule uses a
 * subset of the kinds and of the nodes, and has few faults or many (swarm testing: Groce et al.,
 * ISSTA 2012).
 * @throws UsageError for an unknown option or an invalid value.
 */
export function faultSchedules<Id extends string>(
  nodes: readonly Id[],
  constraints: FaultScheduleConstraints<NoInfer<Id>>,
): fc.Arbitrary<TimedFault<Id>[]> {
  validate(nodes, constraints)
  const { until, budget = { atMost: minority(nodes.length) }, maxLength = 256 } = constraints
  const upgradeTo = [constraints.upgradeTo ?? []].flat()
  const kinds = selectFaultKinds(constraints, nodes.length)
  // Whole milliseconds are easier to read, unless the run is too short for them.
  const tick = Math.min(ms(1), Math.max(1, Math.floor(until / 1_000)))
  const [lowerBound, longest] = constraints.lastFor ?? [
    tick,
    Math.max(tick, Math.min(seconds(10), Math.floor(until / 4))),
  ]
  // A fault without duration has no effect.
  const shortest = lowerBound > 0 ? lowerBound : Math.min(tick, longest)
  const time = fc
    .nat({ max: Math.max(0, Math.ceil(until / tick) - 1) })
    .map((count) => count * tick)
  const allVictims = [...(constraints.victims ?? nodes)]
  const victims = fc.oneof(fc.constant(allVictims), fc.subarray(allVictims, { minLength: 1 }))
  const createKindArbitrary = (kind: FaultKind) =>
    fc
      .record({
        victims,
        countMax: fc.constantFrom(...geometricSizes(8, maxLength)),
        longest: fc.constantFrom(...geometricSizes(shortest, longest)),
      })
      .chain(({ victims: subset, countMax, longest: durationMax }) => {
        const context = {
          nodes,
          victims: subset,
          duration: scaledDurations(shortest, durationMax, tick),
          upgradeTo,
        }
        return fc.array(fc.record({ at: time, fault: faultArbitrary(kind, context) }), {
          maxLength: countMax,
          size: 'max',
        })
      })
  // The filter only removes faults, so the rest are still on the given nodes.
  const applyBudget = (faults: readonly TimedFault[]) =>
    filterByBudget(faults, nodes, budget) as TimedFault<Id>[]
  const schedules = fc
    .subarray(kinds, { minLength: 1 })
    .chain((subset) => fc.tuple(...subset.map(createKindArbitrary)))
    // Removing a crash can prolong the pause that it ended, so the budget is applied again.
    .map((byKind) => applyBudget(downsample(applyBudget(byKind.flat()), maxLength)))

  const isAllowed = (item: unknown): item is TimedFault => {
    if (!isTimedFault(item, nodes, upgradeTo)) return false
    const { at, fault } = item
    const lasts = readDuration(fault)
    return (
      at < until &&
      kinds.some((kind) => kind === classifyFault(fault)) &&
      (!('node' in fault) || allVictims.some((victim) => victim === fault.node)) &&
      (faultTraits[fault.type].isInstantaneous || (lasts >= shortest && lasts <= longest))
    )
  }
  return shrinkableLists(schedules, {
    accepts: (list) =>
      list.length <= maxLength &&
      list.every(isAllowed) &&
      list.every(({ at }, index) => at >= (list[index - 1]?.at ?? 0)) &&
      applyBudget(list).length === list.length,
    simplify: (timed) => simplify(timed, shortest) as TimedFault<Id>[],
    sort: (list) => sortByTime(list) as TimedFault<Id>[],
  })
}

/** Returns a fault's duration (`lasts`) in µs; `Infinity` if it has none. */
function readDuration(fault: Fault): Micros {
  return getDuration(fault) ?? Infinity
}

function isTimedFault(
  item: unknown,
  nodes: readonly string[],
  versions: readonly string[],
): item is TimedFault {
  if (!is.isObject(item) || !is.isObject(item.fault)) return false
  const { at, fault } = item as Partial<TimedFault> as TimedFault
  if (!Number.isSafeInteger(at) || at < 0) return false
  try {
    validateFault(fault, nodes, versions, 'the fault')
    return true
  } catch (error) {
    if (error instanceof UsageError || error instanceof TypeError) return false
    throw error
  }
}

/** Variants of a fault that never start later or last longer, so that shrinking terminates. */
function simplify(timed: TimedFault, shortest: Micros): TimedFault[] {
  const { at, fault } = timed
  const lasts = readDuration(fault)
  const shortened =
    'lasts' in fault && lasts > shortest ? [{ at, fault: { ...fault, lasts: shortest } }] : []
  const others = listFaultVariants(timed).filter(
    (other) => other.at <= at && readDuration(other.fault) <= lasts,
  )
  return [...shortened, ...others]
}

/** At most `count` of the items, evenly spaced, so that late faults are as likely as early ones. */
function downsample<Item>(items: readonly Item[], count: number): readonly Item[] {
  if (items.length <= count) return items
  return Array.from(
    { length: count },
    (_, index) => items[Math.floor(((index + 0.5) * items.length) / count)]!,
  )
}

/** Sizes from `min` (1 or more) to `max`, each eight times the previous one. */
function geometricSizes(min: number, max: number): number[] {
  const scale: number[] = []
  for (let size = min; size < max; size *= 8) scale.push(size)
  return [...scale, max]
}
