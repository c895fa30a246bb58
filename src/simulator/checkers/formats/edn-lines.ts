import { withoutUndefined } from '../../options/defaults.ts'
import type { History } from '../history.ts'
import { isPair } from './conventions.ts'
import { toJepsenEvents } from './jepsen-events.ts'

/**
 * Serializes a history as EDN, one event per line as in Jepsen's `history.edn`. The `:client` field
 * keeps the process name.
 * @throws UsageError unless every input is `{ f, key?, value? }` (`f` names the function, such as
 * `read`) and all values are JSON.
 */
export function* ednLinesOf(history: History): Generator<string> {
  for (const { type, f, ...rest } of toJepsenEvents(history)) {
    const fields = Object.entries(withoutUndefined(rest)).map(
      ([name, value]) =>
        `${formatKeyword(name)} ${name === 'value' ? formatArgument(f, value) : formatEdn(value)}`,
    )
    yield `{:type :${type}, :f ${formatKeyword(f)}, ${fields.join(', ')}}`
  }
}

/** Jepsen's checkers look for keywords in micro-operations, `[[:r "x" nil]]`, and in transfers. */
function formatArgument(f: string, value: unknown): string {
  if (f === 'transfer') return formatEdn(value, formatKeyword)
  if (!['txn', 'send', 'poll'].includes(f) || !Array.isArray(value)) return formatEdn(value)
  if (isPair(value)) return `[${formatEdn(value[0])} ${formatArgument(f, value[1])}]`
  const microOperations = value.map((microOperation: unknown) => {
    if (!Array.isArray(microOperation) || typeof microOperation[0] !== 'string')
      return formatEdn(microOperation)
    return `[${[formatKeyword(microOperation[0]), ...microOperation.slice(1).map((part) => formatEdn(part))].join(' ')}]`
  })
  return `[${microOperations.join(' ')}]`
}

/** Formats a name as a keyword, or as a string if it is not a valid keyword. */
function formatKeyword(name: string): string {
  return /^[A-Za-z][\w-]*(?:\/[A-Za-z][\w-]*)?$/.test(name) ? `:${name}` : JSON.stringify(name)
}

/** Formats a JSON value as EDN (github.com/edn-format/edn). */
function formatEdn(value: unknown, formatKey: (key: string) => string = JSON.stringify): string {
  if (Array.isArray(value)) return `[${value.map((item) => formatEdn(item, formatKey)).join(' ')}]`
  // An integer beyond 2^53 has been rounded, so write it as a float.
  if (Number.isInteger(value) && !Number.isSafeInteger(value))
    return JSON.stringify(value).replace(/^-?\d+$/, '$&.0')
  if (typeof value !== 'object' || value === null)
    return value == null ? 'nil' : JSON.stringify(value)
  const entries = Object.entries(withoutUndefined(value))
  return `{${entries.map(([key, part]) => `${formatKey(key)} ${formatEdn(part)}`).join(', ')}}`
}
