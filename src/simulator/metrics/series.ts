import { mapValues, partitionPoint } from '../data/collections.ts'
import { UsageError } from '../kernel/errors.ts'
import type { Micros } from '../kernel/time.ts'

/** Summary statistics of a metric. */
export interface Summary {
  readonly count: number
  readonly mean: number
  readonly min: number
  readonly median: number
  readonly p90: number
  readonly p99: number
  readonly max: number
}

/** The time series of one metric. Each sample takes 20 bytes. */
export class Series {
  readonly name: string
  /** The display unit; `µs` for durations. */
  readonly unit: string
  /** When each value was measured, µs. */
  readonly times: Float64Array
  readonly values: Float64Array
  /** The node of each sample, as an index into {@link nodes}. */
  readonly places: Int32Array
  readonly nodes: readonly string[]
  private sorted: Float64Array | null = null

  constructor(
    { name, unit, nodes }: Pick<Series, 'name' | 'unit' | 'nodes'>,
    times: Float64Array,
    values: Float64Array,
    nodeIndexes: Int32Array,
  ) {
    this.name = name
    this.unit = unit
    this.nodes = nodes
    this.times = times
    this.values = values
    this.places = nodeIndexes
  }

  get count(): number {
    return this.values.length
  }

  get mean(): number {
    this.requireValues('a mean')
    let sum = 0
    for (const value of this.values) sum += value
    return sum / this.count
  }

  /**
   * Returns a nearest-rank percentile, such as `percentile(99)`.
   * @throws UsageError if `percent` is outside 0 to 100, or the series is empty.
   */
  percentile(percent: number): number {
    if (!(percent >= 0 && percent <= 100))
      throw new UsageError(
        `Expected a percentile from 0 to 100, such as 99, got ${String(percent)}.`,
      )
    this.requireValues('a percentile')
    this.sorted ??= this.values.slice().sort()
    // Round first, because 99.9 % of 1,000 is slightly more than 999 in floating point.
    const rank = Math.ceil(Math.round(percent * this.count * 10_000) / 1_000_000)
    return this.sorted[Math.max(0, rank - 1)]!
  }

  summary(): Summary {
    const [min, median, p90, p99, max] = [0, 50, 90, 99, 100].map((percent) =>
      this.percentile(percent),
    )
    return {
      count: this.count,
      mean: this.mean,
      min: min!,
      median: median!,
      p90: p90!,
      p99: p99!,
      max: max!,
    }
  }

  /** Returns the samples in the time range [from, to), in µs. Use it to skip a warm-up period. */
  between(from: Micros, to: Micros = Infinity): Series {
    const first = this.lowerBound(from)
    const last = this.lowerBound(to)
    if (first === 0 && last === this.count) return this
    const { times, values, places } = this
    return new Series(
      this,
      times.subarray(first, last),
      values.subarray(first, last),
      places.subarray(first, last),
    )
  }

  /**
   * Returns the samples of one node.
   * @throws UsageError for an unknown node.
   */
  at(node: string): Series {
    const nodeIndex = this.nodes.indexOf(node)
    if (nodeIndex < 0)
      throw new UsageError(
        `Expected '${this.name}' at a node (${this.nodes.join(', ')}), got ${JSON.stringify(node)}.`,
      )
    const isAtNode = (_: number, index: number) => this.places[index] === nodeIndex
    return new Series(
      this,
      this.times.filter(isAtNode),
      this.values.filter(isAtNode),
      this.places.filter(isAtNode),
    )
  }

  /** Returns the index of the first sample at or after `time`. */
  private lowerBound(time: Micros): number {
    return partitionPoint(this.times, (other) => other < time)
  }

  private requireValues(statistic: string): void {
    if (this.count === 0)
      throw new UsageError(
        `Expected ${statistic} of '${this.name}' to have at least one value, got none; was it measured in that time range and at that node?`,
      )
  }
}

/** The metrics of a run, by name. */
export type Measures = Readonly<Record<string, Series>>

/** Drops the samples of the first `warmUp` µs. */
export function dropWarmUp(measures: Measures, warmUp: Micros = 0): Measures {
  if (warmUp === 0) return measures
  return mapValues(measures, (series) => series.between(warmUp))
}
