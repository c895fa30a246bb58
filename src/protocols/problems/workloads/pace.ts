import { formatValue } from '../../../simulator/data/format.ts'
import { sampleExponential } from '../../../simulator/kernel/logarithm.ts'
import type { Random } from '../../../simulator/kernel/random.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalid } from '../../../simulator/options/messages.ts'
import { checkWorkload, type Workload } from './workload.ts'

/** A client's request rate, given as either a think time range or a rate. */
export interface PaceOptions {
  /**
   * The range of the delay before each operation, in µs.
   * @defaultValue 0–200 ms
   */
  readonly thinkTime?: readonly [min: Micros, max: Micros]
  /**
   * Operations per second, not counting response time. Delays are exponential (a Poisson process).
   */
  readonly rate?: number
}

/** The validators of `PaceOptions`. */
export const paceShape: is.Shape<PaceOptions> = {
  thinkTime: is.range({ example: '[ms(1), ms(50)]', min: 0 }),
  rate: is.satisfying<number>(
    'operations a second, more than 0',
    (rate) => Number.isFinite(rate) && rate > 0,
  ),
}

/** The validators of the options from which a client plans its operations. */
export const workloadShape = {
  ...paceShape,
  workload: checkWorkload,
  operations: is.size({ min: 0 }),
}

/**
 * Creates a function that samples think times, in µs.
 * @throws UsageError if both `thinkTime` and `rate` are given.
 */
export function createThinkTimeSampler(options: PaceOptions): (random: Random) => Micros {
  if (options.thinkTime !== undefined && options.rate !== undefined)
    throw invalid('Expected either thinkTime or rate of a client, got both.')
  const { thinkTime: [min, max] = [0, ms(200)], rate } = options
  if (rate === undefined) return (random) => random.int(min, max)
  const mean = 1_000_000 / rate
  return (random) => Math.round(mean * sampleExponential(random.bits()))
}

/** One operation of a client that pauses before each. */
export interface PlannedOperation<Input> {
  /** The think time before the operation, in µs. */
  readonly after: Micros
  readonly input: Input
}

/**
 * Returns the think time before an operation, which may come from the user's own generator.
 * @throws UsageError if it has none.
 */
export function readThinkTime(operation: PlannedOperation<unknown>, client: NodeId): Micros {
  if (operation?.after !== undefined) return operation.after
  throw invalid(
    `Expected each operation of ${client} to be { after, input }, where after is a pause in µs, got ${formatValue(operation)}; operations(…) of lightcone/fast-check adds the pauses.`,
  )
}

/** Draws the operations of the client `self`: 10 unless `options.operations` says otherwise. */
export function planOperations<Input>(
  options: PaceOptions & { readonly operations?: number },
  workload: Workload<Input>,
  random: Random,
  self: NodeId,
): PlannedOperation<Input>[] {
  const drawThinkTime = createThinkTimeSampler(options)
  const planned: PlannedOperation<Input>[] = []
  // A plain loop is faster than `Array.from({ length })`, which looks up each missing element.
  for (let number = 1; number <= (options.operations ?? 10); number++)
    planned.push({ after: drawThinkTime(random), input: workload.next(random, self, number) })
  return planned
}
