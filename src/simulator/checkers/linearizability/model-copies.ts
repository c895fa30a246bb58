// A user may extend a built-in model by spreading it, as in `{ ...queueModel(), step }`. The copy
// inherits hints that describe the original, and that would decide a history without its `step`.

import { readName } from '../models/operation-names.ts'
import type { Model } from './model.ts'

/** The key under which a built-in model and its copies keep the original members. */
const original = Symbol('original model')

type AnyModel = Model<unknown, never, never>

export function markAsBuiltIn<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, Input, Output> {
  const { step, isObservation } = model
  let refusal: { input: Input; error: unknown } | undefined
  if (isObservation) {
    model.step = (state, input, output) => {
      if (refusal && refusal.input === input) throw refusal.error
      return step(state, input, output)
    }
    // A copy may implement an operation that the original refuses. The refusal stands only if the
    // copy's `step` passes the operation on to the original's.
    model.isObservation = function (input, output) {
      try {
        return isObservation(input, output)
      } catch (error) {
        refusal = { input, error }
        try {
          const copy = Object(this).step ? this : model
          copy.step(copy.initial(), input, output)
        } catch (thrown) {
          if (thrown === error) throw error
        } finally {
          refusal = undefined
        }
        return output !== undefined || readName.test(Object(input).f)
      }
    }
  }
  return Object.assign(model, { [original]: { ...model } })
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
  for (const hint of [...hints, 'settle', 'fit'] as const)
    if (model[hint] === base[hint]) Object.defineProperty(copy, hint, { value: undefined })
  originalModels.set(copy, base)
  return copy
}
