// A user may extend a built-in model by spreading it, as in `{ ...queueModel(), step }`. The copy
// inherits hints that describe the original, and that would decide a history without its `step`.

import { OperationNameError, readName } from '../models/operation-names.ts'
import { impossible, type Model } from './model.ts'

/** The key under which a built-in model and its copies keep the original members. */
const original = Symbol('original model')

type AnyModel = Model<unknown, never, never>

/** What the `step` of any built-in model received last. */
let latestInput: unknown

export function markAsBuiltIn<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, Input, Output> {
  const { step, isObservation } = model
  if (isObservation) {
    const recordingStep: typeof step = (state, input, output) => {
      latestInput = input
      return step(state, input, output)
    }
    model.step = recordingStep
    // A copy's own `step` may implement an operation that the original refuses.
    model.isObservation = function (input, output) {
      try {
        return isObservation(input, output)
      } catch (error) {
        if (
          (this?.step ?? recordingStep) === recordingStep ||
          !isImplemented(this, input, output, error)
        )
          throw error
        return output !== undefined || readName.test(Object(input).f)
      }
    }
  }
  return Object.assign(model, { [original]: { ...model } })
}

/**
 * Whether a copy appears to implement an operation: its `step` does not pass it on to a built-in
 * one, and changes the state, has the name in a string, or does pass on an unknown operation.
 */
function isImplemented<State, Input, Output>(
  copy: Model<State, Input, Output>,
  input: Input,
  output: Output | undefined,
  error: unknown,
): boolean {
  let changesState = false
  const isPassedOn = (f: string) => {
    latestInput = undefined
    try {
      const state = copy.initial()
      changesState = ![state, impossible].includes(copy.step(state, { ...input, f }, output))
    } catch {
      // The operation need not be possible in the initial state.
    }
    return Object(latestInput).f === f
  }
  const { f } = Object(input)
  // A built-in name is refused only for its fields, so naming it shows nothing.
  const isNamed =
    error instanceof OperationNameError && String(copy.step).split(/['"`]/).includes(f)
  // An update that is passed on is ignored, whereas a read may still be adjusted.
  return isPassedOn(f)
    ? isNamed && output !== undefined
    : changesState || isNamed || isPassedOn('unknown')
}

export function hasBuiltInStep(model: { step: unknown; [original]?: AnyModel }): boolean {
  return model[original]?.step === model.step
}

/** The original of each result of `dropStaleHints` that differs from it. */
export const originalModels = new WeakMap<object, AnyModel>()

/** Hides the inherited hints that the changes to a built-in model may have made wrong. */
export function dropStaleHints<State, Input, Output>(
  model: Model<State, Input, Output>,
): typeof model {
  const base = (model as { [original]?: AnyModel })[original]
  if (base === undefined) return model
  const isStepChanged = model.step !== base.step || model.mayFail !== base.mayFail
  if (!isStepChanged && model.initial === base.initial) return model
  const copy = Object.create(model)
  const hints = isStepChanged ? (['access', 'isRead', 'overwrites'] as const) : []
  for (const hint of [...hints, 'settle', 'fit', 'confirmViolation'] as const)
    if (model[hint] === base[hint]) Object.defineProperty(copy, hint, { value: undefined })
  originalModels.set(copy, base)
  return copy
}
