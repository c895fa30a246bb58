// What the front ends do with the console output of a test's runs.

import { discardOutput, type QuietResult } from '../../../failures/explain/output/capture.ts'
import { recordOutput } from '../../../failures/explain/output/step-output.ts'
import { formatRunName } from '../../../search/runs/run-name.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { isDebugging } from '../../processes/debugging.ts'

/** Discards what the runs of `body` print, except under a debugger, whose logpoints print too. */
export function runQuietly<Result>(body: () => Result): QuietResult<Result> {
  return isDebugging()
    ? { result: body(), hasPrinted: false, printingRun: null }
    : discardOutput(body)
}

/** Repeats a run, and lists its last lines with their times and nodes, under a heading. */
export function formatRunOutput(scenario: Scenario, plan: Plan): string[] {
  const [, ...lines] = recordOutput(scenario, plan, []).elsewhere
  return lines.length === 0 ? [] : [`Printed in ${formatRunName(plan.seed)}:`, ...lines]
}
