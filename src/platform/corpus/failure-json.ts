import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { toJsonValue } from '../../simulator/data/serialize.ts'
import { withoutUndefined } from '../../simulator/options/defaults.ts'
import { withExactPlans } from '../../simulator/simulation/scenario/plan-json.ts'

/**
 * Formats a failure record as diff-friendly JSON, with one line per field, fault, operation and
 * pinned message (one with a fixed delivery) of its plan, the run's inputs.
 */
export function formatFailureJson(failure: FailureRecord): string {
  return `${formatJson(toJsonValue(failure, withExactPlans), '', 0)}\n`
}

/**
 * The record, its plan and the plan's fields span several lines. Deeper values stay on one line.
 */
const MAX_EXPANDED_DEPTH = 2

function formatJson(value: unknown, indent: string, depth: number): string {
  const text = JSON.stringify(value)
  if (typeof value !== 'object' || value === null || text.length === 2) return text
  const inner = `${indent}  `
  if (Array.isArray(value)) {
    if (typeof value[0] !== 'object') return text
    return `[\n${value.map((item) => inner + JSON.stringify(item)).join(',\n')}\n${indent}]`
  }
  if (depth > MAX_EXPANDED_DEPTH) return text
  const fields = Object.entries(withoutUndefined(value)).map(
    ([key, field]) => `${inner}${JSON.stringify(key)}: ${formatJson(field, inner, depth + 1)}`,
  )
  return `{\n${fields.join(',\n')}\n${indent}}`
}
