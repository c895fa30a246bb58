import { annotateRun } from '../../../failures/explain/annotator.ts'
import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import type { ConditionalFault, TimedFault } from '../../../simulator/faults/fault.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { recordAnswerOutput } from './answer-output.ts'
import { createDemoRun } from './demo-run.ts'
import type { Answer, Exercise } from './exercise.ts'
import { createFailure, describeViolation, explainFailure } from './failing-run.ts'
import { formatTrace, selectEvents } from './trace-text.ts'

/** A single fault. Generators are excluded because they could inject any number of faults. */
type AnswerFault = TimedFault<never> | ConditionalFault<never, unknown>

interface BreakItOptions {
  /** Builds the scenario to break, with the student's faults. */
  readonly world: (faults: readonly AnswerFault[]) => Scenario
  /** The smallest number of faults that causes a violation. */
  readonly fewest: number
}

/** Runs with more events than this are shrunk before they are shown. */
const maxUnshrunkEvents = 30

/**
 * An exercise whose answer default-exports a list of faults. It passes if the run with seed 1 then
 * violates a property.
 */
export function breakIt(options: BreakItOptions): Exercise {
  const { world, fewest } = is.options<BreakItOptions>(
    { world: is.callback(), fewest: is.integer({ min: 0 }) },
    ['world', 'fewest'],
  )(options, 'breakIt()')
  return {
    worlds: (answer) => ({ world: world(parseFaults(answer)) }),
    grade(answer, grading) {
      const faults = parseFaults(answer)
      if (faults.length === 0)
        return createFailure(
          'Not answered yet. Write one fault or more: export default [at(ms(100), crash(…))].',
        )
      const scenario = world(faults)
      const { plan, violations } = simulate(scenario, { seed: 1 })
      const [violation] = violations
      if (violation === undefined)
        return {
          passed: false,
          found: 'It withstands that: all properties hold. Here is the run:',
          run: createDemoRun(scenario, plan),
        }
      const { property } = violation
      // Students want to see their own faults at work, so shrink only large runs.
      const checked = restrictToProperty(scenario, property)
      const annotated = annotateRun(checked, plan)
      const events = selectEvents(annotated.events)
      const showWhole = () => {
        const trace = formatTrace(events, annotated, recordAnswerOutput(checked, plan, events))
        const run = { world: 'world', plan, property, ...trace }
        return { run, reason: describeViolation(violation) }
      }
      const { run, reason } =
        events.length <= maxUnshrunkEvents
          ? showWhole()
          : explainFailure(['world', scenario], plan, property, grading)
      const summary = `Broken, with ${faults.length === 1 ? 'one fault' : `${faults.length} faults`}.`
      const minimality =
        faults.length <= fewest ? 'That is the minimum.' : `It can be done with ${fewest}: how?`
      return { passed: true, found: `${summary} ${minimality}\n${reason}`, run }
    },
  }
}

/** @throws UsageError if the default export is not a list of faults. */
function parseFaults({ default: exported = [] }: Answer): readonly AnswerFault[] {
  if (Array.isArray(exported) && exported.every(isFault)) return exported
  throw new UsageError(
    "Expected a list of faults by default, each with its time, such as [at(ms(100), crash('n1'))].",
  )
}

function isFault(value: unknown): value is AnswerFault {
  return typeof value === 'object' && value !== null && ('at' in value || 'when' in value)
}
