// A mutant can flood a run with events while virtual time still advances. The watchdog sees
// progress, so only a limit on the number of events ends such a run soon.

import type { BaselineRun } from './trial.ts'

/** Generous, so that a mutant that only retries more often is not counted as killed. */
const baselineMultiple = 100
const eventLimitMin = 100_000

/** Returns the event limit for mutants in a scenario, given by its index. */
export function computeEventLimit(baselineRuns: readonly BaselineRun[], scenario: number): number {
  return baselineRuns
    .filter((run) => run.scenario === scenario)
    .reduce((limit, { events }) => Math.max(limit, baselineMultiple * events), eventLimitMin)
}
