import { sortBy } from '../data/collections.ts'
import { Random } from '../kernel/random.ts'
import type { Micros } from '../kernel/time.ts'
import type { Location } from '../network/topology.ts'
import type { Fault, TimedFault } from './fault.ts'

/** The context that a fault generator receives: the nodes and the time window. */
export interface GeneratorContext {
  /** The nodes of the system under test, excluding clients. */
  readonly nodes: readonly string[]
  /** The clients, which a generator targets only if its `nodes` option names them. */
  readonly clients?: readonly string[]
  /**
   * Faults must start and end before this time in µs: the scenario's `healAt` (when all faults are
   * healed), or else the end of the run.
   */
  readonly until: Micros
  /** The nodes that are absent at the start of the run. */
  readonly later?: readonly string[]
  /** Whether the schedule is for a guided run, which may vary more than a seed. */
  readonly isGuided?: boolean
  /** Returns a node's machine, rack and site. */
  readonly locate?: (node: string) => Location
}

/** Generates a random fault schedule, sorted by time, from its own random stream. */
export interface FaultGenerator {
  readonly name: string
  /**
   * The labels of the fault kinds it can generate. Reports use them to list kinds that were never
   * injected.
   */
  readonly kinds: readonly string[]
  /**
   * The subset of `kinds` that is feasible for this cluster; a single node cannot be partitioned,
   * for example.
   * @defaultValue all of `kinds`
   */
  readonly possible?: (context: GeneratorContext) => readonly string[]
  /** @throws UsageError if an option names an unknown node. */
  readonly generate: (random: Random, context: GeneratorContext) => TimedFault[]
  /**
   * Whether it can draw a fault of one of its `kinds` on these nodes, for whatever duration. If
   * several generators draw one kind, this decides whose budget and ranges apply.
   * @defaultValue whether it hits those nodes in a sample of its schedules
   */
  readonly canDraw?: (fault: Fault, context: GeneratorContext) => boolean
  /**
   * Filters a time-ordered schedule of this generator's fault kinds so that it stays within the
   * budget, the limit on nodes down at once. Absent if there is no budget.
   */
  readonly within?: (schedule: readonly TimedFault[], context: GeneratorContext) => TimedFault[]
  /**
   * The ranges in µs from which a fault's duration (`lasts`) and extra delay (`by`) are drawn.
   * Minimizing a failure keeps each value within its range, and leaves a value without a range
   * unchanged. `every` is the typical interval between such faults.
   */
  readonly ranges?: (
    fault: Fault,
    context: GeneratorContext,
  ) => { readonly lasts?: Span; readonly by?: Span; readonly every?: Micros }
}

export function listPossibleKinds(
  { kinds, possible }: FaultGenerator,
  context: GeneratorContext,
): readonly string[] {
  return possible === undefined ? kinds : possible(context)
}

/** The fault kinds of a generator that draws from all of `generators`. */
export function combineKinds(
  generators: readonly FaultGenerator[],
): Pick<FaultGenerator, 'kinds' | 'possible'> {
  return {
    kinds: [...new Set(generators.flatMap(({ kinds }) => kinds))],
    possible: (context) => [
      ...new Set(generators.flatMap((generator) => listPossibleKinds(generator, context))),
    ],
  }
}

/** An inclusive range in µs. */
export type Span = readonly [min: Micros, max: Micros]

/**
 * Draws an integer from `min` (at least 1) to `max`, with each doubling equally likely, so that
 * every time scale gets tested.
 */
export function drawLogUniform(random: Random, min: number, max: number): number {
  let doublings = 0
  for (let low = min; low * 2 <= max; low *= 2) doublings++
  let low = min
  for (let i = random.int(0, doublings); i > 0; i--) low *= 2
  return random.int(low, Math.min(max, low * 2 - 1))
}

/**
 * Derives an independent stream, so that extra draws in one part of a generator do not shift the
 * others.
 */
export function deriveSubstream(random: Random, label: string): Random {
  return new Random(`${random.bits()}/${random.bits()}/${label}`)
}

/** Returns a copy sorted by time. The sort is stable. */
export function sortByTime(schedule: readonly TimedFault[]): TimedFault[] {
  return sortBy(schedule, ({ at }) => at)
}
