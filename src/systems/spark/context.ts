import { clone } from '../../simulator/data/clone.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import * as is from '../../simulator/options/checks.ts'
import { validatePath } from '../batch/cluster.ts'
import { createChunk, partitionRecords } from '../batch/records.ts'
import type { Graph } from './graph.ts'
import { Rdd } from './rdd.ts'

/**
 * A sum that tasks add to and the driver program reads. Each partition counts once, however often
 * it is computed.
 */
export interface Accumulator {
  add(amount: number): void
  readonly value: number
}

/** Creates a program's source RDDs and accumulators. */
export interface SparkContext {
  /** The records of an HDFS file, or of all files in a directory, with one partition per split. */
  textFile<Item = string>(path: string): Rdd<Item>
  /** Splits a list into `partitions`, by default the cluster's `parallelism`. */
  parallelize<Item>(records: readonly Item[], partitions?: number): Rdd<Item>
  accumulator(): Accumulator
}

const validateNumber = is.satisfying('a number', Number.isFinite)

export function createSparkContext(graph: Graph): SparkContext {
  return {
    textFile(path) {
      validatePath(path, 'the argument of textFile(…)')
      return new Rdd(graph, graph.add('textFile', [], { type: 'file', path }))
    },
    parallelize(items, partitions = graph.parallelism) {
      is.list(is.anything)(items, 'the records of parallelize(…)')
      is.size()(partitions, 'the partitions of parallelize(…)')
      const { records } = createChunk(clone(items), 1)
      const slices = partitionRecords(records, partitions, (_, index) =>
        Math.floor((index * partitions) / records.length),
      )
      return new Rdd(graph, graph.add('parallelize', [], { type: 'collection', slices }))
    },
    accumulator() {
      graph.expectDriver('accumulator()')
      const id = graph.accumulators++
      return {
        add(amount) {
          const { updates } = graph
          if (updates === null)
            throw new UsageError(
              `Expected add(…) of an accumulator in a function that tasks run, got it in the program of '${graph.application}' itself; use a variable there.`,
            )
          validateNumber(amount, 'what is added to an accumulator')
          while (updates.length <= id) updates.push(0)
          updates[id]! += amount
        },
        get value() {
          graph.expectDriver('the value of an accumulator')
          return graph.sums[id] ?? 0
        },
      }
    },
  }
}
