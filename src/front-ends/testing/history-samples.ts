// A test that checks one history has checked nothing if no operation in it completed. But a test may
// also check the history of each of many generated runs, some of which are empty. This tells the two
// apart, and counts for `check` whether any of its histories could have failed.

import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'

/** The scenario of each generated plan, by its `conditions`, which `{ ...plan, until }` shares. */
export const generatedPlans = new WeakMap<Plan['conditions'], Scenario>()

let observing: HistorySamples | undefined

/** The histories that matchers have checked in the `assert` function of one `check`. */
export class HistorySamples {
  private count = 0
  private hasCheckedOne = false

  /** Counts a history, and returns whether it is one of several. */
  static add(isChecked: boolean): boolean {
    if (observing === undefined) return false
    observing.count++
    observing.hasCheckedOne ||= isChecked
    return true
  }

  get areAllVacuous(): boolean {
    return this.count > 0 && !this.hasCheckedOne
  }

  observe<Result>(assert: () => Result): Result {
    const outer = observing
    observing = this
    try {
      return assert()
    } finally {
      observing = outer
    }
  }
}

export function describeEmptyHistory(subject: string): Diagnostic {
  return {
    code: 'not-exercised',
    case: 'idle-property',
    subject: 'history',
    message: `${subject}, so linearizability was not checked. Check that clients call ctx.invoke and ctx.complete, and that their requests are answered.`,
  }
}
