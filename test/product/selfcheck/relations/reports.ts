// Relations 4 and 5 for `explain`.

import { type Explanation, explain, explanationText, type Scenario } from 'lightcone'
import { buildScenario, createDraft, type Specification } from '../generator/specification.ts'
import type { Alarms } from './alarm.ts'
import { checkAllowedPlan, checkPrintedPlan, checkScript } from './printed-plan.ts'
import { checkPrintedSteps } from './printed-steps.ts'
import { fails, findFailingRun, getPropertyName, seedCount } from './seeds.ts'

export function* checkExplain(specification: Specification): Alarms {
  const scenario = buildScenario(specification, 'bug')
  const run = findFailingRun(scenario, 3 * seedCount)
  if (run === undefined) return
  const report = explain(scenario, run.plan, getPropertyName(scenario))
  yield* checkReport(specification, scenario, report)
  yield* attachText(report, checkAllowedPlan(specification, scenario, report))
  const fix = buildScenario(specification, 'fix')
  if (fails(fix, report.plan) && !fails(fix, report.original))
    yield { name: 'the shrunk plan fails the fix', detail: explanationText(report) }
}

export function* checkReport(
  specification: Specification,
  scenario: Scenario,
  report: Explanation,
): Alarms {
  const text = explanationText(report, { full: true })
  if (/\bNaN\b|\[object /.test(text))
    yield { name: 'the report has an unformatted value', detail: text }
  if (report.violation.property !== getPropertyName(scenario))
    yield { name: 'the report is about another property', detail: text }
  yield* attachText(report, checkPrintedPlan(scenario, report))
  yield* attachText(report, checkScript(report))
  yield* attachText(report, checkPrintedSteps(scenario, report, listVisibleFields(specification)))
}

function listVisibleFields(specification: Specification): string[] {
  if (specification.features.includes('privateState')) return []
  const roles = Object.values(createDraft(specification, 'bug').roles)
  return roles.flatMap(({ state }) => Object.keys(state))
}

function* attachText(report: Explanation, alarms: Alarms): Alarms {
  for (const { name, detail } of alarms) yield { name, detail: [detail, explanationText(report)] }
}
