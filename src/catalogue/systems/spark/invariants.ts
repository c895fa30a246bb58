// White-box invariants of the Spark driver. They read every running application per event, so their
// cost grows with the number of partitions.

import { increment } from '../../../simulator/data/collections.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import type { CheckResult, NodeView, Property } from '../../../simulator/properties/property.ts'
import { createSendProperty } from '../../../simulator/properties/send-property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import type { AttemptId } from '../../protocols/scheduling/state.ts'
import { checkOutputLocations, createBatchInvariants } from '../batch/invariants.ts'
import type { BatchMessage, Report } from '../batch/messages.ts'
import { describeMismatch } from '../batch/result-comparison.ts'
import { sparkDriver } from './driver.ts'
import { sparkExecutor } from './executor.ts'
import { addSums, type Lineage } from './lineage.ts'
import { getSessionAfter } from './session.ts'
import {
  type Application,
  formatPartitionName,
  type Location,
  type SparkDriver,
  type SparkSettings,
  type SparkTask,
  type TaskFacts,
} from './state.ts'

function checkRunningApplications(
  { applications, outcomes }: SparkDriver,
  check: (application: Application) => CheckResult,
): CheckResult {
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
  return createSendProperty<BatchMessage>('map outputs are tracked', [sparkDriver], () => {
    const failedIds = new Set<string>()
    /** By application: its registered outputs after the previous event, by shuffle. */
    const registered = new Map<number, (readonly [shuffle: number, Location])[]>()
    let lostWorkers = 0

    function checkRemovals(application: Application, hasLostWorker: boolean): CheckResult {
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
      onMessage({ message }) {
        if (message.type === 'fetchFailed') for (const { id } of message.inputs) failedIds.add(id)
        return null
      },
      onChange({ state }: NodeView<SparkDriver>) {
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
  return alwaysWithMemory(
    'rollbacks are complete',
    sparkDriver,
    () => ({}),
    (_memory, state) =>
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
  )
}

/**
 * Each accumulator is the sum of one update per partition, also after failed actions. Only attempts
 * that threw count against a task, and it gets no attempt after `maxAttempts` of them.
 */
function reportsAreCounted(settings: SparkSettings): Property {
  return createSendProperty<BatchMessage>('task reports are counted', [sparkDriver], (nodes) => {
    const driver = nodes.find(({ kind }) => kind === sparkDriver.kind)!
    const tasks = new Map<AttemptId, SparkTask>()
    const throwCounts = new Map<string, number>()
    const checkedSums = new Map<number, unknown>()

    function checkSums({ job, sums, updates }: Application): CheckResult {
      if (checkedSums.get(job) === sums) return true
      checkedSums.set(job, sums)
      const zeros = sums.map(() => 0)
      const expected = Object.values(updates).reduce((a, b) => addSums(a, b), zeros)
      return (
        describeMismatch(sums, expected) === null ||
        `the accumulators are at ${sums.join(', ')}, but the updates give ${expected.join(', ')}`
      )
    }

    /** A partition that depends on chance needs an update, even empty, to replace an old one. */
    function checkUpdates({ name, job, steps }: SparkTask, { updates }: TaskFacts): CheckResult {
      const application = (driver.state as SparkDriver).applications[job]
      if (application === undefined) return true
      const rdds = getRdds(application, settings)
      const omitted = steps.find(
        (step) =>
          'parents' in step &&
          rdds[step.rdd]!.dependsOnChance &&
          !(formatPartitionName(job, step) in updates),
      )
      return omitted === undefined || `${name} reports no update for RDD ${omitted.rdd}`
    }

    function checkLaunch(task: SparkTask): CheckResult {
      const { name, attempt, job } = task
      tasks.set(attempt, task)
      const { scheduler, applications } = driver.state as SparkDriver
      const running = scheduler.attempts[attempt]
      if (running === undefined) return true
      const counted = applications[job]!.stages[running.set]!.failures[running.index] ?? 0
      const thrown = throwCounts.get(name) ?? 0
      return (
        (counted <= thrown && counted < settings.maxAttempts) ||
        `${name} runs with ${counted} failures, after ${thrown} attempts threw`
      )
    }

    return {
      onChange: ({ state }: NodeView<SparkDriver>) => checkRunningApplications(state, checkSums),
      onMessage({ message }) {
        if (message.type === 'launch') return checkLaunch(message.task as SparkTask)
        if (message.type !== 'statusUpdate') return null
        const task = tasks.get(message.attempt)!
        const report = message.report as Report<TaskFacts>
        if (report.type === 'failed') increment(throwCounts, task.name)
        return report.type === 'succeeded' ? checkUpdates(task, report.facts) : null
      },
    }
  })
}

export function createSparkInvariants(settings: SparkSettings): Property[] {
  return shippedList('createSparkInvariants', [
    ...createBatchInvariants(sparkDriver, sparkExecutor, settings.cacheSize),
    mapOutputsAreTracked(settings),
    rollbacksAreComplete(settings),
    reportsAreCounted(settings),
  ])
}
