import { mapToIndexes } from '../../data/collections.ts'
import type { Operation } from '../history.ts'
import { type Impossible, impossible, type Model } from './model.ts'
import { originalModels } from './model-copies.ts'
import { type Limits, LinearizationSearch } from './search.ts'
import type { Timeline } from './timeline.ts'
import { decideByZones } from './zones.ts'

/** Whether one timeline (the operations on one object, in invocation order) is linearizable. */
export type Decision =
  | {
      readonly verdict: 'linearizable'
      /** Returns a linearization as timeline indices. Indeterminate operations may be omitted. */
      readonly order: () => readonly number[]
    }
  | NotLinearizable
  | { readonly verdict: 'unknown' }

export interface NotLinearizable {
  readonly verdict: 'not-linearizable'
  /** The index of a return that some partial linearization reaches. */
  readonly reached: number
  /** Timeline indices of operations that probably cause the violation. */
  readonly suspects?: readonly number[]
}

/**
 * Tries the linear-time zone algorithm for registers (Gibbons & Korach 1997), then the model's own
 * decision procedure (`settle`), and finally the search, on a model specialized to these operations
 * (`fit`) if there is one.
 */
export function decide<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
  limits: Limits,
): Decision {
  const direct = decideWithoutSearch(timeline, model)
  if (direct !== undefined) return direct
  // The order that a built-in model finds often suits a copy of it too.
  const base = originalModels.get(model) as typeof model | undefined
  const guess = base && decideWithoutSearch(timeline, base)
  if (guess?.verdict === 'linearizable' && isLegalOrder(guess.order(), timeline, model))
    return guess
  return decideBySearch<unknown, Input, Output>(
    timeline,
    model.fit?.(timeline.operations) ?? model,
    limits,
  )
}

function isLegalOrder<State, Input, Output>(
  order: readonly number[],
  { operations }: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
): boolean {
  let state: State | Impossible = model.initial()
  for (const index of order) {
    const { input, output, outcome } = operations[index]!
    state = model.step(state, input, outcome === 'ok' ? output : undefined)
    if (state === impossible) return false
  }
  // Failed operations are in a timeline only if the model has `mayFail`, which the search applies.
  return operations.every(({ outcome }) => outcome !== 'failed')
}

function decideWithoutSearch<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
): Decision | undefined {
  const zones = decideByZones(timeline, model)
  if (zones?.linearizable === true) return { verdict: 'linearizable', order: zones.order }
  if (zones?.linearizable === false)
    return { verdict: 'not-linearizable', reached: 0, suspects: zones.conflict }
  const modelResult = model.settle?.(timeline.operations)
  if (modelResult?.linearizable === true) {
    const { order } = modelResult
    return { verdict: 'linearizable', order: () => toIndices(order(), timeline) }
  }
  return modelResult && { verdict: 'not-linearizable', reached: 0 }
}

function decideBySearch<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
  limits: Limits,
): Decision {
  const search = new LinearizationSearch(timeline, model)
  const outcome = search.run(limits)
  if (outcome === 'unknown') return { verdict: 'unknown' }
  if (outcome === 'stuck') return { verdict: 'not-linearizable', reached: search.furthest }
  return { verdict: 'linearizable', order: () => search.linearization().order }
}

function toIndices<Input, Output>(
  order: readonly Operation<Input, Output>[],
  timeline: Timeline<Input, Output>,
): readonly number[] {
  const indices = mapToIndexes(timeline.operations)
  return order.map((operation) => indices.get(operation)!)
}
