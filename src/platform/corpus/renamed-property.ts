// Checks a saved failure whose property the scenario no longer has. Any other may be its successor.

import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { SilenceTest } from '../../failures/trials/silence.ts'
import { equal } from '../../simulator/data/equal.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import { restoreDrawnPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { type CheckedFailure, isStillFailing } from './checked-failure.ts'

/**
 * Returns the result for the first property that fails. If none does, the failure is stale, because
 * its property may as well have been removed.
 * @param check Checks a failure of a property that exists.
 */
export function checkAgainstAllProperties(
  scenario: Scenario,
  failure: FailureRecord,
  check: (failure: FailureRecord, maySearch: boolean) => CheckedFailure,
): CheckedFailure {
  const { holds, violates } = selectVariant(scenario, failure.plan)
  // A distribution has a `judge`, and no single run violates it.
  const properties = [...holds, ...violates].filter(({ judge }) => judge === undefined)
  const checkAs = (property: string, maySearch: boolean) => {
    const checked = check({ ...failure, property }, maySearch)
    if (!isStillFailing(checked.result) || !mayBeDueToShrinking(scenario, failure, checked))
      return checked
    const { original, schedule: _schedule, steps: _steps, ...rest } = failure
    return original ? check({ ...rest, property, plan: original }, false) : null
  }
  const loss = `the scenario has no property '${failure.property}' any more`
  const withoutProperties = check({ ...failure, property: noCrash.name }, false)
  let undecided: CheckedFailure | undefined
  for (const maySearch of [false, true])
    for (const { name, type } of properties) {
      const checked = checkAs(name, maySearch)
      if (checked && isStillFailing(checked.result)) return addRemark(checked, loss)
      // A shrunk plan may end before liveness is evaluated.
      if (checked?.result.outcome === 'undecided' && type !== 'eventually') undecided ??= checked
    }
  if (withoutProperties.result.outcome !== 'passes') return addRemark(withoutProperties, loss)
  const stale = `${loss}, and no other is violated in its place. If you have renamed it, change "property" in the file`
  return undecided ?? { ...withoutProperties, note: null, stale }
}

function addRemark(checked: CheckedFailure, loss: string): CheckedFailure {
  const remark = `It was checked against all properties, because ${loss}.`
  return { ...checked, note: checked.note === null ? remark : `${remark} ${checked.note}` }
}

/** A plan that was shrunk for one property may silence nodes that another relies on. */
function mayBeDueToShrinking(
  scenario: Scenario,
  { original }: FailureRecord,
  { result: { outcome, run }, property }: CheckedFailure,
): boolean {
  const { plan, violations } = run
  if (outcome === 'reproduced' || equal(plan, original ?? restoreDrawnPlan(scenario, plan)))
    return false
  const violation = violations.find((it) => it.property === property)!
  return new SilenceTest(selectVariant(scenario, plan), plan, violation, {}).failsBySilence()
}
