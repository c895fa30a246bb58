import { UsageError } from '../../kernel/errors.ts'
import type { Parameters } from '../../simulation/scenario.ts'

/** A parameter, and the values that it is to take in turn. */
export interface Varied {
  readonly name: string
  readonly values: readonly Parameters[string][]
}

/** More values than so many are a slip. */
const mostValues = 10_000

/**
 * `servers=1..20`, `load=0.1..0.9:0.2` (in steps of 0.2) or `policy=random,two`.
 * @throws UsageError for anything else, and for no value at all.
 */
export function parseVaried(text: string): Varied {
  const [, name, list] = /^([^=\s]+)=(.*)$/.exec(text) ?? []
  const fail = (): never => {
    throw new UsageError(
      `Expected --vary with a parameter and values for it, such as servers=1..20, load=0.1..0.9:0.2 or policy=random,two, got '${text}'.`,
    )
  }
  if (name === undefined || list === undefined) return fail()
  const range = /^(-?[\d.]+)\.\.(-?[\d.]+)(?::([\d.]+))?$/.exec(list)
  const values = range ? between(range.slice(1).map(asNumber)) : list.split(',').map(readValue)
  if (values === null || values.length > mostValues || values.some((value) => value === '')) return fail()
  return { name, values: [...new Set(values)] }
}

/** `null` where there is nothing between the two. */
function between([from, to, step = 1]: readonly (number | undefined)[]): number[] | null {
  const count = Math.floor((to! - from!) / step + 1e-9) + 1
  if (!(count >= 1 && count <= mostValues)) return null
  // 0.1 + 2 · 0.1 is a little more than 0.3 in binary.
  return Array.from({ length: count }, (_, index) => Number((from! + index * step).toPrecision(12)))
}

function asNumber(text: string | undefined): number | undefined {
  return text === undefined ? undefined : Number(text)
}

function readValue(text: string): Parameters[string] {
  if (text === 'true' || text === 'false') return text === 'true'
  return text !== '' && Number.isFinite(Number(text)) ? Number(text) : text
}

/** All combinations; the values of the first change last. */
export function combinations(varied: readonly Varied[]): Parameters[] {
  return varied.reduce<Parameters[]>(
    (found, { name, values }) =>
      found.flatMap((parameters) => values.map((value) => ({ ...parameters, [name]: value }))),
    [{}],
  )
}
