// State outside the body that runs use up, such as a queue of a mock's answers, is seen only by the
// earliest runs. Their results need not count: one only discovers the nodes, and the next may be
// abandoned, or try the saved failure of another test. All later runs are then equal, so comparing
// those shows nothing. The earliest runs are therefore repeated, but before a pass only if a check
// failed in them. A failure that recurs is no sign of such state: a discovery has no other nodes.

import { getActiveRegion, type Region, withRegion } from '../../../platform/corpus/region/region.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { getErrorMessage, UsageError } from '../../../simulator/kernel/errors.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { findHiddenFailure } from './hidden-failures.ts'

export const usedUpAdvice =
  "Create it inside the test body, because hooks such as beforeEach do not run between the body's runs."

interface Outcome {
  readonly failure: { readonly error: unknown } | null
  /** A discovery ends at the body's first wait, which may be long before its first check. */
  readonly timeouts: readonly Micros[]
}

interface FirstRun {
  readonly test: Incarnation
  readonly repeat: () => Incarnation
  /** The time zone and locale of a saved failure; `undefined` for those of the machine. */
  readonly region: Region | undefined
  /** Set when the run is released, because the diagnosis of a hang later fires its timers. */
  outcome?: Outcome
}

export class FirstRuns {
  private runs: FirstRun[] = []

  /** @param test The test node of a run that has just begun. `repeat` returns that of a new one. */
  add(test: Incarnation, repeat: () => Incarnation): void {
    // A swarm may have any number of variants to discover.
    const isLaterVariant = test.run.purpose === 'discovery' && this.runs.length > 0
    if (isLaterVariant && readOutcome(test).failure === null) return
    const run: FirstRun = { test, repeat, region: getActiveRegion() }
    this.runs.push(run)
    test.run.cleanups.push(() => Object.assign(run, { outcome: readOutcome(test) }))
  }

  /**
   * Call it before the test reports a failure, passes or starts again.
   * @throws UsageError if one of the runs ends in another way now.
   */
  check({ hasFailed }: { readonly hasFailed: boolean }): void {
    const active = getActiveRegion()
    // While a saved failure is replayed in its region, a run of another one must wait.
    const due = this.runs.filter(({ region }) => active === undefined || equal(region, active))
    this.runs = this.runs.filter((run) => !due.includes(run))
    // A full run that fails is usually the reported one, which has just been repeated.
    for (const { test, repeat, region, outcome = readOutcome(test) } of due)
      if (outcome.failure === null ? hasFailed : !hasFailed || test.run.purpose === 'discovery')
        requireSameOutcome(outcome, readOutcome(withRegion(region, repeat)))
  }
}

function readOutcome(test: Incarnation): Outcome {
  const { refusal, failure, purpose } = test.run
  return {
    // An error that follows a refusal is probably its effect.
    failure: (refusal === null ? failure : null) ?? findHiddenFailure(test, 0),
    timeouts: purpose === 'discovery' ? test.listTimeouts() : [],
  }
}

function requireSameOutcome(first: Outcome, second: Outcome): void {
  const failure = first.failure && second.failure ? null : (first.failure ?? second.failure)
  if (failure === null && equal(first.timeouts, second.timeouts)) return
  const difference = failure
    ? `only the ${first.failure ? 'first' : 'second'} fails: ${getErrorMessage(failure.error)}`
    : 'they set different timers.'
  throw new UsageError(
    `The test body gave two different runs for one seed, and ${difference}\nSomething outlives a run, such as a mock with a one-time answer, or a queue of answers. ${usedUpAdvice}`,
  )
}
