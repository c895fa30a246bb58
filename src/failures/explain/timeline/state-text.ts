// Formats what a step read from its node's state, and what it changed there.

import type { Change } from '../../../simulator/data/change.ts'
import { groupAdjacent, sortBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { detailedStyle, formatChange, formatPath } from '../../../simulator/trace/state-changes.ts'
import { getMessage } from '../effect-recorder.ts'
import { listEnclosingPaths, type Reads } from '../read-tracker.ts'
import { annotateReadings, isClockReading } from './clock-readings.ts'
import type { Line } from './lines.ts'
import { involvesAny } from './named-values.ts'
import { listChangedPaths, type Step } from './steps.ts'
import type { TextContext } from './text-context.ts'
import { splitStringChange } from './value-text.ts'

/** In characters. */
const readsLength = 100
const failingReadsLength = 400
const fewReads = 2

/**
 * Formats a step's changes, and names a record once for all of its changed fields:
 * `term: 1 → 2, slots.7 {ballot: 5 → 8, value = "a"}`. Of too many, it keeps those with a value that
 * the failure names, then those of its subject, those that the property reads, and the outermost.
 * Other timestamps come last, and so do counters if there is room for only one change.
 */
export function formatChanges(step: Step, context: TextContext): string {
  const changes = omitFormerVariants(step.changes)
  const { findings, isWatched, changesMax, valueLength } = context
  const rank = (change: Change) => {
    if (involvesAny(change, findings.values)) return -2
    if (change.path.some((key) => key === findings.subject?.value)) return -1
    if (isWatched(formatPath(change.path))) return 0
    if (isClockReading(change.after, step, context)) return Number.MAX_SAFE_INTEGER
    return changesMax === 1 && isIncrement(change)
      ? Number.MAX_SAFE_INTEGER - 1
      : change.path.length
  }
  const chosen = new Set(sortBy(changes, rank).slice(0, changesMax))
  const records = groupAdjacent(
    mergeEqualItems(changes.filter((change) => chosen.has(change))).flatMap(splitStringChange),
    ({ path }) => formatPath(path.slice(0, -1)),
  )
  const texts = [...records].map((group) => {
    const noun = group.length === 1 ? String(group[0]!.path.at(-1)) : 'value'
    const format = (value: unknown) =>
      context.formatValue(annotateReadings(value, step, context), valueLength, noun)
    const record = formatPath(group[0]!.path.slice(0, -1))
    const fields = group.map((change) => ({ ...change, path: change.path.slice(-1) }))
    const fieldTexts = formatFields(fields, format)
    return record === '' || fieldTexts.length === 1
      ? formatFields(group, format).join(', ')
      : `${record} {${fieldTexts.join(', ')}}`
  })
  if (chosen.size < changes.length) texts.push(`… ${changes.length - chosen.size} more`)
  return texts.join(', ')
}

export function isIncrement({ before, after }: Change): boolean {
  return typeof before === 'number' && after === before + 1
}

/** A record whose `type` changes is another variant of a union, so the old fields go without saying. */
export function omitFormerVariants<Each extends Change>(changes: readonly Each[]): Each[] {
  const getRecord = ({ path }: Change) => formatPath(path.slice(0, -1))
  const replaced = new Set(changes.filter(({ path }) => path.at(-1) === 'type').map(getRecord))
  // An overwritten item of a log is lost data.
  const isFormer = ({ kind, path, after }: Change) =>
    kind === 'set' &&
    after === undefined &&
    path.at(-1) !== 'type' &&
    typeof path.at(-2) !== 'number'
  return changes.filter((change) => !(isFormer(change) && replaced.has(getRecord(change))))
}

/** Merges equal changes of one field in several items of a list: `peers[0, 1].next: 6 → 7`. */
function mergeEqualItems(changes: readonly Change[]): Change[] {
  const groups: Change[][] = []
  const withoutIndex = (change: Change) => ({ ...change, path: change.path.toSpliced(-2, 1) })
  const isInItem = ({ kind, path }: Change) => kind === 'set' && typeof path.at(-2) === 'number'
  for (const change of changes) {
    const previous = groups.at(-1)?.[0]
    const isEqual =
      previous &&
      [previous, change].every(isInItem) &&
      equal(withoutIndex(previous), withoutIndex(change))
    if (isEqual) groups.at(-1)!.push(change)
    else groups.push([change])
  }
  return groups.map((group) => {
    const [first] = group as [Change]
    const mapKey = group.map(({ path }) => path.at(-2)).join(', ')
    return group.length === 1 ? first : { ...first, path: first.path.with(-2, { mapKey }) }
  })
}

/** Returns one text for each field. A list may gain or lose several items: `votes + "n1" + "n2"`. */
function formatFields(changes: readonly Change[], format: (value: unknown) => string): string[] {
  const style = { ...detailedStyle, format }
  const formatDifference = (change: Change) =>
    change.kind === 'set' && change.before === undefined
      ? ` = ${style.format(change.after)}`
      : formatChange({ ...change, path: [] }, style)
  return [...groupAdjacent(changes, ({ path }) => formatPath(path))].map(
    (group) => formatPath(group[0]!.path) + group.map(formatDifference).join(''),
  )
}

/** Formats what all steps of a line read and left unchanged: `given term: 2`. */
export function formatGiven(line: Line, context: TextContext): string {
  const { isImportant, required, messageLength } = context
  const [step] = line as [Step]
  const changed = new Set(listChangedPaths(step))
  const enclosing = new Set([...changed].flatMap(listEnclosingPaths))
  const given = [...(step.reads ?? [])].filter(
    ([path, { value, text }]) =>
      // A missing field explains only why nothing changed.
      (value !== undefined || changed.size === 0) &&
      !enclosing.has(path) &&
      !listEnclosingPaths(path).some((outer) => changed.has(outer)) &&
      line.every(({ reads }) => reads?.get(path)?.text === text),
  )
  // The changes of a step show what it acted on, but not what it should have objected to.
  const isAbridged =
    formatReads(new Map(given)).length > fewReads && changed.size > 0 && !required.has(step)
  const shown = given.filter(
    ([path, { value }]) => !isAbridged || differsFromMessage(step, path, value),
  )
  const texts = formatReads(new Map(shown), (value) => annotateReadings(value, step, context))
  // The last fields that a handler reads tend to be those that decide its outcome.
  const score = (text: string) => (isImportant(text) ? texts.length : texts.indexOf(text))
  const isFailing = required.get(step)?.includes('violation')
  const length = isFailing ? Math.min(failingReadsLength, messageLength) : readsLength
  return texts.length === 0 ? '' : `given ${joinWithinLength(texts, length, score)}`
}

/** Whether a step's message has another value for a field: `term: 1` beside `currentTerm: 2`. */
function differsFromMessage({ event }: Step, path: string, value: unknown): boolean {
  if (isObject(value) || listEnclosingPaths(path).length > 1) return false
  const lastWord = path.split(/(?=[A-Z])|_/).at(-1)!
  const { type: _, ...fields } = Object(getMessage(event))
  const sent = fields[path] ?? fields[lastWord.toLowerCase()]
  return typeof sent === typeof value && sent !== value
}

/** Formats the fields that were read as `path: value`, each value only once. */
export function formatReads(reads: Reads, annotate = (value: number): unknown => value): string[] {
  const isComplete = (path: string) =>
    reads.has(path) && !/…|\d items?\]/.test(reads.get(path)!.text)
  const enclosing = new Set([...reads.keys()].flatMap((path) => listEnclosingPaths(path).slice(1)))
  return [...reads]
    .filter(([path]) => !listEnclosingPaths(path).slice(1).some(isComplete))
    .filter(([path]) => isComplete(path) || !enclosing.has(path))
    .map(
      ([path, { value, text }]) =>
        `${path}: ${typeof value === 'number' ? shortJson(annotate(value)) : text}`,
    )
}

/** Joins the items with the best scores that fit in `length` characters, in their original order. */
export function joinWithinLength(
  items: readonly string[],
  length: number,
  score: (item: string) => number,
): string {
  const chosen = chooseWithinLength(items, length, score)
  const shown = items.filter((_, index) => chosen.has(index))
  return [...shown, ...(shown.length < items.length ? ['…'] : [])].join(', ')
}

/** Returns the indexes of the items with the best scores that fit in `length` characters. */
export function chooseWithinLength(
  items: readonly string[],
  length: number,
  score: (item: string) => number,
): Set<number> {
  const scores = items.map((item) => score(item))
  const chosen = new Set<number>()
  let used = 0
  for (const [index, item] of sortBy(items.entries(), ([index]) => -scores[index]!)) {
    if (used > 0 && used + item.length > length) continue
    chosen.add(index)
    used += item.length + 2
  }
  return chosen
}
