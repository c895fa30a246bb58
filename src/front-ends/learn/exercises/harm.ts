// A directed test says which rule an answer breaks, but not why the rule exists. This module looks
// for a run of the same answer in which something that a user would notice goes wrong.

import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import { InternalError } from '../../../simulator/kernel/errors.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { hasOwnMessage } from '../../../simulator/trace/violation-text.ts'
import type { Grading, ShownRun, Verdict } from './exercise.ts'
import { describeViolation, explainFailure } from './failing-run.ts'
import type { Test } from './tests.ts'
import { runTrials } from './trials.ts'

/** Puts the first harm that an answer does in front of its failing verdict. The grade stays. */
export function addHarm<A>(
  verdict: Verdict,
  harms: readonly Test<A>[],
  answer: A,
  { effort, onProvisional }: Grading,
): Verdict {
  // An exception needs no further motivation.
  if (effort === 0 || verdict.run === null || verdict.run.property === noCrash.name) return verdict
  if (harms.length > 0) onProvisional?.(verdict)
  for (const test of harms) {
    const harm = findHarm(test, answer, { salt: null, effort })
    if (harm === null) continue
    // The last line introduces the run of the test.
    const rule = verdict.found.split('\n').slice(0, -1)
    const details =
      harm.mistake !== undefined
        ? [`It goes wrong in the step marked ◆: ${harm.mistake}.`]
        : rule.join() === harm.text
          ? ['This run shows the harm:']
          : [...rule, 'That was in another run. This one shows the harm:']
    const lines = [`With your code, ${harm.text}`, ...details]
    return { ...verdict, found: lines.join('\n'), run: harm.run }
  }
  return verdict
}

function findHarm<A>(
  test: Test<A>,
  answer: A,
  grading: Grading,
): { text: string; run: ShownRun; mistake: string | undefined } | null {
  try {
    const scenario = test.scenario(answer)
    const { failing } = runTrials(scenario, { seeds: 1, guided: false, ...test }, grading)
    if (failing === null || failing.property === noCrash.name) return null
    const { plan, property } = failing
    // A single run is shown as it was designed. So is a wait: with fewer faults or nodes, correct
    // code might have to wait too.
    const shrinks = (test.seeds ?? 1) > 1 && !isEventually(scenario, property)
    const options = { shrinks, rule: test.rule }
    const { run, mistake } = explainFailure([test.name, scenario], plan, property, grading, options)
    const checked = restrictToProperty(scenario, property)
    const violation = simulate(checked, { plan: run.plan }).violations[0]!
    return { text: describeHarm(violation, checked), run, mistake }
  } catch (error) {
    if (error instanceof InternalError) throw error
    // An answer need not work in a scenario that is not graded: it may have renamed a field.
    return null
  }
}

/** Returns what the property's predicate said. */
function describeHarm(violation: Violation, scenario: Scenario): string {
  const { property, message } = violation
  // `eventually` first says how long it waited.
  const reason = isEventually(scenario, property)
    ? message.split(': ').slice(1).join(': ')
    : message
  return reason !== '' && hasOwnMessage(violation)
    ? reason.replace(/\.?$/, '.')
    : describeViolation(violation)
}

function isEventually({ holds }: Scenario, property: string): boolean {
  return holds.some(({ name, type }) => name === property && type === 'eventually')
}
