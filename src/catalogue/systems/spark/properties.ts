// The properties of Spark.

import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import {
  type CheckResult,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { capacityNeverExceeded } from '../../protocols/scheduling/properties.ts'
import {
  createAllSucceedProperty,
  definePerItemProperty,
  findDoubleCommit,
  readOutputParts,
} from '../batch/properties.ts'
import { compareKeys, flatten, type Records } from '../batch/records.ts'
import { describeMismatch } from '../batch/result-comparison.ts'
import { sparkDriver } from './driver.ts'
import { type SparkCluster, sparkExecutor } from './executor.ts'
import { addSums, findUnknownAncestors, type Lineage, type Sums } from './lineage.ts'
import { Session, type SparkApplication } from './session.ts'
import type { EndedAction, SparkDriver, SparkSettings } from './state.ts'

/** Returns the partitions of a file RDD. */
type ReadFile = (rdd: Extract<Lineage, { readonly type: 'file' }>) => readonly Records[]

/**
 * The reference implementation: runs a program on one machine without faults, stages or caches,
 * computing each RDD once.
 */
class LocalRun {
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

const endedActions = {
  getItems: ({ actions }: SparkDriver) => actions,
  getOutputPath: ({ output }: EndedAction) => output,
}

interface Comparison {
  readonly action: EndedAction
  readonly local: LocalRun
  /** The action's result or output on the cluster. */
  readonly actual: unknown
  /** Computes the same with the local reference run. */
  readonly evaluate: () => unknown
  readonly followsFailure: boolean
}

/**
 * Compares each successful action with a local run that is resumed with the cluster's earlier
 * results.
 */
function defineLocalRunComparison(
  name: string,
  cluster: SparkCluster,
  compare: (comparison: Comparison) => string | null,
): Property {
  const { jobs, parallelism } = cluster.nodes.driver.options as SparkSettings
  return definePerItemProperty(name, sparkDriver, endedActions, (nodes: WatchedNodes) => {
    const locals: LocalRun[] = []
    const failed = new Set<number>()
    const files: Record<string, Records> = { ...cluster.files }
    return (action, { applications }) => {
      const { job, output, error, value } = action
      const local = (locals[job] ??= new LocalRun(jobs[job]!, parallelism))
      const parts = output === null ? [] : readOutputParts(nodes, output)
      for (const { path, records } of parts) files[path] = records ?? []
      // Returns the records of each input split of a file RDD, as the driver divided them.
      const read = ({ id }: { id: number }) => {
        let end = 0
        return applications[job]!.splits[id]!.map(({ path, blocks, length }) => {
          const from = blocks[0] ? end : 0
          end = from + length
          return (files[path] ?? readOutputParts(nodes, path)[0]?.records ?? []).slice(from, end)
        })
      }
      const actual = output === null ? value : flatten(parts.map(({ path }) => files[path]!))
      const hasRun = error === null && action.tasks > 0
      const mismatch = hasRun
        ? compare({
            action,
            local,
            actual,
            evaluate: () => local.evaluate(read),
            followsFailure: failed.has(job),
          })
        : null
      if (error !== null) failed.add(job)
      local.session.resume(action)
      return mismatch && `${action.name}() of ${jobs[job]!.name} ${mismatch}`
    }
  })
}

/** Sorts all nested lists, except `[key, value]` pairs. */
function sortDeep(value: unknown, depth = 0): unknown {
  if (!Array.isArray(value)) return value
  const items = value.map((item) => sortDeep(item, depth + 1))
  if (depth === 1 && items.length === 2) return items
  return items
    .map((item) => [fingerprint(item), item] as const)
    .sort((a, b) => compareKeys(a[0], b[0]))
    .map(([, item]) => item)
}

/**
 * Each action returns, or writes to HDFS, the same as on one machine. After a `repartition`, list
 * order is ignored.
 */
export function resultsEqualLocalRun(cluster: SparkCluster): Property {
  return defineLocalRunComparison(
    'results equal a run without failures',
    cluster,
    ({ local, actual, evaluate }) => {
      const expected = evaluate()
      const difference = local.session.request!.rdd.dependsOnChance
        ? describeMismatch(sortDeep(actual), sortDeep(expected))
        : describeMismatch(actual, expected)
      return difference && `gives ${difference}`
    },
  )
}

/**
 * Accumulators count each partition once, however often it was computed. Not checked after an
 * action has failed.
 */
export function updatesApplyOnce(cluster: SparkCluster): Property {
  return defineLocalRunComparison(
    'accumulator updates apply once',
    cluster,
    ({ action, local, evaluate, followsFailure }) => {
      const { accumulators } = local.session.graph
      if (accumulators === 0 || followsFailure) return null
      evaluate()
      const zeros = new Array<number>(accumulators).fill(0)
      const actual = addSums(zeros, action.sums)
      const expected = addSums(zeros, local.sums)
      return (
        describeMismatch(actual, expected) &&
        `leaves the accumulators at ${actual.join(', ')}, where one machine gets ${expected.join(', ')}`
      )
    },
  )
}

/** No output or checkpoint in HDFS has parts of two attempts of one task. */
export const outputCommitsOnce = definePerItemProperty(
  'the output of a task commits once',
  sparkDriver,
  endedActions,
  (nodes) =>
    ({ output }) =>
      findDoubleCommit(nodes, output),
)

/** The driver relies on cached partitions only at executors that it has not lost. */
export const eachPartitionCanBeComputed = alwaysWithMemory(
  'each partition can be computed',
  sparkDriver,
  () => ({ lostWorkers: 0 }),
  (memory, { scheduler, applications }) => {
    if (memory.lostWorkers === scheduler.lostWorkers) return true
    memory.lostWorkers = scheduler.lostWorkers
    for (const { cached } of Object.values(applications))
      for (const [name, { worker }] of Object.entries(cached))
        if (!(worker in scheduler.workers))
          return `tasks are to read the partition ${name} from ${worker}, which is lost`
    return true
  },
)

/** All safety properties of a Spark cluster. */
export function sparkSafety(cluster: SparkCluster): Property[] {
  return shippedList('sparkSafety', [
    outputCommitsOnce,
    resultsEqualLocalRun(cluster),
    updatesApplyOnce(cluster),
    eachPartitionCanBeComputed,
    capacityNeverExceeded(sparkExecutor),
  ])
}

/** Every program finishes without throwing. */
export const everyApplicationSucceeds = createAllSucceedProperty(
  'every application succeeds',
  sparkDriver,
)

/** A custom property of each program's result and actions, evaluated once it has succeeded. */
export function resultAtEnd<Result>(
  name: string,
  predicate: (result: Result, actions: readonly EndedAction[], application: string) => CheckResult,
): Property {
  return definePerItemProperty(
    name,
    sparkDriver,
    { getItems: ({ outcomes }) => outcomes },
    () =>
      (outcome, { actions }) => {
        if (outcome.error !== null) return null
        return toViolationMessage(
          predicate(
            outcome.result as Result,
            actions.filter(({ job }) => job === outcome.job),
            outcome.name,
          ),
        )
      },
  )
}
