import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import { findUnsupported } from '../../data/validate.ts'
import { emitDiagnostic } from '../../kernel/diagnostics.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type Impossible, impossible, type Model } from './model.ts'
import { hasBuiltInStep } from './model-copies.ts'

const advice =
  'Return the next state, or impossible for a wrong output; use null for an empty state.'

/**
 * Calls a model's `step`. One that returns nothing or `false` for a wrong output would accept every
 * history, because that would be its next state.
 * @throws UsageError if it returns a verdict in place of a state, or nothing for an output although
 *   its initial state is a value.
 */
export function applyStep<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  input: Input,
  output: Output | undefined,
): State | Impossible {
  const next = model.step(state, input, output)
  if (next === state || next === impossible) return next
  if (next !== undefined) {
    if (
      mayBeVerdict(next) &&
      !hasBuiltInStep(model) &&
      isVerdict(model, state, input, output, next)
    )
      throw new UsageError(
        `Expected the step of the model '${model.name}' to return a state, got ${formatValue(next)} for ${formatValue(input)} with the output ${formatValue(output)} in the state ${formatValue(state)}. Return impossible for a wrong output. If this is a state, keep it in a record, as in { value }.`,
        { code: 'invalid-value' },
      )
    return next
  }
  if (hasBuiltInStep(model)) return next
  const hasOutput = output !== undefined
  const startsWithValue = model.initial() !== undefined
  if (hasOutput && startsWithValue)
    throw new UsageError(
      `Expected the step of the model '${model.name}' to return a result, got nothing for ${formatValue(input)} with the output ${formatValue(output)} in the state ${formatValue(state)}. ${advice}`,
      { code: 'invalid-value' },
    )
  // The operation may be a deletion.
  if (hasOutput || startsWithValue)
    emitDiagnostic({
      code: 'checker-assumption',
      case: 'unsound-check',
      subject: `${model.name}/undefined-state`,
      message: `the step of the model '${model.name}' returned nothing, which was taken for its next state. ${advice}`,
    })
  return next
}

/** The forms in which the models of other checkers accept or reject an output. */
function classifyVerdict(value: unknown): 'boolean' | 'symbol' | 'error' | 'pair' | null {
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value === 'symbol') return 'symbol'
  if (value instanceof Error) return 'error'
  // Porcupine's `[ok, state]`.
  return Array.isArray(value) && value.length === 2 && typeof value[0] === 'boolean' ? 'pair' : null
}

function mayBeVerdict(value: unknown): boolean {
  return value === null || classifyVerdict(value) !== null
}

/** An output that no operation has. */
const foreignOutput = Symbol('foreign output')

/** Whether a result of `step` that may be a verdict cannot be meant as a state. */
function isVerdict<State, Input, Output>(
  model: Model<State, Input, Output>,
  state: State,
  input: Input,
  output: Output | undefined,
  next: State,
): boolean {
  const form = classifyVerdict(next)
  // A list of booleans is no pair, but a state that `append` builds.
  const hasForm = (other: State) =>
    classifyVerdict(other) === form || (form === 'pair' && Array.isArray(other))
  const isInOperation = () =>
    findUnsupported([input, output], (part) => (equal(part, next) ? '' : null)) !== null
  if (form !== null && !hasForm(state) && !hasForm(model.initial()) && !isInOperation()) return true
  if (output === undefined || (next !== false && next !== null)) return false
  // These can be states. They are a rejection if the operation has no effect without an output, and
  // gives the same result for one that must be wrong.
  try {
    return (
      model.step(state, input, undefined) === state &&
      model.step(state, input, foreignOutput as Output) === next
    )
  } catch {
    // A model need not accept that output.
    return false
  }
}
