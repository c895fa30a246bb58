import { flatten, type Records } from '../batch/records.ts'
import { addSums, findUnknownAncestors, type Lineage, type Sums } from './lineage.ts'
import { Session, type SparkApplication } from './session.ts'

/** Returns the partitions of a file RDD. */
type ReadFile = (rdd: Extract<Lineage, { readonly type: 'file' }>) => readonly Records[]

/**
 * The reference implementation: runs a program on one machine without faults, stages or caches,
 * computing each RDD once.
 */
export class LocalRun {
  readonly session: Session
  /** The accumulator totals. */
  sums: Sums = []
  private readonly computed = new Map<Lineage, readonly Records[]>()

  constructor(application: SparkApplication, parallelism: number) {
    this.session = new Session(application, parallelism)
    this.session.resume({ value: null, error: null, sums: [] })
  }

  /** The current action's result, or the records that it writes. */
  evaluate(read: ReadFile): unknown {
    const request = this.session.request!
    for (const rdd of findUnknownAncestors(request.rdd, (known) => this.computed.has(known)))
      this.computed.set(rdd, this.computePartitions(rdd, read))
    const records = flatten(this.computed.get(request.rdd)!)
    return request.type === 'result' ? request.finish(records) : records
  }

  private computePartitions(rdd: Lineage, read: ReadFile): readonly Records[] {
    const parents = rdd.parents.map((parent) => this.computed.get(parent)!)
    switch (rdd.type) {
      case 'file':
        return read(rdd)
      case 'collection':
        return rdd.slices
      case 'union':
        return flatten(parents)
      case 'shuffle':
        // `deal` splits the records into one region per output partition.
        return rdd.deal(flatten(parents[0]!), 0)
      case 'narrow':
        return parents[0]!.map((_, partition) => {
          const inputs = parents.map((parent) => parent[partition]!)
          const [records, update] = this.session.graph.inTask(() => rdd.compute(inputs, partition))
          this.sums = addSums(this.sums, update)
          return records
        })
      default:
        return rdd satisfies never
    }
  }
}
