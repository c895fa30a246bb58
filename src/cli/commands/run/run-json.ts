import type { Batch } from '../../../explore/batch.ts'
import { evaluateBatch } from '../../../explore/batch-verdict.ts'
import {
  countRuns,
  kindsBeforeSeeds,
  type SearchCounts,
  searchKinds,
  searchTraits,
} from '../../../explore/run-kinds.ts'
import { writeJsonLine } from '../../output/console.ts'
import { summarizeMetrics } from '../../output/metrics-report.ts'
import type { DecidedOutcome } from '../../output/verdict-table.ts'

/**
 * Prints one JSON line for the scenario and one for each failing seed. In the output, `games`
 * counts guided runs, `neverMet` lists missed fault coverage points, `judgements` holds
 * the results of statistical properties, and `situations` counts abstract states.
 */
export function printJson(outcome: DecidedOutcome): void {
  const { file, scenario, batch, runError, novelty, decision } = outcome
  const { seeds, passed, failed, undecided, events, games, hash, faults, properties } = batch
  const { notExercised, neverMet, judgements } = evaluateBatch(scenario, batch)
  // The JSON's name for "passed": the results match what the scenario declares.
  const asDeclared = decision.verdict === 'passed'
  const measures = summarizeMetrics(batch)
  writeJsonLine({
    type: 'scenario',
    scenario: file.name,
    seeds,
    passed,
    failed,
    undecided,
    asDeclared,
    events,
    games,
    ...countSearchRuns(batch),
    hash,
    faults,
    properties,
    notExercised,
    neverMet,
    ...(batch.callCoverage && { callCoverage: batch.callCoverage }),
    diagnostics: decision.diagnostics,
    ...(Object.keys(measures).length > 0 && { measures }),
    ...(Object.keys(judgements).length > 0 && { judgements }),
    // `novelty` estimates how likely another seed is to add coverage.
    ...(novelty && {
      situations: novelty.stateCount,
      probabilityOfNew: novelty.nextRunProbability,
    }),
    ...(runError && { trouble: runError }),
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
