// Prints a run, and folds only what repeats. The rows are divided into groups. The first row of each
// is printed, and so are the landmarks; any other is counted on the latest printed row of its group.
// The groups are the finest that fit:
//
// 1. In a short run, only equal rows that change nothing.
// 2. Rows of one kind, with no fault between them.
// 3. Rows of one kind.
// 4. Rows with one outline. If even those are too many, the middle of the run is left out,
//    and faults must share the room with steps.
//
// Each row is printed, counted or omitted exactly once.

import { groupBy, sortBy, sumBy } from '../../../simulator/data/collections.ts'
import { assert } from '../../../simulator/kernel/errors.ts'
import { type Analysis, hasFoldedGroups } from '../analysis.ts'
import { isRefused } from '../described-calls.ts'
import { formatRoundedTime } from '../event-text.ts'
import { countSteps, listOwnSteps, type Row } from '../summary/row.ts'
import { mentionsAny } from '../timeline/named-values.ts'
import { formatNodes } from '../timeline/step-text.ts'
import { hasEffect, isMachineCall } from '../timeline/steps.ts'
import { isEssential, isFaultRow, listLandmarks } from './landmarks.ts'
import { changesOnlyTimes, RowKinds } from './row-kinds.ts'

export interface FoldedRows {
  /** In the order of the run, each with its `repetitions`. */
  readonly rows: readonly Row[]
  /** The rows of the kinds for which there is no room. */
  readonly omitted: readonly Row[]
  /** How many kinds of steps have no row. */
  readonly omittedKindCount: number
}

type Groups = readonly (readonly Row[])[]

const shortRunRowsMax = 40
/** While fewer rows are printed, the rarest kinds are not folded. */
const rowsMin = 24
/** If kinds must be merged, they take this share of the rows, which leaves room for landmarks. */
const kindShare = 3 / 4
/** If the middle of the run is left out, faults take at most this share of the rows from steps. */
const faultShare = 1 / 2
/** Fewer equal rows of a short run, or kinds of one outline, stay apart. */
const repetitionsMin = 4
const seriesLengthMin = 10

/**
 * @param rows In the order of the run.
 * @param isForced Selects further rows that are never folded.
 * @param landmarks Further sets of rows, each of which is printed if it still fits.
 */
export function foldRows(
  rows: readonly Row[],
  analysis: Analysis,
  rowsMax: number,
  isForced: (row: Row) => boolean,
  landmarks: Groups,
): FoldedRows {
  const kinds = new RowKinds(analysis)
  const essential = rows.filter((row) => isForced(row) || isEssential(row, analysis))
  const group = (getKey: (row: Row) => string) => [...groupBy(rows, getKey).values()]
  const listRequired = (groups: Groups) => new Set([...essential, ...groups.map(([row]) => row!)])
  const shortMax = Math.min(shortRunRowsMax, rowsMax)
  const choose = (groups: Groups) => {
    const printed = listRequired(groups)
    addWithin(printed, [...landmarks, ...listLandmarks(rows, groups, analysis)], rowsMax)
    const notable = groups.filter(([first]) => !changesOnlyTimes(first!))
    addWithin(printed, notable.map(listLastChange).reverse(), shortMax)
    const rarestFirst = sortBy(notable.filter(isWorthUnfolding), ({ length }) => length)
    addWithin(printed, rarestFirst, Math.min(rowsMin, rowsMax))
    return countRepetitions(rows, groups, printed)
  }
  const equal = groupEqualRows(rows, kinds)
  const distinct = listRequired(equal)
  if (distinct.size <= shortMax) return countRepetitions(rows, equal, distinct)

  const byPeriod = group((row) => `${kinds.getPeriod(row)} ${kinds.getKind(row)}`)
  const folded = listRequired(byPeriod).size <= shortMax && choose(byPeriod)
  if (folded && folded.rows.length < shortMax) return folded

  const byKind = group((row) => kinds.getKind(row))
  if (listRequired(byKind).size <= rowsMax) return choose(byKind)

  const isSystem = hasFoldedGroups(analysis)
  const getOutline = (row: Row) =>
    isSystem && showsOnlyValues(row)
      ? kinds.getKind(row)
      : `${kinds.getOutline(row)} ${mentionsAny(row.contents, analysis.findings.values)}`
  const groupsMax = kindShare * rowsMax - essential.length
  const byOutline = mergeKinds(byKind, getOutline, groupsMax, isSystem ? 2 : repetitionsMin)
  const required = listRequired(byOutline)
  if (required.size <= rowsMax) return choose(byOutline)
  const faults = orderFromEnds(essential.filter(isFaultRow))
  const ordered = new Set([
    ...orderFromEnds(essential.filter((row) => !isFaultRow(row))),
    ...faults.slice(0, faultShare * rowsMax),
    ...orderFromEnds(rows.filter((row) => required.has(row) && !isFaultRow(row))),
    ...faults,
  ])
  return countRepetitions(rows, byOutline, new Set([...ordered].slice(0, rowsMax)))
}

/** Returns the last row, the first, the last but one, and so on. */
function orderFromEnds(rows: readonly Row[]): Row[] {
  return sortBy(rows.entries(), ([index]) => Math.min(index + 1, rows.length - 1 - index)).map(
    ([, row]) => row,
  )
}

/** Keeps only the first and the last of many steps of one kind, node and sender between two faults. */
export function foldSeries(rows: readonly Row[], analysis: Analysis): FoldedRows {
  const kinds = new RowKinds(analysis)
  const getKey = (row: Row) =>
    `${row.node} ${row.arrows[0]?.from} ${kinds.getPeriod(row)} ${kinds.getKind(row)}`
  const groups = [...groupBy(rows, (row) => (row.isFault ? row : getKey(row))).values()]
  const printed = groups.flatMap((group) =>
    group.length < seriesLengthMin ? group : [group[0]!, group.at(-1)!],
  )
  return countRepetitions(rows, groups, new Set(printed))
}

/** Keeps the first row of each key, and those that the violation names. */
export function foldByKey(
  rows: readonly Row[],
  analysis: Analysis,
  getKey: (row: Row) => string,
): readonly Row[] {
  const groups = [...groupBy(rows, getKey).values()]
  const essential = rows.filter((row) => isEssential(row, analysis))
  return countRepetitions(rows, groups, new Set([...essential, ...groups.map(([row]) => row!)]))
    .rows
}

/**
 * Groups the idle timers, and the equal polls and retries between two faults. If there is room, a
 * change separates them too, because a reply that stays the same may then be stale.
 */
function groupEqualRows(rows: readonly Row[], kinds: RowKinds): Groups {
  let changeCount = 0
  const groups = groupBy(rows, (row) => {
    if (hasChanges(row)) {
      if (rows.length <= shortRunRowsMax) changeCount++
      return row
    }
    if (row.isBackground && !row.call) return `${row.node} ${kinds.getOutline(row)}`
    return `${changeCount} ${kinds.getPeriod(row)} ${kinds.getOutline(row)} ${identify(row)}`
  })
  return [...groups.values()].flatMap((group) => {
    const { call } = group[0]!
    const isSeries = group.length >= repetitionsMin || (call !== undefined && isRefused(call))
    return isSeries ? [group] : group.map((row) => [row])
  })
}

/** Merges the kinds of one outline, starting with the outline that has most, until they fit. */
function mergeKinds(
  byKind: Groups,
  getOutline: (row: Row) => string,
  groupsMax: number,
  kindsMin: number,
): Groups {
  const outlines = groupBy(byKind, ([first]) => getOutline(first!))
  let count = byKind.length
  return sortBy(outlines.values(), ({ length }) => -length).flatMap((groups) => {
    if (count <= groupsMax || groups.length < kindsMin) return groups
    count -= groups.length - 1
    return [sortBy(groups.flat(), ({ event }) => event)]
  })
}

/**
 * Whether a row is a call that leaves its state machine as it is, or a reply of one that is ignored.
 * Only their values tell these apart.
 */
function showsOnlyValues({ kind, steps: [step] }: Row): boolean {
  if (kind !== 'step' || step === undefined) return false
  if (isMachineCall(step)) return step.changes.length === 0
  const isReply = step.event.kind === 'deliver' && step.sender && isMachineCall(step.sender)
  return isReply === true && !hasEffect(step)
}

function hasChanges(row: Row): boolean {
  return listOwnSteps(row).some(({ changes }) => changes.length > 0)
}

/** The last change of a kind leaves the state that matters. That of a server may not be visible. */
function listLastChange(group: readonly Row[]): Row[] {
  const last = group.at(-1)!
  const isAtServer = last.call?.protocol !== 'message' && last.call?.outcome !== 'error'
  const mayChange = last.call && isAtServer && last.contents !== group.at(-2)?.contents
  return hasChanges(last) || mayChange ? [last] : []
}

function isWorthUnfolding(group: readonly Row[]): boolean {
  return !group[0]!.isBackground && (hasChanges(group[0]!) || !areEqual(group))
}

function identify({ node, arrows, contents }: Row): string {
  return `${node} ${arrows.map(({ from, to }) => `${from} ${to}`)} ${contents}`
}

function areEqual(rows: readonly Row[]): boolean {
  const first = identify(rows[0]!)
  return rows.every((row) => identify(row) === first)
}

/** Adds each set of rows that still fits whole. */
function addWithin(printed: Set<Row>, sets: Groups, sizeMax: number): void {
  for (const rows of sets) {
    const added = new Set(rows.filter((row) => !printed.has(row)))
    if (printed.size + added.size <= sizeMax) for (const row of added) printed.add(row)
  }
}

function countRepetitions(
  all: readonly Row[],
  groups: Groups,
  printed: ReadonlySet<Row>,
): FoldedRows {
  const repetitions = new Map<Row, Row[]>()
  const omitted: Row[] = []
  for (const group of groups) {
    let counted = omitted
    for (const row of group)
      if (printed.has(row)) {
        counted = []
        repetitions.set(row, counted)
      } else (row.standsForFault ? omitted : counted).push(row)
  }
  const rows = all
    .filter((row) => printed.has(row))
    .map((row) => ({ ...row, repetitions: repetitions.get(row)! }))
  const total = omitted.length + sumBy(rows, (row) => 1 + row.repetitions.length)
  assert(total === all.length, 'the printed rows and their counts add up to the run')
  const omittedKindCount = groups.filter((group) => !group.some((row) => printed.has(row))).length
  return { rows, omitted, omittedKindCount }
}

/** Returns a remark such as `(16 times, until 3 s)`, or `undefined` if a row counts no others. */
export function formatRepetitions(row: Row): string | undefined {
  const { repetitions = [] } = row
  if (repetitions.length === 0) return undefined
  const isVaried = repetitions.some(({ contents }) => contents !== row.contents)
  const count = areEqual([row, ...repetitions])
    ? `${repetitions.length + 1} times`
    : `${countSteps(repetitions)} more ${isVaried ? 'with variations' : 'like it'}${describeOtherNodes(row, repetitions)}`
  const [start, end] = [row, repetitions.at(-1)!].map(({ at }) => formatRoundedTime(at))
  return start === end ? `(${count})` : `(${count}, until ${end})`
}

/** Names the further recipients of the counted rows, or else their senders; for calls, both. */
function describeOtherNodes(row: Row, repetitions: readonly Row[]): string {
  const formatOthers = (end: 'from' | 'to') => {
    const listNodes = ({ kind, call, arrows, node }: Row) =>
      kind === 'step' && arrows.length > 0
        ? arrows.map((arrow) => arrow[end])
        : [call?.[end] ?? node ?? '']
    const own = (row.parts ?? [row]).flatMap(listNodes)
    return formatNodes(repetitions.flatMap(listNodes).filter((node) => !own.includes(node)))
  }
  const [recipients, senders] = [formatOthers('to'), formatOthers('from')]
  if (row.call && recipients) return `, also ${senders && `from ${senders} and `}to ${recipients}`
  return recipients ? `, also at ${recipients}` : senders && `, also from ${senders}`
}
