import { fromKeys } from '../../data/collections.ts'
import { UsageError } from '../../kernel/errors.ts'
import { hashText } from '../../kernel/text-hash.ts'
import type { Micros } from '../../kernel/time.ts'
import { type Measures, Series } from '../../metrics/series.ts'
import { checkMeasurement } from '../../node/argument-checks.ts'

/** Growable storage for the samples of one metric. */
class MetricBuffer {
  readonly name: string
  readonly unit: string
  /** The hash of the name. */
  readonly hash: number
  private count = 0
  private times = new Float64Array(16)
  private values = new Float64Array(16)
  private nodeIndexes = new Int32Array(16)

  constructor(name: string, unit: string) {
    this.name = name
    this.unit = unit
    this.hash = hashText(name)
  }

  add(time: Micros, nodeIndex: number, value: number): void {
    if (this.count === this.values.length) this.grow()
    this.times[this.count] = time
    this.nodeIndexes[this.count] = nodeIndex
    this.values[this.count++] = value
  }

  toSeries(nodes: readonly string[]): Series {
    const { times, values, nodeIndexes, count } = this
    return new Series(
      { name: this.name, unit: this.unit, nodes },
      times.subarray(0, count),
      values.subarray(0, count),
      nodeIndexes.subarray(0, count),
    )
  }

  private grow(): void {
    const { times, values, nodeIndexes } = this
    const length = 2 * values.length
    this.times = new Float64Array(length)
    this.times.set(times)
    this.values = new Float64Array(length)
    this.values.set(values)
    this.nodeIndexes = new Int32Array(length)
    this.nodeIndexes.set(nodeIndexes)
  }
}

/** Records the metrics of a run. */
export class MetricRecorder {
  private readonly buffers = new Map<string, MetricBuffer>()
  private readonly nodes: readonly string[]

  constructor(nodes: readonly string[]) {
    this.nodes = nodes
  }

  /**
   * Records a sample and returns the hash of the metric's name.
   * @throws UsageError if the value is not finite, or the unit differs from earlier samples.
   */
  add(time: Micros, nodeIndex: number, name: string, value: number, unit: string): number {
    const buffer = this.buffers.get(name) ?? this.createBuffer(name, unit)
    checkMeasurement(this.nodes[nodeIndex]!, name, value)
    if (unit !== buffer.unit)
      throw new UsageError(
        `Expected '${name}' to be measured in one unit, got ${JSON.stringify(unit)} at ${this.nodes[nodeIndex]} and ${JSON.stringify(buffer.unit)} before; write the same everywhere, or another name.`,
      )
    buffer.add(time, nodeIndex, value)
    return buffer.hash
  }

  /** Returns all metrics, sorted by name. */
  toMetrics(): Measures {
    const names = [...this.buffers.keys()].sort()
    return fromKeys(names, (name) => this.buffers.get(name)!.toSeries(this.nodes))
  }

  private createBuffer(name: string, unit: string): MetricBuffer {
    if (typeof name !== 'string' || name === '' || typeof unit !== 'string')
      throw new UsageError(
        `Expected ctx.measure(name, value, unit) with a name such as 'latency', got ${JSON.stringify(name)}.`,
      )
    const buffer = new MetricBuffer(name, unit)
    this.buffers.set(name, buffer)
    return buffer
  }
}
