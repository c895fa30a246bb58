import type { MatcherState } from 'vitest'
import { CredentialFilter } from '../../../platform/credentials/credential-filter.ts'
import type { History } from '../../../simulator/checkers/history.ts'
import { checkLinearizability } from '../../../simulator/checkers/linearizability/check.ts'
import {
  countCheckedOperations,
  type Model,
} from '../../../simulator/checkers/linearizability/model.ts'
import { type DiagnosticLevels, DiagnosticSet } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import * as is from '../../../simulator/options/checks.ts'
import { linearizable } from '../../../simulator/properties/history/linearizable.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import { checkDiagnosticLevels } from '../../../simulator/simulation/scenario/validate-scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { findScenario } from '../../../simulator/simulation/simulation.ts'
import { explainFailure } from '../explained-failure.ts'
import { explanationChecks } from '../failure-options.ts'
import { generatedPlans } from '../history-samples.ts'
import { findUnexpectedViolation, withOnlyProperty } from '../property-under-test.ts'
import { reportDiagnostics } from '../report-diagnostics.ts'
import { checkEmptyHistory } from './empty-histories.ts'
import { getPalette, type MatcherResult, toMatcherResult } from './expectation.ts'
import { isInlineTest, isRun } from './received.ts'
import { checkRequestedRun, createRunCall, type ExplainedOptions, toUphold } from './uphold.ts'

/** The options of `toBeLinearizable`. */
export interface LinearizableMatcherOptions extends ExplainedOptions {
  /**
   * The levels of diagnostics, for a history that comes without a scenario.
   * @defaultValue those of the run's scenario
   */
  readonly diagnostics?: DiagnosticLevels
}

const checkOptions = is.options<LinearizableMatcherOptions>({
  ...explanationChecks,
  diagnostics: checkDiagnosticLevels,
})

/** `expect(run).toBeLinearizable(model)`, and `expect(history).toBeLinearizable(model)`. */
export function toBeLinearizable<State, Input, Output>(
  this: MatcherState,
  received: unknown,
  model: Model<State, Input, Output>,
  allOptions: LinearizableMatcherOptions = {},
): MatcherResult {
  const { diagnostics: levels, ...options } = checkOptions(allOptions, 'toBeLinearizable()')
  const source = isRun(received) && findScenario(received)
  const requested = source && checkRequestedRun(this, source, linearizable(model), options)
  if (requested) return toMatcherResult(this, toBeLinearizable, requested)
  const history = getHistory(received) as History<Input, Output>
  const diagnostics = new DiagnosticSet()
  const { verdict } = diagnostics.collect(() =>
    checkLinearizability(history, model, { explain: false }),
  )
  // A handler that throws ends the run, and so leaves little or no history.
  const hasThrown =
    isRun(received) && received.violations.some(({ property }) => property === noCrash.name)
  if (hasThrown && verdict === 'linearizable' && !this.isNot)
    return toUphold.call(this, received, options)
  const other = source && findUnexpectedViolation(source, received)
  if (source && (other || received.verdict === 'undecided'))
    diagnostics.add({
      code: 'not-checked',
      // A test may stop its run early on purpose.
      ...(other && { case: 'unfinished-run' }),
      subject: 'history',
      message: `the run ${other ? `violates '${other}'` : 'is undecided'}, which may have cut its history short.`,
    })
  const scope = levels === undefined ? source || {} : { diagnostics: levels }
  const emptiness = checkEmptyHistory(history, {
    isChecked: countCheckedOperations(history, model as Model<unknown, Input, Output>) > 0,
    isGenerated: isRun(received) && generatedPlans.has(received.plan.conditions),
    test: this.task,
    scope,
  })
  if (emptiness !== null) diagnostics.add(emptiness)
  if (verdict === 'linearizable') reportDiagnostics(scope, diagnostics.list(), this.currentTestName)
  const isMet = verdict === (this.isNot ? 'not-linearizable' : 'linearizable')
  const text = (): string => {
    if (verdict === 'unknown')
      return `Whether a history of ${history.length} operations is linearizable (${model.name}) was not decided within the default step budget.`
    if (verdict === 'linearizable')
      return `Expected a history that is not linearizable (${model.name}), but its ${history.length} operations have a valid sequential order.`
    // Rerun its inputs (`plan`) with linearizability as the only property, so it can be shrunk.
    if (source && !isInlineTest(source)) {
      const property = linearizable(model)
      const scenario = withOnlyProperty(source, property)
      const { plan } = received
      const { name } = property
      if (
        simulate(scenario, { plan }).violations.some((violation) => violation.property === name)
      ) {
        const call = createRunCall(this, source, property, options)
        const failing = { scenario, plan, property: name, call }
        return explainFailure(failing, options).text(getPalette(this))
      }
    }
    const explainedResult = checkLinearizability(history, model)
    if (explainedResult.verdict === 'not-linearizable' && explainedResult.violation) {
      const filter = new CredentialFilter()
      filter.learn(history)
      return filter.hideInReport(explainedResult.violation.explanation)
    }
    return `The history of ${history.length} operations is not linearizable (${model.name}).`
  }
  return toMatcherResult(this, toBeLinearizable, { isMet, text })
}

function getHistory(received: unknown): History {
  if (isRun(received)) return received.history
  if (Array.isArray(received) && !isRun(received[0]) && !Array.isArray(received[0])) return received
  throw new UsageError(
    'Expected one run or one history, as in expect(simulate(scenario, { seed: 1 })).toBeLinearizable(keyValueModel()).',
  )
}
