import type { History, Operation } from '../../../../src/simulator/checkers/history.ts'
import { impossible, type Model } from '../../../../src/simulator/checkers/linearizability/model.ts'

/** Lifts a model of a single object to a model of all keys. */
function liftToAllKeys<Input, Output>(
  model: Model<unknown, Input, Output>,
): Model<ReadonlyMap<unknown, unknown>, Input, Output> {
  // A set, and registers that are written together, are one object whatever their keys.
  const getKey = (input: Input) =>
    ['set', 'multi-register'].includes(model.name) ? '' : model.key?.(input)
  const getState = (states: ReadonlyMap<unknown, unknown>, input: Input) =>
    states.has(getKey(input)) ? states.get(getKey(input)) : model.initial()
  return {
    name: model.name,
    initial: () => new Map(),
    step(states, input, output) {
      const after = model.step(getState(states, input), input, output)
      return after === impossible ? impossible : new Map(states).set(getKey(input), after)
    },
    ...(model.mayFail && {
      mayFail: (states, input, output) => model.mayFail!(getState(states, input), input, output),
    }),
  }
}

/**
 * Brute-force linearizability by definition (Herlihy & Wing 1990, §2), for small histories. It
 * tries every order that respects precedence, and uses none of the model's optimization hints.
 */
export function isLinearizableByDefinition<Input, Output>(
  history: History<Input, Output>,
  objectModel: Model<unknown, Input, Output>,
): boolean {
  const model = liftToAllKeys(objectModel)
  type State = ReadonlyMap<unknown, unknown>
  const operations = history.filter(
    ({ outcome }) => outcome !== 'failed' || model.mayFail !== undefined,
  )
  const extend = (state: State, left: readonly Operation<Input, Output>[]): boolean =>
    left.every(({ outcome }) => outcome === 'indeterminate') ||
    left.some((next) => {
      if (left.some((other) => precedes(other, next))) return false
      const after = apply(model, state, next)
      return (
        after !== impossible &&
        extend(
          after,
          left.filter((other) => other !== next),
        )
      )
    })
  return extend(model.initial(), operations)
}

/** Returns the state after an operation. A failed one leaves it unchanged. */
export function apply<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  { input, output, outcome }: Operation<Input, Output>,
): State | typeof impossible {
  if (outcome === 'failed') return model.mayFail!(state, input, output) ? state : impossible
  return model.step(state, input, outcome === 'indeterminate' ? undefined : output)
}

export function precedes(a: Operation, b: Operation): boolean {
  return a.returned !== null && a.returned < b.invoked
}

/**
 * Whether `order` is a linearization of `history`, leaving out at most indeterminate operations.
 */
export function isLinearizationOf<State, Input, Output>(
  order: readonly Operation<Input, Output>[],
  history: History<Input, Output>,
  model: Model<State, Input, Output>,
): boolean {
  const present = new Set(order)
  const complete = history.every(
    (operation) => present.has(operation) || operation.outcome !== 'ok',
  )
  const ordered = order.every(
    (later, i) => !order.slice(0, i).some((earlier) => precedes(later, earlier)),
  )
  let state: State | typeof impossible = model.initial()
  for (const operation of order) if (state !== impossible) state = apply(model, state, operation)
  return complete && ordered && present.size === order.length && state !== impossible
}
