import type { NodeKind } from '../../node/context.ts'
import { keep } from '../batch/cache.ts'
import { type Chunk, chunkOf, complaintOf, type Records, recordsOf } from '../batch/records.ts'
import { batchWorker } from '../batch/worker.ts'
import {
  type BatchWorker,
  type Computation,
  newBatchWorker,
  type WorkerContext,
} from '../batch/worker-state.ts'
import type { Lineage, Sums } from './lineage.ts'
import { type Resumption, sessionAfter } from './session.ts'
import { partitionName, type SparkSettings, type SparkTask, type TaskFacts } from './state.ts'

/** The state of an executor. */
export interface SparkExecutor extends BatchWorker {
  /** What the actions of each application have returned, of which the functions of later tasks are made. */
  readonly resumptions: Record<number, Resumption[]>
}

type Ctx = WorkerContext<SparkSettings>

function derive(rdd: Lineage, parents: readonly Records[], partition: number): Records {
  if (rdd.type === 'collection') return rdd.slices[partition]!
  return rdd.type === 'narrow' ? rdd.compute(parents, partition) : parents[0]!
}

function run(
  state: SparkExecutor,
  task: SparkTask,
  input: readonly Chunk[],
  ctx: Ctx,
): Computation<TaskFacts> {
  const { jobs, parallelism, scale } = ctx.options
  const { graph } = sessionAfter(jobs[task.job]!, parallelism, state.resumptions[task.job]!, task.resumed)
  const made: Records[] = []
  const cached: string[] = []
  const updates: Record<string, Sums> = {}
  let cost = 0
  for (const step of task.steps) {
    const rdd = graph.rdds[step.rdd]!
    const name = partitionName(task.job, step)
    if ('slots' in step) made.push(recordsOf(input.slice(...step.slots)))
    else {
      const parents = step.parents.map((parent) => made[parent]!)
      const [records, update] = graph.inTask(() => derive(rdd, parents, step.partition))
      made.push(records)
      // What chance has dealt may add nothing this time, where it added something before.
      if (update.length > 0 || rdd.dependsOnChance) updates[name] = update
      if (rdd.type === 'narrow') cost += records.length * (rdd.cost ?? 0)
    }
    if (step.caches && isKept(state, `${name}/${task.attempt}`, chunkOf(made.at(-1)!, scale), ctx))
      cached.push(name)
  }
  const shuffle = task.shuffle === null ? null : graph.rdds[task.shuffle]
  const regions =
    shuffle?.type === 'shuffle'
      ? shuffle.deal(made.at(-1)!, ctx.random.int(0, shuffle.partitions - 1))
      : [made.at(-1)!]
  return { type: 'succeeded', regions, facts: { cached, updates }, cost }
}

function isKept({ cache, master }: SparkExecutor, id: string, chunk: Chunk, ctx: Ctx): boolean {
  const ids = keep(cache, id, chunk, ctx.options.cacheSize)
  if (ids === null) ctx.note('a partition does not fit the cache')
  else if (ids.length > 0) {
    ctx.note('a cached partition is evicted')
    ctx.send(master!, { type: 'evicted', ids })
  }
  return ids !== null
}

export const executorNode = batchWorker<SparkExecutor, SparkSettings, SparkTask>('spark-executor', {
  initial: (settings) => ({ ...newBatchWorker(settings), resumptions: {} }),
  launched(state, { job, resumed, resumptions }) {
    const known = (state.resumptions[job] ??= [])
    for (const [at, resumption] of resumptions.entries())
      known[resumed - resumptions.length + at] = resumption
  },
  compute(state, task, input, ctx) {
    try {
      return run(state, task, input, ctx)
    } catch (error) {
      return { type: 'failed', error: complaintOf(error) }
    }
  },
})

/** The kind of the executors, for properties. */
export const sparkExecutor: NodeKind<SparkExecutor> = executorNode
