import type { Operation } from '../../simulator/checkers/history.ts'
import { isObject } from '../../simulator/data/kind.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { shortJson } from '../../simulator/trace/short-json.ts'
import type { Timeline } from './timeline.ts'

/** A client operation, from invocation to return. */
export interface ShownOperation {
  readonly operation: Operation
  readonly node: number
  readonly from: Micros
  /**
   * Return time. If it never returned, the client's next invocation or the end of the run, though
   * it may take effect even later.
   */
  readonly to: Micros
  /** The entry (index in the run's event log) of its invocation. */
  readonly invoked: number
  /** The entry of its return; −1 without one. */
  readonly returned: number
}

/** The clients' operations, in the order of their invocations. */
export function listOperations(timeline: Timeline): ShownOperation[] {
  const { history } = timeline.recording
  const returns = new Map(
    timeline
      .listEntries('return')
      .map((entry) => [(timeline.detail(entry) as { operation: number }).operation, entry]),
  )
  const invocations = timeline.listEntries('invoke')
  const nextByIndex = findNextInvocations(timeline, invocations)
  return invocations.flatMap((invoked, index) => {
    const operation = history[index]
    if (!operation) return []
    const returned = returns.get(index) ?? -1
    const next = nextByIndex[index]!
    const to =
      returned >= 0 ? timeline.times[returned]! : next < 0 ? timeline.end : timeline.times[next]!
    return {
      operation,
      node: timeline.entryNodes[invoked]!,
      from: timeline.times[invoked]!,
      to,
      invoked,
      returned,
    }
  })
}

/** For each invocation, the same client's next one; −1 for the last. */
function findNextInvocations({ entryNodes }: Timeline, invocations: readonly number[]): number[] {
  const next: number[] = []
  const later = new Map<number, number>()
  for (const invoked of invocations.toReversed()) {
    const node = entryNodes[invoked]!
    next.push(later.get(node) ?? -1)
    later.set(node, invoked)
  }
  return next.reverse()
}

/** Formats as `append k1 "c.2" → ok`. */
export function describeOperation({ input, outcome, output }: Operation): string {
  const result =
    outcome !== 'ok'
      ? outcome
      : output === undefined || output === null
        ? 'ok'
        : formatValue(output)
  return `${formatValue(input)} → ${result}`
}

function formatValue(value: unknown): string {
  const steps = formatTransaction(value)
  if (steps !== null) return steps
  if (!isObject(value) || Array.isArray(value)) return shortJson(value, 60)
  const { f, type, ...rest } = value as Readonly<Record<string, unknown>>
  const name = f ?? type
  if (typeof name !== 'string') return shortJson(value, 60)
  return [name, ...Object.values(rest).map((part) => shortJson(part, 30))].join(' ')
}

/** Formats as `append x 1, r y [2]`; `null` if the value is not a transaction. */
function formatTransaction(value: unknown): string | null {
  const steps = isTransaction(value) ? value.value : value
  if (!Array.isArray(steps) || steps.length === 0) return null
  const words = steps.map((step: unknown) => {
    if (!Array.isArray(step) || typeof step[0] !== 'string') return null
    const [f, key, argument] = step as readonly unknown[]
    return `${f} ${String(key)}${argument === null || argument === undefined ? '' : ` ${shortJson(argument, 16)}`}`
  })
  return words.includes(null) ? null : words.join(', ')
}

function isTransaction(value: unknown): value is { readonly value: unknown } {
  return isObject(value) && 'f' in value && value.f === 'txn' && 'value' in value
}
