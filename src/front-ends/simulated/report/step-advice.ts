import type { Explanation } from '../../../failures/explain/explain.ts'
import { type LocatedSteps, locateSteps } from '../../../platform/runner/debugger/step-methods.ts'
import { enableDebugger, isCoverageOn } from '../../../real-code/inline/inspector.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { readRequestedStep } from '../../testing/step-debugging.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import { findClassScripts } from './class-scripts.ts'

/** Names the methods of a report's steps, and stops a debugger at the requested one. */
export function addMethods(
  inline: InlineScenario,
  scenario: Scenario,
  { plan, overview: { steps } }: Explanation,
  includesPrograms: boolean,
): LocatedSteps {
  const { incarnations, fakes } = inline.latestRun
  const nodes = [...incarnations.values()].filter(({ name }) => !fakes.has(name))
  const classScripts = findClassScripts(nodes.map(({ result }) => result?.value))
  if (isCoverageOn()) enableDebugger()
  return locateSteps(scenario, plan, steps, {
    step: readRequestedStep(),
    includesPrograms,
    classScripts,
  })
}
