import type { Explanation } from '../../../failures/explain/explain.ts'
import { createRecordFromExplanation } from '../../../failures/recording/create-failure-record.ts'
import { replayVariable } from '../../../platform/corpus/inline-failure.ts'
import { type LocatedSteps, locateSteps } from '../../../platform/runner/debugger/step-methods.ts'
import type { TestRun } from '../../../real-code/inline/body/test-run.ts'
import { enableDebugger, isCoverageOn } from '../../../real-code/inline/run/inspector.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { formatStepHint, formatStepNote, readRequestedStep } from '../../testing/step-debugging.ts'
import type { FailureFiles } from '../saved/failure-files.ts'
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

interface StepAdviceContext {
  readonly files: FailureFiles
  readonly explanation: Explanation
  /** The preceding lines of the report. */
  readonly replayAdvice: readonly string[]
  /** Whether the test by itself would report these steps again, and no others. */
  readonly isRepeatable: boolean
}

/** Returns the part of an inline test's report on stopping a debugger. */
export function formatStepAdvice(located: LocatedSteps, context: StepAdviceContext): string {
  const { files, explanation, replayAdvice, isRepeatable } = context
  const followsCommand =
    files.testName !== undefined && replayAdvice.at(-1)?.includes(replayVariable)
  if (followsCommand && readRequestedStep() === undefined)
    return formatStepHint(located.steps, 'that command')
  return formatStepNote(located, {
    ...(!isRepeatable &&
      files.hasTitle && { failure: createRecordFromExplanation(explanation, files.source) }),
  })
}
