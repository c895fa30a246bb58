import type { Property } from '../../../simulator/properties/property.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { getMessage } from '../../../simulator/trace/violation-text.ts'

/** The step of a run in which an answer first breaks its exercise's rule. */
export interface Mistake {
  /** The index of the step's event. */
  readonly event: number
  /** The rule's message. */
  readonly text: string
}

/** Runs a failing plan again, with the rule as a further property. `null` if it holds throughout. */
export function findMistake(failing: Scenario, plan: Plan, rule: Property): Mistake | null {
  const scenario = { ...failing, holds: [rule, ...failing.holds] }
  const { violations, trace } = simulate(scenario, { plan, record: true })
  const violation = violations.find(({ property }) => property === rule.name)
  if (violation === undefined || violations.some(({ property }) => property === noCrash.name))
    return null
  const step = [...trace!.events].findLast(isHandled)
  return step ? { event: step.index, text: getMessage(violation) } : null
}

export function isHandled({ kind }: TraceEvent): boolean {
  return kind === 'deliver' || kind === 'timeout' || kind === 'boot'
}
