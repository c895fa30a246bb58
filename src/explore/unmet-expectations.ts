import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import type { Batch } from './batch.ts'
import { evaluateBatch } from './batch-verdict.ts'

export function formatSeedCount(count: number): string {
  return count === 1 ? '1 seed' : `${count} seeds`
}

/**
 * Lists, as messages, why a campaign in which no run failed does not pass all the same.
 * @param mustExercise Whether each property under `holds` must have been exercised, or at least one.
 */
export function listUnmetExpectations(
  scenario: Scenario,
  batch: Batch,
  mustExercise: 'each' | 'some',
): string[] {
  const seeds = formatSeedCount(batch.seeds)
  if (batch.undecided > 0)
    return [
      `${batch.undecided} of ${seeds} could not be decided: nothing was violated, but the run reached its limit on events, or a checker ran out of budget.`,
    ]
  const verdict = evaluateBatch(scenario, batch)
  const where = `${seeds} of '${scenario.title}'`
  const vacuous = scenario.holds.filter(({ name }) => verdict.notExercised.includes(name))
  return [
    ...[...verdict.violated, ...verdict.open].map(
      (name) =>
        `Expected '${name}' to hold over ${seeds}, but ${verdict.judgements[name]?.sentence ?? 'it failed, and is listed under violates too'}.`,
    ),
    ...verdict.notShown.map((name) => `'${name}' is listed under violates, but held in ${where}.`),
    ...verdict.notReached.map((name) => `'${name}' was not reached in ${where}.`),
    ...(mustExercise === 'each' || vacuous.length === scenario.holds.length ? vacuous : []).map(
      ({ name }) => `'${name}' was never exercised in ${where}, so it held only vacuously.`,
    ),
  ]
}
