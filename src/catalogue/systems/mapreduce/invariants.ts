// White-box invariants of the MapReduce master. Sections are those of Dean and Ghemawat 2004.

import { getOrCreate, increment } from '../../../simulator/data/collections.ts'
import type { CheckResult, NodeView, Property } from '../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../simulator/properties/send-property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { AttemptId } from '../../protocols/scheduling/state.ts'
import { checkOutputLocations, createBatchInvariants } from '../batch/invariants.ts'
import type { BatchMessage, Report } from '../batch/messages.ts'
import { getReducerCount, type MapReduceJob } from './job.ts'
import { mapReduceMaster } from './master.ts'
import type { MapReduceMaster, MapReduceSettings, MapReduceTask } from './state.ts'
import { mapReduceWorker } from './worker.ts'

/**
 * A map counts as completed exactly while its output is on a live worker (§3.3). Only failed
 * fetches of that very output count against it, and enough of them make it run again.
 */
function mapOutputsAreTracked(jobs: readonly MapReduceJob[]): Property {
  return createSendProperty<BatchMessage>('map outputs are tracked', [mapReduceMaster], () => {
    const failedFetches = new Map<string, number>()
    return {
      onMessage({ message }) {
        if (message.type === 'fetchFailed')
          for (const { id } of message.inputs) increment(failedFetches, id)
        return null
      },
      onChange({ state }: NodeView<MapReduceMaster>) {
        for (const { job, sets, mapOutputs } of Object.values(state.running)) {
          if (getReducerCount(jobs[job]!) === 0 || !(sets.map in state.scheduler.sets)) continue
          const answer = checkOutputLocations(state, sets.map, mapOutputs, true)
          if (answer !== true) return answer
          for (const { id, failedFetches: blamed } of mapOutputs.filter((output) => !!output)) {
            if (blamed > (failedFetches.get(id) ?? 0))
              return `the map output ${id} is blamed for a failed fetch of another`
            // At most two attempts of each reducer are shuffling.
            if (blamed >= Math.max(3, getReducerCount(jobs[job]!)))
              return `the map output ${id} is still in use after ${blamed} failed fetches`
          }
        }
        return true
      },
    }
  })
}

/**
 * Only attempts that threw count against a task, it gets no attempt after `maxAttempts` of them, and
 * a record is skipped only after two attempts have thrown on it (§4.6).
 */
function failuresAreCounted(maxAttempts: number): Property {
  return createSendProperty<BatchMessage>(
    'task failures are counted',
    [mapReduceMaster],
    (nodes) => {
      const master = nodes.find(({ kind }) => kind === mapReduceMaster.kind)!
      /** By job and task name: the record on which each failed attempt threw. */
      const failures = new Map<string, (number | undefined)[]>()
      const failuresByAttempt = new Map<AttemptId, (number | undefined)[]>()

      function checkLaunch({ job, name, attempt, skipped }: MapReduceTask): CheckResult {
        const key = `${job} ${name}`
        const thrown = getOrCreate(failures, key, () => [])
        failuresByAttempt.set(attempt, thrown)
        const counted = (master.state as MapReduceMaster).running[job]?.tasks[name]?.failures ?? 0
        if (counted > thrown.length || counted >= maxAttempts)
          return `${name} runs with ${counted} failures, after ${thrown.length} attempts threw`
        const early = skipped.find(
          (record) => thrown.indexOf(record) === thrown.lastIndexOf(record),
        )
        return early === undefined || `${name} skips record ${early} before it has failed twice`
      }

      return {
        onMessage({ message }) {
          if (message.type === 'launch') return checkLaunch(message.task as MapReduceTask)
          if (message.type !== 'statusUpdate') return null
          const report = message.report as Report<unknown>
          if (report.type === 'failed') failuresByAttempt.get(message.attempt)?.push(report.record)
          return null
        },
      }
    },
  )
}

export function createMapReduceInvariants({ jobs, maxAttempts }: MapReduceSettings): Property[] {
  return shippedList('createMapReduceInvariants', [
    ...createBatchInvariants(mapReduceMaster, mapReduceWorker),
    mapOutputsAreTracked(jobs),
    failuresAreCounted(maxAttempts),
  ])
}
