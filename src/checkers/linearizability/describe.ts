import { formatValue } from '../../data/format.ts'
import type { History, Operation } from '../history.ts'
import type { Key, Model } from './model.ts'

/** Why a history is not linearizable. */
export interface Violation<State, Input, Output> {
  /** The key of the object; undefined if the model has none, null if several objects are tied together. */
  readonly key: Key | null | undefined
  /**
   * The operation whose return made the history fail: what was observed until then can be linearized without that
   * return, and not with it, whatever came afterwards.
   */
  readonly stuck: Operation<Input, Output>
  /** The state to which the first of `partials` leads: the last one in which all was well. */
  readonly lastState: State
  /**
   * The longest partial linearizations: each explains all returns before that of `stuck`, and leads to another
   * state, none of which allows `stuck`. At most eight. Where the earlier returns can only be explained by an effect
   * of `stuck` that its output then contradicts, there is one, with `stuck` in it as an indeterminate operation.
   */
  readonly partials: readonly {
    readonly operations: readonly Operation<Input, Output>[]
    readonly state: State
  }[]
  /**
   * The smallest part of the history that fails by itself: it is linearizable as soon as any one of its operations
   * that returned is forgotten (a read left out, an update indeterminate: see `forget`). Indeterminate ones are the
   * operations that such a linearization makes use of.
   */
  readonly minimal: History<Input, Output>
  /** False if the budget ended before `minimal` was known to be the smallest; it fails all the same. */
  readonly isMinimal: boolean
  /** All this in words, over several lines. */
  readonly explanation: string
}

/** An operation in the model's words, or as JSON. */
export function describeOperation<State, Input, Output>(
  { input, output, outcome }: Operation<Input, Output>,
  model: Model<State, Input, Output>,
): string {
  const known = outcome === 'indeterminate' ? undefined : output
  if (model.describeOperation !== undefined) return model.describeOperation(input, known)
  return known === undefined ? formatValue(input) : `${formatValue(input)} → ${formatValue(known)}`
}

/** A state in the model's words, or as JSON. */
export function describeState<State, Input, Output>(
  state: State,
  model: Model<State, Input, Output>,
): string {
  return model.describeState?.(state) ?? formatValue(state)
}

/** A violation in words, over several lines. */
export function describeViolation<State, Input, Output>(
  violation: Omit<Violation<State, Input, Output>, 'explanation'>,
  model: Model<State, Input, Output>,
): string {
  const { key, stuck, partials, minimal, isMinimal } = violation
  const object =
    key === undefined || key === null || key === '' ? model.name : `${model.name} ${formatValue(key)}`
  const states = [...new Set(partials.map(({ state }) => describeState(state, model)))]
  return [
    `Not linearizable (${object}): no order of the operations explains ` +
      `"${describeOperation(stuck, model)}" by ${stuck.process}, which returned at ${stuck.returned}.`,
    `All that returned before can be explained, and leaves ${states.join(', or ')}.`,
    isMinimal
      ? 'The smallest part of the history that fails:'
      : 'A part of the history that fails (perhaps not the smallest):',
    ...rows(minimal, model),
  ].join('\n')
}

/** One line for each operation: who, what, from when to when. */
function rows<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
): string[] {
  const words = operations.map((operation) => describeOperation(operation, model))
  const processWidth = Math.max(0, ...operations.map(({ process }) => process.length))
  const wordWidth = Math.max(0, ...words.map((word) => word.length))
  return operations.map(({ process, outcome, invoked, returned }, i) => {
    const end =
      outcome === 'indeterminate'
        ? '…  may have happened, or not'
        : `${returned}${outcome === 'failed' ? '  failed' : ''}`
    return `  ${process.padEnd(processWidth)}  ${words[i]!.padEnd(wordWidth)}  ${invoked}–${end}`
  })
}
