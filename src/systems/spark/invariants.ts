// White-box invariants of the Spark driver. They read every running application per event, so their
// cost grows with the number of partitions.

import type { Answer, Property } from '../../checkers/property.ts'
import { defineInvariant } from '../../problems/invariant.ts'
import type { AttemptId } from '../../protocols/scheduling/messages.ts'
import { checkOutputLocations, createBatchInvariants } from '../batch/invariants.ts'
import type { BatchMessage, Report } from '../batch/messages.ts'
import { describeMismatch } from '../batch/result-comparison.ts'
import { sparkDriver } from './driver.ts'
import { sparkExecutor } from './executor.ts'
import { addSums, type Lineage } from './lineage.ts'
import { getSessionAfter } from './session.ts'
import type { Application, Location, SparkDriver, SparkSettings, SparkTask } from './state.ts'

function checkRunningApplications(
  { applications, outcomes }: SparkDriver,
  check: (application: Application) => Answer,
): Answer {
  for (const application of Object.values(applications)) {
    const answer = outcomes.some(({ job }) => job === application.job) || check(application)
    if (answer !== true) return answer
  }
  return true
}

const getRdds = ({ job, resumptions }: Application, { jobs, parallelism }: SparkSettings) =>
  getSessionAfter(jobs[job]!, parallelism, resumptions).graph.rdds

/**
 * A map task counts as completed exactly while its output is registered. Output is unregistered for
 * a whole host at once, and only if the host is lost or a fetch of registered output has failed.
 */
function mapOutputsAreTracked(settings: SparkSettings): Property {
  return defineInvariant<SparkDriver, BatchMessage>('map outputs are tracked', sparkDriver, () => {
    const failedIds = new Set<string>()
    /** By application: its registered outputs after the previous event, by shuffle. */
    const registered = new Map<number, (readonly [shuffle: number, Location])[]>()
    let lostWorkers = 0

    function checkRemovals(application: Application, hasLostWorker: boolean): Answer {
      const before = registered.get(application.job) ?? []
      const after: [number, Location][] = []
      for (const [shuffle, outputs] of Object.entries(application.mapOutputs))
        for (const output of outputs) if (output !== null) after.push([Number(shuffle), output])
      registered.set(application.job, after)
      if (before.length <= after.length) return true
      const remaining = new Set(after.map(([, { id }]) => id))
      const removed = before.filter(([, { id }]) => !remaining.has(id))
      const rdds = getRdds(application, settings)
      for (const [shuffle, { id, worker }] of removed) {
        // A rollback also removes such output.
        if (rdds[shuffle]!.dependsOnChance) continue
        if (after.some(([, other]) => other.worker === worker))
          return `${id} is unregistered, but other output of ${worker} is not`
        if (!hasLostWorker && !removed.some(([, other]) => failedIds.has(other.id)))
          return `${id} is unregistered, though no fetch of registered output has failed`
      }
      return true
    }

    return {
      onSend({ message }) {
        if (message.type === 'fetchFailed') for (const { id } of message.inputs) failedIds.add(id)
        return null
      },
      onChange({ state }) {
        const hasLostWorker = lostWorkers !== state.scheduler.lostWorkers
        lostWorkers = state.scheduler.lostWorkers
        return checkRunningApplications(state, (application) => {
          const stages = Object.values(application.stages)
          for (const [id, outputs] of Object.entries(application.mapOutputs)) {
            const set = stages.find(({ shuffle }) => shuffle === Number(id))?.name
            const answer = checkOutputLocations(state, set, outputs, !settings.shuffleService)
            if (answer !== true) return answer
          }
          return checkRemovals(application, hasLostWorker)
        })
      },
    }
  })
}

/** Describes data or a task that derives from `shuffle`, except through a checkpoint. */
function findDerivedData(
  { scheduler, outputs }: SparkDriver,
  { job, checkpoints, mapOutputs, cached, stages, results }: Application,
  shuffle: number,
  rdds: readonly Lineage[],
): string | null {
  const derived = new Set([shuffle])
  for (const { id, parents } of rdds.slice(shuffle + 1)) {
    if (id in checkpoints || !parents.some((parent) => derived.has(parent.id))) continue
    derived.add(id)
    if (mapOutputs[id]?.some((output) => output !== null)) return `map output of shuffle ${id}`
  }
  for (const name of Object.keys(cached))
    if (derived.has(Number(/rdd(\d+)/.exec(name)![1]))) return `the cached partition ${name}`
  for (const attempt of Object.values(scheduler.attempts))
    if (attempt.job === job && derived.has(stages[attempt.set]!.rdd))
      return `the attempt ${attempt.id}`
  const delivered = [...results, ...(outputs[job]?.committers ?? [])]
  return delivered.some((part) => part !== null) ? 'a part of the result' : null
}

/** While an indeterminate stage runs, nothing is left that derives from an earlier run of it. */
function rollbacksAreComplete(settings: SparkSettings): Property {
  return defineInvariant('rollbacks are complete', sparkDriver, () => ({
    onChange: ({ state }) =>
      checkRunningApplications(state, (application) => {
        for (const { name, shuffle } of Object.values(application.stages)) {
          if (shuffle === null) continue
          const rdds = getRdds(application, settings)
          const rdd = rdds[shuffle]!
          if (rdd.type !== 'shuffle' || !rdd.isIndeterminate) continue
          const stale = findDerivedData(state, application, shuffle, rdds)
          if (stale !== null) return `${name} runs again while ${stale} derives from it`
        }
        return true
      }),
  }))
}

/**
 * Each accumulator is the sum of one update per partition, also after failed actions. Only attempts
 * that threw count against a task, and it gets no attempt after `maxAttempts` of them.
 */
function reportsAreCounted({ maxAttempts }: SparkSettings): Property {
  return defineInvariant<SparkDriver, BatchMessage>(
    'task reports are counted',
    sparkDriver,
    (nodes) => {
      const driver = nodes.find(({ kind }) => kind === sparkDriver.kind)!
      const taskNames = new Map<AttemptId, string>()
      const throwCounts = new Map<string, number>()
      const checkedSums = new Map<number, unknown>()

      function checkSums({ job, sums, updates }: Application): Answer {
        if (checkedSums.get(job) === sums) return true
        checkedSums.set(job, sums)
        const zeros = sums.map(() => 0)
        const expected = Object.values(updates).reduce((a, b) => addSums(a, b), zeros)
        return (
          describeMismatch(sums, expected) === null ||
          `the accumulators are at ${sums.join(', ')}, but the updates give ${expected.join(', ')}`
        )
      }

      function checkLaunch({ name, attempt, job }: SparkTask): Answer {
        taskNames.set(attempt, name)
        const { scheduler, applications } = driver.state as SparkDriver
        const running = scheduler.attempts[attempt]
        if (running === undefined) return true
        const counted = applications[job]!.stages[running.set]!.failures[running.index] ?? 0
        const thrown = throwCounts.get(name) ?? 0
        return (
          (counted <= thrown && counted < maxAttempts) ||
          `${name} runs with ${counted} failures, after ${thrown} attempts threw`
        )
      }

      return {
        onChange: ({ state }) => checkRunningApplications(state, checkSums),
        onSend({ message }) {
          if (message.type === 'launch') return checkLaunch(message.task as SparkTask)
          if (message.type !== 'statusUpdate') return null
          const name = taskNames.get(message.attempt)!
          if ((message.report as Report<unknown>).type === 'failed')
            throwCounts.set(name, (throwCounts.get(name) ?? 0) + 1)
          return null
        },
      }
    },
  )
}

export function createSparkInvariants(settings: SparkSettings): Property[] {
  return [
    ...createBatchInvariants(sparkDriver, sparkExecutor, settings.cacheSize),
    mapOutputsAreTracked(settings),
    rollbacksAreComplete(settings),
    reportsAreCounted(settings),
  ]
}
