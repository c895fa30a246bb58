// Builds the error messages for invalid options. `where` is a phrase that names the option.

import { escapeControlCharacters } from '../data/format.ts'
import { builtInName } from '../data/kind.ts'
import { UsageError } from '../kernel/errors.ts'
import { didYouMean } from '../kernel/nearest.ts'

const valueLengthMax = 200
const valueDepthMax = 4

/** Formats a value as source code, shortened. Unlike JSON, it shows NaN, bigints and functions. */
export function formatValue(value: unknown): string {
  const text = format(value, 0)
  return text.length > valueLengthMax ? `${text.slice(0, valueLengthMax)}…` : text
}

function format(value: unknown, depth: number): string {
  if (typeof value === 'string') return `'${value}'`
  if (typeof value === 'bigint') return `${value}n`
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (depth === valueDepthMax) return '…'
  if (Array.isArray(value)) return `[${value.map((item) => format(item, depth + 1)).join(', ')}]`
  const type = builtInName(value)
  if (type !== 'Object') return `an instance of ${type}`
  const fields = Object.entries(value).map(
    ([key, item]) => `${escapeControlCharacters(key)}: ${format(item, depth + 1)}`,
  )
  return fields.length === 0 ? '{}' : `{ ${fields.join(', ')} }`
}

/**
 * The location of a key or an index within the value at `where`, in the style of `where`:
 *
 * | `where` | with the key `retry` | then with the index 0 |
 * |---|---|---|
 * | `balancer()` | `balancer({ retry })` | `balancer({ retry[0] })` |
 * | `the node 'a'` | `retry of the node 'a'` | `retry[0] of the node 'a'` |
 * | `plan` | `plan.retry` | `plan.retry[0]` |
 */
export function locate(where: string, key: string | number): string {
  const segment = typeof key === 'number' ? `[${key}]` : `.${key}`
  if (where.startsWith('the '))
    return `${typeof key === 'number' ? `item ${key}` : key} of ${where}`
  const ownerIndex = where.indexOf(' of ')
  if (ownerIndex >= 0) return `${where.slice(0, ownerIndex)}${segment}${where.slice(ownerIndex)}`
  if (where.endsWith('()')) return `${where.slice(0, -1)}{ ${key} })`
  if (where.endsWith(' })')) return `${where.slice(0, -' })'.length)}${segment} })`
  return `${where}${segment}`
}

/**
 * The error for a wrong or missing value: "Expected `where` to be `expected`, got `given`."
 * @param candidates valid strings, of which the nearest is suggested
 */
export function invalidValue(
  where: string,
  expected: string,
  given: unknown,
  candidates: readonly string[] = [],
): UsageError {
  if (given === undefined)
    return new UsageError(`Expected ${where} to be ${expected}, got nothing.`, {
      code: 'missing-option',
    })
  const suggestion = typeof given === 'string' ? didYouMean(given, candidates) : ''
  return invalid(`Expected ${where} to be ${expected}, got ${formatValue(given)}.${suggestion}`)
}

/** The error for a rule that needs its own wording, such as a conflict between two options. */
export function invalid(message: string): UsageError {
  return new UsageError(message, { code: 'invalid-value' })
}

/** The error for an unknown key. `synonym` replaces the suggestion of the nearest valid key. */
export function unknownOption(
  where: string,
  key: string,
  keys: readonly string[],
  synonym?: string,
): UsageError {
  const suggestion = synonym === undefined ? didYouMean(key, keys) : ` Did you mean '${synonym}'?`
  const valid = keys.length === 0 ? 'It takes no options.' : `Valid options: ${keys.join(', ')}.`
  return new UsageError(`Unknown option '${key}' in ${where}.${suggestion} ${valid}`, {
    code: 'unknown-option',
  })
}
