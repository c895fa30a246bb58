// A user may extend a built-in model by spreading it, as in `{ ...queueModel(), step }`. The copy
// inherits hints that describe the original, and that would decide a history without its `step`.

import type { Model } from './model.ts'

/** The key under which a built-in model and its copies keep the original members. */
const original = Symbol('original model')

type AnyModel = Model<unknown, never, never>

export function markAsBuiltIn<State, Input, Output>(
  model: Model<State, Input, Output>,
): Model<State, Input, Output> {
  return Object.assign(model, { [original]: { ...model } })
}

/** Removes the inherited hints that the changes to a built-in model may have made wrong. */
export function dropStaleHints<Given extends object>(model: Given): Given {
  const { [original]: base, ...copy } = model as AnyModel & { [original]?: AnyModel }
  if (base === undefined) return model
  const isStepChanged = copy.step !== base.step || copy.mayFail !== base.mayFail
  if (!isStepChanged && copy.initial === base.initial) return model
  const hints = isStepChanged ? (['access', 'isRead', 'overwrites'] as const) : []
  for (const hint of [...hints, 'settle', 'fit'] as const)
    if (copy[hint] === base[hint]) delete copy[hint]
  return copy as Given
}
