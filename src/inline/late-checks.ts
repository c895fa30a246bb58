// Looks for a check that the end of a run drops, in extended runs, which go on past the end and
// decide no verdict. They execute code that the test never does, such as an uncleared deadline, and
// its effects on variables and spies cannot be undone. So they wait until all tests have finished.

import { restrictToProperty } from '../explore/shrink/trial-runner.ts'
import type { Plan } from '../simulator/simulation/scenario/plan.ts'
import { Simulation } from '../simulator/simulation/simulation.ts'
import { type InlineScenario, terminationName } from './inline-scenario.ts'
import { findUserLine } from './stack-frames.ts'

/** How many of the seeds that leave unfinished work are searched for late checks. */
const extendedRunsMax = 3

/**
 * Any assertion that fails past the end counts. A passing `expect` counts only in work of the body
 * or a task that then finishes: handlers and endless loops always have checks ahead.
 */
export function warnOfLateCheck(inline: InlineScenario, plans: Plan[]): void {
  for (const plan of plans.slice(0, extendedRunsMax)) {
    try {
      new Simulation(restrictToProperty(inline.scenario, terminationName), { plan }).run()
    } catch {
      // The real run had no error, and one past its end is not the test's.
    }
    const { lateFailure, lateChecks } = inline.latestRun.state
    const check = lateFailure ?? [...lateChecks.values()][0]
    if (!check) continue
    console.warn(
      `Warning: in '${inline.scenario.title}', the check at ${findUserLine(check)} runs only after the test has ended, so it was dropped. Await the work that leads to it.${lateFailure ? ` With seed ${plan.seed} it would fail: ${lateFailure.message}` : ''}`,
    )
    return
  }
}
