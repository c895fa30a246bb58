// Compares two recorded runs, and describes where they first diverge.

import { countBy, increment } from '../simulator/data/collections.ts'
import { equal } from '../simulator/data/equal.ts'
import { escapeControlCharacters } from '../simulator/data/format.ts'
import { classify, isObject } from '../simulator/data/kind.ts'
import { formatTime } from '../simulator/kernel/time.ts'
import type { Plan } from '../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../simulator/simulation/scenario/scenario.ts'
import type { Trace } from '../simulator/simulation/simulation.ts'
import type { EventKind, Journal, TraceEvent } from '../simulator/trace/journal.ts'
import { shortJson } from '../simulator/trace/short-json.ts'
import { describeEvent, formatTranscript } from '../simulator/trace/transcript.ts'
import { formatScript } from './plans/script.ts'

/** The first divergence between two recorded runs. */
export interface Difference {
  /** Index of the first event that differs. All earlier events are identical. */
  readonly index: number
  /** The event in each run; `null` if that run has already ended. */
  readonly a: TraceEvent | null
  readonly b: TraceEvent | null
  /** The most significant aspect that differs; `end` if one run has no event at this index. */
  readonly differs: 'end' | 'kind' | 'node' | 'peer' | 'detail' | 'time' | 'cause'
  /**
   * Path of the first differing field in the event's detail, such as `entries[0].term`; empty for
   * the whole detail.
   */
  readonly path?: string
  /** A human-readable description of the difference. */
  readonly message: string
}

/**
 * Finds the first event at which two recorded runs diverge; `null` if the runs are identical.
 * @param names Phrases that refer to the two runs in `message`.
 */
export function differenceOf(
  a: Pick<Trace, 'events'>,
  b: Pick<Trace, 'events'>,
  names: readonly [a: string, b: string] = ['in A', 'in B'],
): Difference | null {
  const length = Math.max(a.events.length, b.events.length)
  for (let index = 0; index < length; index++) {
    const left = a.events.at(index) ?? null
    const right = b.events.at(index) ?? null
    if (left === null || right === null) {
      const [ended, continuing] = left === null ? names : [names[1], names[0]]
      const message = `${formatSharedPrefix(index)}, ${ended} the run ends, and ${continuing} the next event is ${formatEvent((left ?? right)!)}.`
      return { index, a: left, b: right, differs: 'end', message }
    }
    const difference = compare(left, right, names)
    if (difference !== null) return difference
  }
  return null
}

/** Transcript excerpts around the point where two runs diverge. */
export interface Divergence {
  /** The last transcript lines that both runs share. */
  readonly before: readonly string[]
  readonly a: readonly string[]
  readonly b: readonly string[]
  /** 1-based line number of the first line of `before`. */
  readonly from: number
  /** 1-based line number of the first line of `a` and `b`. */
  readonly divergesAt: number
}

/** Returns up to `lines` transcript lines before and after the divergence of two runs. */
export function excerptDivergence(
  a: Pick<Trace, 'events'>,
  b: Pick<Trace, 'events'>,
  { index }: Pick<Difference, 'index'>,
  lines = 5,
): Divergence {
  const from = Math.max(0, index - lines)
  return {
    before: formatLines(a.events, from, index),
    a: formatLines(a.events, index, index + lines),
    b: formatLines(b.events, index, index + lines),
    from: from + 1,
    divergesAt: index + 1,
  }
}

/** Formats the events from index `from` up to, but excluding, `to`. */
function formatLines(events: Journal, from: number, to: number): string[] {
  const slice: TraceEvent[] = []
  for (let index = from; index < Math.min(to, events.length); index++) slice.push(events.at(index)!)
  return [...formatTranscript(slice)]
}

/**
 * Formats the inputs (plans) of two runs as scripts, with one fault, operation or fixed delay per
 * line, and returns the lines unique to each.
 */
export function scriptDifference(
  scenario: Scenario,
  a: Plan,
  b: Plan,
): { readonly onlyA: readonly string[]; readonly onlyB: readonly string[] } {
  const left = formatScript(scenario, a)
  const right = formatScript(scenario, b)
  return { onlyA: subtractLines(right, left), onlyB: subtractLines(left, right) }
}

/** Multiset difference `lines − others`, ignoring entry numbers such as `fault#2:`. */
function subtractLines(others: readonly string[], lines: readonly string[]): string[] {
  const counts = countBy(others, stripNumber)
  return lines.filter((line) => increment(counts, stripNumber(line), -1) < 0)
}

function stripNumber(line: string): string {
  return line.replace(/^[a-z]+#\d+: /, '')
}

function compare(
  a: TraceEvent,
  b: TraceEvent,
  [inA, inB]: readonly [string, string],
): Difference | null {
  const common = { index: a.index, a, b }
  const both = `${inA} the next event is ${formatEvent(a)}, ${inB} ${formatEvent(b)}`
  const prefix = formatSharedPrefix(a.index)
  for (const differs of ['kind', 'node', 'peer'] as const)
    if (a[differs] !== b[differs])
      return {
        ...common,
        differs,
        message: `${prefix}, a different ${fieldLabels[differs]}: ${both}.`,
      }
  const path = findDifferingPath(a.detail, b.detail)
  if (path !== null) {
    const label = detailLabels[a.kind] ?? 'detail'
    const left = valueAt(a.detail, path)
    const right = valueAt(b.detail, path)
    const values =
      path.length > 0
        ? ` (${formatPath(path)}: ${shortJson(left, 40)} or ${shortJson(right, 40)})`
        : ''
    return {
      ...common,
      differs: 'detail',
      path: formatPath(path),
      message: `${prefix}, a different ${label}${values}: ${both}.`,
    }
  }
  if (a.at !== b.at)
    return { ...common, differs: 'time', message: `${prefix}, a different time: ${both}.` }
  if (a.cause !== b.cause)
    return {
      ...common,
      differs: 'cause',
      message: `${prefix}, a different cause (${formatEventNumber(a.cause)} or ${formatEventNumber(b.cause)}) of ${formatEvent(a)}.`,
    }
  return null
}

function formatEventNumber(index: number | null): string {
  return index === null ? 'none' : `event #${index + 1}`
}

const fieldLabels = { kind: 'kind of event', node: 'node', peer: 'peer' } as const

const detailLabels: Partial<Record<EventKind, string>> = {
  deliver: 'message',
  corrupted: 'message',
  held: 'message',
  duplicate: 'message',
  lost: 'message',
  timeout: 'timer',
  worked: 'work',
  fault: 'fault',
  'fault-end': 'fault',
  invoke: 'operation',
  return: 'result',
}

function formatSharedPrefix(index: number): string {
  return index === 0
    ? 'From the beginning'
    : `After ${index} shared ${index === 1 ? 'event' : 'events'}`
}

function formatEvent(event: TraceEvent): string {
  return `"${describeEvent(event).replace(/\s+/g, ' ')}" at ${formatTime(event.at)}`
}

type Path = readonly (string | number)[]

/** Bounds the recursion on cyclic values. */
const pathLengthMax = 32

/** The path of the first part in which two values differ; `null` if they are equal. */
function findDifferingPath(a: unknown, b: unknown, path: Path = []): Path | null {
  if (equal(a, b)) return null
  if (!isObject(a) || !isObject(b) || path.length >= pathLengthMax) return path
  const kind = classify(a)
  if (kind !== classify(b) || (kind !== 'record' && kind !== 'array')) return path
  const keys = Array.isArray(a)
    ? Array.from({ length: Math.max(a.length, (b as unknown[]).length) }, (_, index) => index)
    : [...new Set([...Object.keys(a), ...Object.keys(b)])]
  for (const key of keys) {
    const different = findDifferingPath(valueAt(a, [key]), valueAt(b, [key]), [...path, key])
    if (different !== null) return different
  }
  return path
}

function valueAt(value: unknown, path: Path): unknown {
  return path.reduce<unknown>((part, key) => (part as Record<string, unknown> | null)?.[key], value)
}

function formatPath(path: Path): string {
  return path
    .map((key) => (typeof key === 'number' ? `[${key}]` : `.${escapeControlCharacters(key)}`))
    .join('')
    .replace(/^\./, '')
}
