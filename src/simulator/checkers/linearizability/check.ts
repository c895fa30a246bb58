import { reportProgress } from '../../kernel/activity.ts'
import * as is from '../../options/checks.ts'
import type { History, Operation } from '../history.ts'
import { type Decision, decide } from './decision.ts'
import type { Violation } from './format.ts'
import type { Key, Model } from './model.ts'
import { dropStaleHints, hasBuiltInStep } from './model-copies.ts'
import type { Limits } from './search.ts'
import { checkKeys, splitIntoTimelines, type Timeline } from './timeline.ts'
import { explainViolation } from './violation.ts'

/** Limits and outputs of a linearizability check. */
export interface LinearizabilityOptions {
  /**
   * The step limit. A step tries one operation as the next in a linearization. The result is
   * deterministic for a given history and budget. The default takes a few seconds.
   * @defaultValue 5,000,000
   */
  readonly budget?: number
  /** Polled about every thousand steps. Return true to end the check early. */
  readonly stop?: () => boolean
  /**
   * Whether to explain a violation, which may take up to `budget` more steps.
   * @defaultValue true
   */
  readonly explain?: boolean
  /** Called as soon as a violation is found, before it is explained. */
  readonly onViolation?: () => void
  /**
   * Whether to return the linearizations of a linearizable history, as proof.
   * @defaultValue false
   */
  readonly witness?: boolean
}

/**
 * A valid sequential order of the operations on one object. Indeterminate operations may be
 * omitted.
 */
export interface Linearization<Input, Output> {
  /**
   * The object's key; undefined if the model has no keys, null if the operations span several
   * objects.
   */
  readonly key: Key | null | undefined
  readonly operations: readonly Operation<Input, Output>[]
}

/** Whether a history is linearizable (Herlihy & Wing 1990, §2). */
export type Linearizability<State, Input, Output> =
  | {
      readonly verdict: 'linearizable'
      readonly steps: number
      /** One per object, if `witness` was set. */
      readonly linearizations?: readonly Linearization<Input, Output>[]
    }
  | {
      readonly verdict: 'not-linearizable'
      readonly steps: number
      /** Absent if `explain` was false or the explanation ran out of budget. */
      readonly violation?: Violation<State, Input, Output>
    }
  | {
      readonly verdict: 'unknown'
      readonly steps: number
      /** The keys of the objects for which the budget ran out. */
      readonly undecided: readonly (Key | null | undefined)[]
    }

const DEFAULT_BUDGET = 5_000_000

/** The first pass is limited to this many steps per operation, so that easy objects go first. */
const FIRST_PASS_STEPS_PER_OPERATION = 64

/** The extra steps for confirming a violation (see `decide`), which take about 0.1 s. */
const CONFIRMATION_STEPS = 20_000

export const checkBudget = is.satisfying<number>(
  'a number of steps, 0 or more',
  (steps) => typeof steps === 'number' && steps >= 0,
)

export const checkModel = is.satisfying<Model<unknown, unknown, unknown>>(
  'a model, such as registerModel()',
  (model) => is.isObject(model) && typeof model.step === 'function',
)

const checkOptions = is.options<LinearizabilityOptions>({
  budget: checkBudget,
  stop: is.callback(),
  explain: is.boolean(),
  onViolation: is.callback(),
  witness: is.boolean(),
})

/**
 * Checks whether a history is linearizable: whether its operations have a sequential order that
 * respects real time and in which `model` produces every output.
 *
 * Objects are checked separately, easy ones first. One violation decides the result, even if other
 * objects are undecided.
 * @throws UsageError if the history's positions are not a total order, or the model is
 *   inconsistent.
 * @example
 * const { verdict } = checkLinearizability(history, registerModel())
 */
export function checkLinearizability<State, Input, Output>(
  history: History<NoInfer<Input>, NoInfer<Output>>,
  model: Model<State, Input, Output>,
  options: LinearizabilityOptions = {},
): Linearizability<State, Input, Output> {
  checkModel(model, 'the model of checkLinearizability(…)')
  checkOptions(options, 'checkLinearizability()')
  model = dropStaleHints(model)
  const { budget = DEFAULT_BUDGET, stop, explain = true, witness = false } = options
  // One timeline per independent object: its operations, in invocation order.
  const timelines = splitIntoTimelines(fillEmptyOutputs(history, model), model)
  checkKeys(timelines)
  const linearizations: Linearization<Input, Output>[] = []
  let steps = 0
  const decideWithLimit = (timeline: Timeline<Input, Output>, stepsMax: number): Decision => {
    reportProgress()
    const limits: Limits = { steps: stepsMax, stop }
    const decision = decide(timeline, model, limits, CONFIRMATION_STEPS)
    steps += Math.min(stepsMax, stepsMax - limits.steps)
    if (decision.verdict === 'linearizable' && witness) {
      const operations = decision.order().map((index) => timeline.operations[index]!)
      linearizations.push({ key: timeline.key, operations })
    }
    return decision
  }

  let undecided: Timeline<Input, Output>[] = timelines
  for (const round of ['easy', 'hard'] as const) {
    const remaining: Timeline<Input, Output>[] = []
    for (const [i, timeline] of undecided.entries()) {
      const stepsLeft = budget - steps
      const fairShare = Math.floor(stepsLeft / (undecided.length - i))
      const stepsMax =
        round === 'easy'
          ? Math.min(stepsLeft, FIRST_PASS_STEPS_PER_OPERATION * timeline.operations.length)
          : fairShare
      const decision = decideWithLimit(timeline, stepsMax)
      if (decision.verdict === 'unknown') remaining.push(timeline)
      if (decision.verdict !== 'not-linearizable') continue
      model.confirmViolation?.(history, { budget, stop, explain: false })
      if (!explain) return { verdict: 'not-linearizable', steps }
      options.onViolation?.()
      const violation = explainViolation(timeline, model, decision, { steps: budget, stop })
      return { verdict: 'not-linearizable', steps, ...(violation && { violation }) }
    }
    undecided = remaining
  }
  if (undecided.length > 0)
    return { verdict: 'unknown', steps, undecided: undecided.map(({ key }) => key) }
  return { verdict: 'linearizable', steps, ...(witness && { linearizations }) }
}

/**
 * Gives `null` to each observation that completed without an output; see `Model.isObservation`. A
 * built-in model checks the output of an operation with an unknown name as that of a read, so all
 * operations of that name are reads. For its updates, `null` says no more than nothing does.
 */
function fillEmptyOutputs<State, Input, Output>(
  history: History<Input, Output>,
  model: Model<State, Input, Output>,
): History<Input, Output> {
  const getName = (input: Input) => (input as { readonly f: string }).f
  const namesWithResult = new Set<string>()
  const isBuiltIn = hasBuiltInStep(model)
  if (isBuiltIn)
    for (const { input, output } of history)
      if ((output ?? null) !== null) namesWithResult.add(getName(input))
  const isEmpty = ({ input, output, outcome }: Operation<Input, Output>) =>
    outcome === 'ok' &&
    // Built-in models also validate the operation here, so they see those with an output too.
    (model.isObservation?.(input, output) || (isBuiltIn && namesWithResult.has(getName(input)))) &&
    output === undefined
  if (!history.some(isEmpty)) return history
  return history.map((each) => (isEmpty(each) ? { ...each, output: null as Output } : each))
}
