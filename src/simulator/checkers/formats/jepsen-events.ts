import { getOrCreate } from '../../data/collections.ts'
import { formatValue } from '../../data/format.ts'
import { classify, isObject } from '../../data/kind.ts'
import { findUnsupported } from '../../data/validate.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History, Operation } from '../history.ts'
import {
  independentField,
  isLockFunction,
  needsArgument,
  outputField,
  standardFields,
} from './conventions.ts'

/**
 * One event of a history in Jepsen's format. Extra fields of the operation's input are included.
 */
interface JepsenEvent {
  readonly process: number
  /** The client's name; a lightcone extension. */
  readonly client: string
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  /** The function name, such as `read`. */
  readonly f: string
  /** The argument or the result; `[key, value]` if the history has keys. */
  readonly value: unknown
  /** Nanoseconds. */
  readonly time?: number
}

interface Input {
  readonly f: string
  readonly key?: unknown
  readonly value?: unknown
  readonly [field: string]: unknown
}

/** Functions that return `false` if they had no effect, which Jepsen records as `fail`. */
const refusableFunctions: readonly string[] = ['cas', 'acquire', 'transfer']

/**
 * Converts a history to Jepsen events, in order. Processes are numbered, and a client gets a new
 * number after an indeterminate operation, whose `info` event comes at the end.
 * @throws UsageError before the first event if Jepsen's format cannot express the history.
 */
export function* toJepsenEvents(history: History): Generator<JepsenEvent> {
  history.forEach(requireExportable)
  const operations = history as History<Input>
  const hasKeys = operations.some(({ input }) => input.key !== undefined)
  const needsIndependentKeysMarker =
    hasKeys && !operations.some(({ input }) => input.f === 'read' && input.value == null)
  const events = operations.flatMap((operation) => [
    { position: operation.invoked, operation, isCompletion: false },
    ...(operation.returned === null
      ? []
      : [{ position: operation.returned!, operation, isCompletion: true }]),
  ])
  events.sort((a, b) => a.position - b.position)

  const unresolved: JepsenEvent[] = []
  const processNumbers = new Map<string, number>()
  let processCount = 0
  for (const { operation, isCompletion } of events) {
    const { process: client, input } = operation
    const { argument, extraFields } = splitInput(input)
    const { type, value, ...output } = isCompletion
      ? describeCompletion(operation, argument)
      : ({ type: 'invoke', value: argument } as const)
    // The models treat a missing key as the key ''.
    const untimedEvent = {
      process: getOrCreate(processNumbers, client, () => processCount++),
      client,
      type,
      f: input.f,
      value: hasKeys ? [input.key ?? '', value] : value,
      ...extraFields,
      ...output,
      ...(needsIndependentKeysMarker && !isCompletion && { [independentField]: true }),
    }
    const time = isCompletion ? operation.returnedAt : operation.invokedAt
    // Converts µs to ns.
    yield time === undefined ? untimedEvent : { ...untimedEvent, time: time * 1000 }
    if (operation.returned !== null) continue
    processNumbers.delete(client)
    unresolved.push({ ...untimedEvent, type: 'info' })
  }
  yield* unresolved
}

function splitInput({ f, key: _key, value, ...extraFields }: Input): {
  argument: unknown
  extraFields: object
} {
  // In Jepsen's bank test, the value of a transfer is {:from, :to, :amount}.
  if (f === 'transfer' && value === undefined) return { argument: extraFields, extraFields: {} }
  return { argument: value ?? null, extraFields }
}

/**
 * Knossos, Jepsen's linearizability checker, replaces an invocation's value by its completion's, so
 * an update must repeat its argument.
 */
function describeCompletion(
  { input: { f }, outcome, output }: Operation<Input>,
  argument: unknown,
): Pick<JepsenEvent, 'type' | 'value'> {
  if (outcome !== 'ok') return { type: 'fail', value: argument }
  if (!needsArgument(f) && !isLockFunction(f))
    return {
      type: 'ok',
      value: output === undefined || f === 'txn' ? (output ?? argument) : output,
    }
  const type = output === false && refusableFunctions.includes(f) ? 'fail' : 'ok'
  const result = f === 'contains' ? (output ?? false) : output
  return { type, value: argument, ...(result != null && { [outputField]: result }) }
}

function requireExportable({ input, output, process }: Operation, index: number): void {
  const fail = (reason: string): never => {
    throw new UsageError(
      `The history cannot be exported for Jepsen: operation ${index} (process ${process}) ${reason}`,
    )
  }
  const { f, key, value: _value, ...extraFields } = (isObject(input) ? input : {}) as Partial<Input>
  if (typeof f !== 'string')
    fail(
      `is ${formatValue(input)}. Expected { f, key, value }, such as { f: 'write', key: 'x', value: 1 }.`,
    )
  if (key !== undefined && typeof key !== 'string' && typeof key !== 'number')
    fail(`has the key ${formatValue(key)}. Expected a string or a number.`)
  const reserved = Object.keys(extraFields).find((field) => standardFields.includes(field))
  if (reserved !== undefined)
    fail(`has the field '${reserved}', which Jepsen uses itself. Move it into the value.`)
  if (findUnsupported([input, output], describeNonJson) !== null)
    fail(`has a value that JSON cannot express: ${formatValue(input)} → ${formatValue(output)}.`)
}

function describeNonJson(part: unknown): string | null {
  const isJson = isObject(part)
    ? ['record', 'array'].includes(classify(part))
    : part == null || Number.isFinite(part) || typeof part === 'string' || typeof part === 'boolean'
  return isJson ? null : 'not JSON'
}
