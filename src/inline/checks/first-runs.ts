// State outside the body that runs use up, such as a queue of a mock's answers, is seen only by the
// earliest runs. Their results need not count: one only discovers the nodes, and the next may be
// abandoned, or try the saved failure of another test. All later runs are then equal, so comparing
// those shows nothing. The earliest runs are therefore repeated, but before a pass only if a check
// failed in them. A failure that recurs is no sign of such state: a discovery has no other nodes.

import { equal } from '../../simulator/data/equal.ts'
import { getErrorMessage, UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Incarnation } from '../run/incarnation.ts'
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
  /** Set when the run is released, because the diagnosis of a hang later fires its timers. */
  outcome?: Outcome
}

export class FirstRuns {
  private readonly runs: FirstRun[] = []

  /** @param test The test node of a run that has just begun. `repeat` returns that of a new one. */
  add(test: Incarnation, repeat: () => Incarnation): void {
    // A swarm may have any number of variants to discover.
    if (test.run.isDiscovery && this.runs.length > 0 && readOutcome(test).failure === null) return
    const run: FirstRun = { test, repeat }
    this.runs.push(run)
    test.run.cleanups.push(() => Object.assign(run, { outcome: readOutcome(test) }))
  }

  /**
   * Call it before the test reports a failure, passes or starts again.
   * @throws UsageError if one of the runs ends in another way now.
   */
  check({ hasFailed }: { readonly hasFailed: boolean }): void {
    // A full run that fails is usually the reported one, which has just been repeated.
    for (const { test, repeat, outcome = readOutcome(test) } of this.runs.splice(0))
      if (outcome.failure === null ? hasFailed : !hasFailed || test.run.isDiscovery)
        requireSameOutcome(outcome, readOutcome(repeat()))
  }
}

function readOutcome(test: Incarnation): Outcome {
  const { refusal, failure, isDiscovery } = test.run
  return {
    // An error that follows a refusal is probably its effect.
    failure: (refusal === null ? failure : null) ?? findHiddenFailure(test, 0),
    timeouts: isDiscovery ? test.listTimeouts() : [],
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
