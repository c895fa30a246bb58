import type { Explanation } from '../../../failures/explain/explain.ts'
import { type LocatedSteps, locateSteps } from '../../../platform/runner/debugger/step-methods.ts'
import type { TestRun } from '../../../real-code/inline/body/test-run.ts'
import { enableDebugger, isCoverageOn } from '../../../real-code/inline/run/inspector.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { readRequestedStep } from '../../testing/step-debugging.ts'
import { findClassScripts } from './class-scripts.ts'

/** Names the methods of a report's steps, and stops a debugger at the requested one. */
export function addMethods(
  { incarnations, fakes }: TestRun,
  scenario: Scenario,
  { plan, overview: { steps } }: Explanation,
  includesPrograms: boolean,
): LocatedSteps {
  const nodes = [...incarnations.values()].filter(({ name }) => !fakes.has(name))
  const classScripts = findClassScripts(nodes.map(({ result }) => result?.value))
  if (isCoverageOn()) enableDebugger()
  return locateSteps(scenario, plan, steps, {
    step: readRequestedStep(),
    includesPrograms,
    classScripts,
  })
}
