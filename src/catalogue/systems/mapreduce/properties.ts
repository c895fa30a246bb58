// The properties of MapReduce. Sections are those of Dean and Ghemawat 2004.

import * as is from '../../../simulator/options/checks.ts'
import {
  type CheckResult,
  type Property,
  toViolationMessage,
  type WatchedNodes,
} from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { capacityNeverExceeded } from '../../protocols/scheduling/properties.ts'
import { readRecords } from '../batch/cluster.ts'
import type { JobOutcome } from '../batch/master-state.ts'
import {
  createAllSucceedProperty,
  definePerItemProperty,
  findDoubleCommit,
  readOutputParts,
} from '../batch/properties.ts'
import { createChunk, flatten } from '../batch/records.ts'
import { describeMismatch } from '../batch/result-comparison.ts'
import { getInputPaths } from './job.ts'
import { mapReduceMaster } from './master.ts'
import {
  BadRecord,
  type Counters,
  type KeyValue,
  runSequentially,
  shuffledRecords,
} from './operators.ts'
import type { MapReduceCluster, MapReduceMaster } from './state.ts'
import { mapReduceWorker } from './worker.ts'

function definePerJobProperty(
  name: string,
  { jobs }: MapReduceCluster,
  check: (outcome: JobOutcome<Counters>, output: string, nodes: WatchedNodes) => string | null,
): Property {
  const getOutputPath = ({ job, error }: JobOutcome<Counters>) =>
    error === null ? jobs[job]!.output : null
  const getItems = ({ outcomes }: MapReduceMaster) => outcomes
  return definePerItemProperty(
    name,
    mapReduceMaster,
    { getItems, getOutputPath },
    (nodes) => (outcome) =>
      outcome.error === null ? check(outcome, getOutputPath(outcome)!, nodes) : null,
  )
}

const readOutput = (nodes: WatchedNodes, path: string) =>
  flatten(readOutputParts(nodes, path).map(({ records }) => records ?? []))

/** Each job's sequential result, computed once for all seeds; `null` if it fails. */
function memoizeSequentialRuns({ jobs, files }: MapReduceCluster) {
  const allFiles = { ...files }
  const runs: (ReturnType<typeof runSequentially> | null)[] = []
  return (index: number) => {
    for (const job of jobs.slice(runs.length, index + 1))
      try {
        const run = runSequentially(
          job,
          getInputPaths(job).flatMap((path) => readRecords(allFiles, path)),
        )
        allFiles[job.output] = createChunk(run.output, 1).records
        runs.push(run)
      } catch (error) {
        if (!(error instanceof BadRecord)) throw error
        runs.push(null)
      }
    return runs[index]
  }
}

/**
 * A job's committed output equals, in order, that of a sequential run without faults or combiner
 * (§3.3, §4.2).
 */
export function outputEqualsSequential(cluster: MapReduceCluster): Property {
  const expected = memoizeSequentialRuns(cluster)
  return definePerJobProperty(
    'output equals a sequential execution',
    cluster,
    ({ job }, output, nodes) => {
      const difference = describeMismatch(readOutput(nodes, output), expected(job)?.output)
      return difference && `${output} has ${difference}`
    },
  )
}

/** No output in HDFS has parts of two attempts of one task. */
export function oneAttemptCommits(cluster: MapReduceCluster): Property {
  return definePerJobProperty(
    'one attempt of each task commits',
    cluster,
    (_outcome, output, nodes) => findDoubleCommit(nodes, output),
  )
}

/**
 * The counters of a job are those of a sequential execution, however often its tasks have run
 * (§4.9).
 */
export function eachTaskCountsOnce(cluster: MapReduceCluster): Property {
  const expected = memoizeSequentialRuns(cluster)
  return definePerJobProperty('each task counts once', cluster, ({ job, name, result }) => {
    // Leaves out the built-in count of shuffled records, which depends on splits and combiner.
    const { [shuffledRecords]: _, ...counters } = result!
    const difference = describeMismatch(counters, expected(job)?.counters)
    return difference && `${name} has counted ${difference}`
  })
}

/** All safety properties of a MapReduce cluster. */
export function mapReduceSafety(cluster: MapReduceCluster): Property[] {
  return shippedList('mapReduceSafety', [
    oneAttemptCommits(cluster),
    outputEqualsSequential(cluster),
    eachTaskCountsOnce(cluster),
    capacityNeverExceeded(mapReduceWorker),
  ])
}

/** Every job ends, and none fails. */
export const everyJobSucceeds = createAllSucceedProperty('every job succeeds', mapReduceMaster)

/**
 * A custom property of a job's committed output, evaluated once the job has succeeded.
 * @throws UsageError if no job has that output.
 */
export function outputAtEnd(
  name: string,
  cluster: MapReduceCluster,
  path: string,
  predicate: (records: readonly KeyValue[], counters: Counters) => CheckResult,
): Property {
  is.oneOf(cluster.jobs.map(({ output }) => output))(path, `the output that '${name}' is about`)
  return definePerJobProperty(name, cluster, ({ result }, output, nodes) =>
    output === path
      ? toViolationMessage(predicate(readOutput(nodes, path) as KeyValue[], result!))
      : null,
  )
}
