import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Batch } from './batch.ts'
import { evaluateBatch } from './batch-verdict.ts'
import type { Decision, Reason } from './verdict.ts'

export function formatSeedCount(count: number): string {
  return count === 1 ? '1 seed' : `${count} seeds`
}

/**
 * Says why a test does not pass, for the reasons that have no report of their own. A diagnostic has
 * its message, and a failing run its explanation.
 */
export function describeReasons(scenario: Scenario, batch: Batch, { reasons }: Decision): string[] {
  const seeds = formatSeedCount(batch.seeds)
  const where = `${seeds} of '${scenario.title}'`
  const { statisticalVerdicts } = evaluateBatch(scenario, batch)
  function describe({ type, names }: Reason): string | string[] {
    switch (type) {
      case 'violated':
      case 'outside-bound':
      case 'open-statistic':
        return names.map(
          (name) =>
            `Expected '${name}' to hold over ${seeds}, but ${statisticalVerdicts[name]?.sentence ?? 'it failed, and is listed under violates too'}.`,
        )
      case 'not-shown':
        return names.map((name) => `'${name}' is listed under violates, but held in ${where}.`)
      case 'not-reached':
        return names.map((name) => `'${name}' was not reached in ${where}.`)
      case 'undecided-runs':
        return `${batch.undecided} of ${seeds} could not be decided: nothing was violated, but the run reached its limit on events, or a checker ran out of budget.`
      case 'no-property':
        return describeMissingProperties(scenario)
      case 'run-error':
      case 'saved-failure':
      case 'undecided-saved-failure':
      case 'stopped':
      case 'diagnostic':
      case 'strict':
        return []
    }
  }
  return reasons.flatMap(describe)
}

export function describeMissingProperties({ title }: Scenario): string {
  return `'${title}' has no property, so its runs show only that no handler throws. List properties under holds, or say that this is enough with holds: [noCrash].`
}
