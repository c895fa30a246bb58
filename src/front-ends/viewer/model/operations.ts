import { formatOperationOutput, type Operation } from '../../../simulator/checkers/history.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { type Fields, isObject } from '../../../simulator/data/kind.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { firstAbove, type Timeline } from './timeline.ts'

/** A client operation, from invocation to return. */
export interface ShownOperation {
  readonly operation: Operation
  readonly node: number
  readonly from: number
  readonly to: number
  readonly invoked: number
  readonly returned: number
  /** Whether the checker names it in the failure. */
  readonly isCited: boolean
}

/**
 * The clients' operations, in the order of their invocations. `invoked` and `returned` are entries
 * (indices into the run's event log; −1 without a return), and `from` and `to` their times.
 * @param cited The indexes in the history of the operations that the checker names.
 */
export function listOperations(
  timeline: Timeline,
  cited: readonly number[] = [],
): ShownOperation[] {
  const { recording, times, entryNodes, end } = timeline
  const returns = new Map(
    timeline
      .listEntries('return')
      .map((entry) => [(timeline.detail(entry) as { operation: number }).operation, entry]),
  )
  const invocations = timeline.listEntries('invoke')
  const invocationsByNode = groupBy(invocations, (entry) => entryNodes[entry])
  return invocations.flatMap((invoked, index) => {
    const operation = recording.history[index]
    if (!operation) return []
    const node = entryNodes[invoked]!
    const returned = returns.get(index) ?? -1
    const own = invocationsByNode.get(node)!
    const next = own[firstAbove(own, invoked)] ?? -1
    // If it never returned, it ends at the client's next invocation or the end of the run, though it
    // may take effect even later.
    const to = times[returned] ?? times[next] ?? end
    return {
      operation,
      node,
      from: times[invoked]!,
      to,
      invoked,
      returned,
      isCited: cited.includes(index),
    }
  })
}

/** Returns the entries at which the cited operations return, or else begin, in ascending order. */
export function listCitedEntries(operations: readonly ShownOperation[]): number[] {
  return operations
    .flatMap(({ isCited, invoked, returned }) => (isCited ? Math.max(invoked, returned) : []))
    .sort((a, b) => a - b)
}

const outcomeTexts = { failed: 'fails', indeterminate: 'no result' }

/** Formats as `append k1 "c.2" → ok`. */
export function describeOperation(operation: Operation): string {
  const { input, outcome } = operation
  const result =
    outcome === 'ok' ? formatOperationOutput(operation, formatValue) : outcomeTexts[outcome]
  return `${formatValue(input)} → ${result}`
}

function formatValue(value: unknown): string {
  const steps = formatTransaction(value)
  if (steps !== null) return steps
  if (!isObject(value) || Array.isArray(value)) return shortJson(value, 60)
  const { f, type, ...rest } = value as Fields
  const name = f ?? type
  if (typeof name !== 'string') return shortJson(value, 60)
  // Without its name, the server of a suite's request would read as a value.
  const formatPart = ([field, part]: [string, unknown]) =>
    field === 'at' && typeof part === 'string' ? `at ${part}` : shortJson(part, 30)
  return [name, ...Object.entries(rest).map(formatPart)].join(' ')
}

/** Formats as `append x 1, r y [2]`; `null` if the value is not a transaction. */
function formatTransaction(value: unknown): string | null {
  const steps =
    isObject(value) && 'f' in value && value.f === 'txn' && 'value' in value ? value.value : value
  if (!Array.isArray(steps) || steps.length === 0) return null
  const words = steps.map((step: unknown) => {
    if (!Array.isArray(step) || typeof step[0] !== 'string') return null
    const [f, key, argument] = step as readonly unknown[]
    return `${f} ${typeof key === 'string' ? key : shortJson(key, 30)}${argument == null ? '' : ` ${shortJson(argument, 16)}`}`
  })
  return words.includes(null) ? null : words.join(', ')
}
