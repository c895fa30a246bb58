import type { History, Operation } from '../../checkers/history.ts'
import type { DrawnLinearization, HistoryPicture } from '../../checkers/history-diagram.ts'
import {
  checkBudget,
  checkLinearizability,
  checkModel,
} from '../../checkers/linearizability/check.ts'
import {
  describeOperation,
  describeState,
  shortOperationLength,
} from '../../checkers/linearizability/format.ts'
import {
  countCheckedOperations,
  type Model,
  mutatingSteps,
  mutationAdvice,
} from '../../checkers/linearizability/model.ts'
import { cutMiddle } from '../../data/format.ts'
import * as is from '../../options/checks.ts'
import { warnOfAssumption } from '../assumption-warnings.ts'
import { type Property, undecided } from '../property.ts'

/** A run's history is untyped. */
type UntypedModel = Model<unknown, unknown, unknown>

interface LinearizableOptions {
  /** The step limit (see `checkLinearizability`). A run that exceeds it is undecided. */
  readonly budget?: number
}

/** Step limit for explaining a violation, which keeps it to some tens of milliseconds. */
const explanationBudget = 20_000

/**
 * A history property: the clients' results are consistent with a single copy of `model` that
 * executes each operation atomically between its invocation and return (Herlihy & Wing 1990).
 *
 * @example
 * linearizable(registerModel())
 */
export function linearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  options: LinearizableOptions = {},
): Property {
  checkModel(model, 'the model of linearizable(…)')
  is.options<LinearizableOptions>({ budget: checkBudget })(options, 'linearizable()')
  return createProperty(model as UntypedModel, options)
}

function createProperty(model: UntypedModel, options: LinearizableOptions): Property {
  const check = (history: History) => {
    const { verdict } = checkLinearizability(history, model, { ...options, explain: false })
    if (mutatingSteps.has(model.step))
      warnOfAssumption(property, 'immutable-states', `may be wrong, because ${mutationAdvice}`)
    if (verdict === 'unknown') return undecided
    return verdict === 'linearizable' ? null : 'not linearizable'
  }
  const explain = (history: History) => {
    const result = checkLinearizability(history, model, {
      budget: explanationBudget,
    })
    if (result.verdict !== 'not-linearizable' || !result.violation)
      return 'not linearizable; the history is too long to explain within the step limit'
    return result.violation.explanation
  }
  const usage = { isExercised: false }
  const property: Property = {
    name: 'linearizability',
    type: 'history',
    // The node kinds whose state changes it observes: none.
    kinds: [],
    // The model checker's form of the property: `judge` checks one history.
    rule: {
      type: 'history',
      usage,
      judge(history) {
        usage.isExercised ||= countCheckedOperations(history, model) > 0
        const message = check(history)
        return typeof message === 'string' ? explain(history) : message
      },
    },
    // Returns the data for a diagram of the history.
    depict: (history) => createDiagram(history, model),
    monitor() {
      let finalHistory: History = []
      let checkedOperationCount = 0
      return {
        ended({ history }) {
          finalHistory = history
          checkedOperationCount = countCheckedOperations(history, model)
          return check(history)
        },
        // Builds the detailed violation message, on demand.
        explained: () => explain(finalHistory),
        // The number of completed operations that were checked; 0 marks the run as vacuous.
        exercised: () => checkedOperationCount,
      }
    },
  }
  return property
}

/**
 * Returns a linearization of each object or, for a violation, the longest partial linearization and
 * the operation that it cannot include (`stuck`).
 */
function createDiagram(history: History, model: UntypedModel): HistoryPicture | null {
  const indexByInvocation = new Map(history.map(({ invoked }, index) => [invoked, index]))
  const toDrawnOperation = (operation: Operation) => ({
    // The operation's index in the history.
    place: indexByInvocation.get(operation.invoked)!,
    text: describeOperation(operation, model),
  })
  const toShortOperation = (operation: Operation) => {
    const { place, text } = toDrawnOperation(operation)
    return { place, text: cutMiddle(text, shortOperationLength) }
  }
  const result = checkLinearizability(history, model, { budget: explanationBudget, witness: true })
  if (result.verdict === 'unknown') return null
  const linearizations: DrawnLinearization[] = []
  if (result.verdict === 'linearizable')
    for (const { key, operations } of result.linearizations ?? [])
      linearizations.push({
        object: String(key ?? ''),
        operations: operations.map(toDrawnOperation),
        stuck: null,
      })
  else if (result.violation) {
    const { key, stuck, partials, minimal, anomaly } = result.violation
    const states = [...new Set(partials.map(({ state }) => describeState(state, model)))]
    const alone = checkLinearizability(minimal, model, { budget: explanationBudget })
    const ownPartials = alone.verdict === 'not-linearizable' ? alone.violation?.partials : []
    const ownStates = new Set(ownPartials?.map(({ state }) => describeState(state, model)))
    const hasOtherWrites = states.some((state) => !ownStates.has(state))
    const operations = partials[0]!.operations.map(toDrawnOperation)
    linearizations.push({
      object: String(key ?? ''),
      operations,
      stuck: {
        ...toDrawnOperation(stuck),
        states,
        minimal: minimal.map(toDrawnOperation),
        ...(hasOtherWrites && { hasOtherWrites }),
        ...(anomaly && {
          anomaly: { ...anomaly, operations: anomaly.operations.map(toShortOperation) },
        }),
      },
    })
  }
  return { linearizations, cycles: [] }
}
