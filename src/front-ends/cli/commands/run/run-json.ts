import type { Batch } from '../../../../search/campaign/batch.ts'
import { evaluateBatch } from '../../../../search/campaign/batch-verdict.ts'
import {
  countRuns,
  kindsBeforeSeeds,
  type SearchCounts,
  searchKinds,
  searchTraits,
} from '../../../../search/runs/run-kinds.ts'
import { mapValues } from '../../../../simulator/data/collections.ts'
import { writeJsonLine } from '../../output/console.ts'
import { summarizeMetrics } from '../../output/metrics-report.ts'
import type { DecidedOutcome } from '../../output/verdict-table.ts'

/** Prints one JSON line for the scenario and one for each failing seed. */
export function printJson(outcome: DecidedOutcome): void {
  const { file, scenario, batch, runError, novelty, decision } = outcome
  const { seeds, passed, failed, undecided, events, guidedRuns, hash, faults, properties } = batch
  const { notExercised, coverageGaps, statisticalVerdicts } = evaluateBatch(scenario, batch)
  const statisticalProperties = mapValues(
    statisticalVerdicts,
    ({ answer, estimate, sentence }) => ({
      verdict: answer,
      estimate,
      message: sentence,
    }),
  )
  const measures = summarizeMetrics(batch)
  writeJsonLine({
    type: 'scenario',
    scenario: file.name,
    seeds,
    passed,
    failed,
    undecided,
    verdict: decision.verdict,
    events,
    guidedRuns,
    ...countSearchRuns(batch),
    hash,
    faults,
    properties,
    notExercised,
    coverageGaps,
    ...(batch.callCoverage && { callCoverage: batch.callCoverage }),
    diagnostics: decision.diagnostics,
    ...(Object.keys(measures).length > 0 && { measures }),
    ...(Object.keys(statisticalProperties).length > 0 && { statisticalProperties }),
    // `novelty` estimates how likely another seed is to add coverage.
    ...(novelty && {
      situations: novelty.stateCount,
      probabilityOfNew: novelty.nextRunProbability,
    }),
    ...(runError && { error: runError }),
  })
  for (const { seed, property, node, at, message, hash: trace } of batch.failures)
    writeJsonLine({
      type: 'failure',
      scenario: file.name,
      seed: toJsonSeed(seed),
      property,
      node,
      at,
      message,
      hash: trace,
    })
}

/** Counts the runs of each search that had any. `callCoverage` has those before the seeds. */
function countSearchRuns(batch: Batch): SearchCounts {
  return Object.fromEntries(
    searchKinds
      .filter((kind) => !kindsBeforeSeeds.includes(kind) && countRuns(batch, kind) > 0)
      .map((kind) => [searchTraits[kind].counters.runs, countRuns(batch, kind)]),
  )
}

function toJsonSeed(seed: string): number | string {
  return /^-?\d+$/.test(seed) ? Number(seed) : seed
}
