import type { NodeKind } from '../../node/context.ts'
import { complaintOf, type Records, recordsOf } from '../batch/records.ts'
import { batchWorker } from '../batch/worker.ts'
import { type BatchWorker, type Computation, newBatchWorker } from '../batch/worker-state.ts'
import { selectRules } from './bugs.ts'
import { reducersOf } from './job.ts'
import {
  BadRecord,
  type Counters,
  combined,
  type KeyValue,
  mapped,
  partitioned,
  reduced,
  shuffledRecords,
} from './operators.ts'
import type { MapReduceSettings, MapReduceTask } from './state.ts'

function run(task: MapReduceTask, records: Records, { jobs, bug }: MapReduceSettings): Computation<Counters> {
  const job = jobs[task.job]!
  if (task.phase === 'reduce') {
    const { pairs, counters } = reduced(job, records as KeyValue[], task.skipped)
    return {
      type: 'succeeded',
      regions: [pairs],
      facts: { ...counters, [shuffledRecords]: records.length },
      cost: 0,
    }
  }
  const { pairs, counters } = mapped(job, records, task.skipped)
  const regions =
    reducersOf(job) === 0 ? [pairs] : partitioned(job, combined(selectRules(bug).combinerOf(job), pairs))
  return { type: 'succeeded', regions, facts: counters, cost: records.length * (job.costPerRecord ?? 0) }
}

export const workerNode = batchWorker<BatchWorker, MapReduceSettings, MapReduceTask>('mapreduce-worker', {
  initial: newBatchWorker,
  compute(state, task, input, ctx) {
    if (task.phase === 'reduce') ctx.send(state.master!, { type: 'shuffled', attempt: task.attempt })
    try {
      return run(task, recordsOf(input), ctx.options)
    } catch (error) {
      return {
        type: 'failed',
        error: complaintOf(error),
        ...(error instanceof BadRecord && { record: error.index }),
      }
    }
  },
})

/** The kind of the workers, for properties. */
export const mapReduceWorker: NodeKind<BatchWorker> = workerNode
