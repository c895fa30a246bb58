import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Parameters } from '../../../simulator/simulation/scenario/scenario.ts'

/** A parameter and the values to sweep it over. */
export interface SweepParameter {
  readonly name: string
  readonly values: readonly Parameters[string][]
}

/** More values than this are assumed to be a typo. */
const MAX_VALUES = 10_000

/**
 * Parses `servers=1..20`, `load=0.1..0.9:0.2` (step 0.2) or `policy=random,two`.
 * @throws UsageError if the text is malformed or yields no values.
 */
export function parseSweepParameter(text: string): SweepParameter {
  const [, name, list] = /^([^=\s]+)=(.*)$/.exec(text) ?? []
  const fail = (): never => {
    throw new UsageError(
      `Expected --vary with a parameter and values for it, such as servers=1..20, load=0.1..0.9:0.2 or policy=random,two, got '${text}'.`,
    )
  }
  if (name === undefined || list === undefined) return fail()
  const range = /^(-?[\d.]+)\.\.(-?[\d.]+)(?::([\d.]+))?$/.exec(list)
  const values = range
    ? expandRange(Number(range[1]), Number(range[2]), Number(range[3] ?? 1))
    : list.split(',').map(parseValue)
  if (values === null || values.length > MAX_VALUES || values.some((value) => value === ''))
    return fail()
  return { name, values: [...new Set(values)] }
}

/** Returns `null` if the range is empty or too large. */
function expandRange(from: number, to: number, step: number): number[] | null {
  const count = Math.floor((to - from) / step + 1e-9) + 1
  if (!(count >= 1 && count <= MAX_VALUES)) return null
  // Round off floating-point error: 0.1 + 2 · 0.1 is slightly more than 0.3.
  return Array.from({ length: count }, (_, index) => Number((from + index * step).toPrecision(12)))
}

function parseValue(text: string): Parameters[string] {
  if (text === 'true' || text === 'false') return text === 'true'
  return text !== '' && Number.isFinite(Number(text)) ? Number(text) : text
}

/** Returns all combinations of values. The first parameter varies slowest. */
export function cartesianProduct(sweepParameters: readonly SweepParameter[]): Parameters[] {
  return sweepParameters.reduce<Parameters[]>(
    (combinations, { name, values }) =>
      combinations.flatMap((parameters) =>
        values.map((value) => ({ ...parameters, [name]: value })),
      ),
    [{}],
  )
}
