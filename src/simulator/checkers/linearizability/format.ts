import { cutMiddle, formatValue } from '../../data/format.ts'
import { formatTime } from '../../kernel/time.ts'
import type { History, Operation } from '../history.ts'
import { shortenLongLines } from '../long-text.ts'
import type { ListAnomaly } from './list-anomaly.ts'
import { type Key, type Model, mutatingSteps, mutationAdvice } from './model.ts'

/** Why a history is not linearizable. */
export interface Violation<State, Input, Output> {
  /**
   * The object's key; undefined if the model has no keys, null if the operations span several
   * objects.
   */
  readonly key: Key | null | undefined
  /**
   * The first operation whose return makes the history non-linearizable, regardless of later
   * events.
   */
  readonly stuck: Operation<Input, Output>
  /** The final state of the first of `partials`. */
  readonly lastState: State
  /**
   * Up to eight longest partial linearizations. Each explains all returns before that of `stuck`
   * and ends in a different state, none of which allows `stuck`.
   *
   * Earlier returns may need an effect of `stuck` that its output contradicts: for example, a read
   * saw the value of a compare-and-set that later returns false. Then there is only one partial
   * linearization, which includes `stuck` as an indeterminate operation.
   */
  readonly partials: readonly {
    readonly operations: readonly Operation<Input, Output>[]
    readonly state: State
  }[]
  /**
   * A minimal non-linearizable sub-history. It becomes linearizable if any one completed read is
   * removed or any one completed update is made indeterminate. It includes the indeterminate
   * operations that those linearizations use.
   */
  readonly minimal: History<Input, Output>
  /** False if the budget ran out during minimization. `minimal` is still not linearizable. */
  readonly isMinimal: boolean
  /** @internal Set if `stuck` reads a list, and one item explains the violation. */
  readonly anomaly?: ListAnomaly<Input, Output>
  /** A human-readable description of several lines. */
  readonly explanation: string
}

/** The characters to spend on an operation, if the item that is wrong is named beside it. */
export const shortOperationLength = 80

/** Formats an operation with the model's formatter, or as JSON. */
export function describeOperation<State, Input, Output>(
  { input, output, outcome }: Operation<Input, Output>,
  model: Model<State, Input, Output>,
): string {
  const knownOutput = outcome === 'indeterminate' ? undefined : output
  if (model.describeOperation !== undefined) return model.describeOperation(input, knownOutput)
  return knownOutput === undefined
    ? formatValue(input)
    : `${formatValue(input)} → ${formatValue(knownOutput)}`
}

/** Formats a state with the model's formatter, or as JSON. */
export function describeState<State, Input, Output>(
  state: State,
  model: Model<State, Input, Output>,
): string {
  return model.describeState?.(state) ?? formatValue(state)
}

/** Formats a violation as several lines of text. */
export function describeViolation<State, Input, Output>(
  violation: Omit<Violation<State, Input, Output>, 'explanation'>,
  model: Model<State, Input, Output>,
): string {
  const { key, stuck, partials, minimal, isMinimal, anomaly } = violation
  const describe = (operation: Operation<Input, Output>) =>
    anomaly
      ? cutMiddle(describeOperation(operation, model), shortOperationLength)
      : shortenLongLines(describeOperation(operation, model))
  const object =
    key === undefined || key === null || key === ''
      ? model.name
      : `${model.name} ${shortenLongLines(formatValue(key))}`
  const states = [...new Set(partials.map(({ state }) => describeState(state, model)))].map(
    shortenLongLines,
  )
  const position = `position ${stuck.returned}`
  const returnTime =
    stuck.returnedAt === undefined ? position : `${formatTime(stuck.returnedAt)} (${position})`
  const reasons = anomaly
    ? [`The read ${shortenLongLines(anomaly.text)}:`]
    : [
        `The operations that returned earlier are linearizable, and leave ${states.join(', or ')}.`,
        isMinimal
          ? 'The smallest part of the history that fails:'
          : 'A part of the history that fails (perhaps not the smallest):',
      ]
  return [
    `Not linearizable (${object}): no order of the operations explains ` +
      `"${describe(stuck)}" by ${stuck.process}, which returned at ${returnTime}.`,
    ...reasons,
    ...formatRows(anomaly?.operations ?? minimal, describe),
    ...(mutatingSteps.has(model.step) ? [`This may be wrong, because ${mutationAdvice}`] : []),
  ].join('\n')
}

/** Formats one line per operation: process, description and interval. */
function formatRows<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  describe: (operation: Operation<Input, Output>) => string,
): string[] {
  const descriptions = operations.map(describe)
  const lengths = descriptions.map(({ length }) => length)
  const processWidth = Math.max(0, ...operations.map(({ process }) => process.length))
  const descriptionWidth = Math.min(shortOperationLength + 1, Math.max(0, ...lengths))
  return operations.map(({ process, outcome, invoked, returned }, i) => {
    const end =
      outcome === 'indeterminate'
        ? '…  may or may not have happened'
        : `${returned}${outcome === 'failed' ? '  failed' : ''}`
    return `  ${process.padEnd(processWidth)}  ${descriptions[i]!.padEnd(descriptionWidth)}  ${invoked}–${end}`
  })
}
