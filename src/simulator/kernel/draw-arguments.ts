// Checks the arguments of `Random`, for the simulator and the model checker. Errors are thrown from
// a separate function, so that V8 can inline each check.

import { UsageError } from './errors.ts'

/** Returns the number of results of `int(min, max)`. */
export function countIntegers(min: number, max: number): number {
  const count = max - min + 1
  const areIntegers = Number.isSafeInteger(min) && Number.isSafeInteger(max)
  if (!areIntegers || count < 1 || count > Number.MAX_SAFE_INTEGER)
    refuse('int(min, max) with whole numbers and min ≤ max', min, max)
  return count
}

/** Returns the denominator of `chance(parts, outOf)`. */
export function resolveOutOf(parts: number, outOf: number | undefined): number {
  if (typeof parts !== 'number' || Number.isNaN(parts) || !(outOf === undefined || isCount(outOf)))
    refuse('chance(parts, outOf) with numbers, such as chance(1, 10)', parts, outOf)
  if (outOf === undefined && parts > 0 && parts < 1) refuseFraction(parts)
  return outOf ?? 1_000_000
}

export function checkPick(items: readonly unknown[]): void {
  if (!(items?.length > 0)) refuse('pick(items) with an array of at least one item', items)
}

export function checkSample(items: readonly unknown[], count: number): void {
  if (!isCount(count)) refuse('sample(items, count) with a count of 0 or more', items, count)
}

function isCount(value: unknown): boolean {
  return typeof value === 'number' && value >= 0
}

function refuseFraction(parts: number): never {
  throw new UsageError(
    `Expected random.chance(parts) in parts per million, got ${parts}, which would almost never be true. Write chance(${parts}, 1), or for one in ten, chance(1, 10) or chance(percent(10)).`,
  )
}

function refuse(expected: string, ...given: unknown[]): never {
  throw new UsageError(`Expected random.${expected}, got (${given.map(describe).join(', ')}).`)
}

function describe(value: unknown): string {
  if (typeof value === 'string') return `'${value}'`
  if (Array.isArray(value)) return value.length === 0 ? '[]' : '[…]'
  return Object(value) === value ? (Object(value).constructor?.name ?? 'Object') : String(value)
}
