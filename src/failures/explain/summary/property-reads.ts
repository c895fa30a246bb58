// Says what a predicate read. Two long logs or tables look equal when they are abbreviated, so the
// entry in which the nodes differ is named too.

import { groupBy, sortBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { isObject, isRecord } from '../../../simulator/data/kind.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { formatFieldName } from '../../../simulator/trace/state-changes.ts'
import type { PropertyReads } from '../field-reads.ts'
import { isTracked, listEnclosingPaths, type Reads } from '../read-tracker.ts'
import { findOutliers } from '../timeline/anchors.ts'
import { formatReads, joinWithinLength } from '../timeline/state-text.ts'
import { formatNodes } from '../timeline/step-text.ts'

/** The most fields of each sort: those that differ, that stand out, and that were read last. */
const fieldsMax = 2
/** In characters. */
const entryLength = 120
/** In characters: for what was read of all groups, and for the state of one. */
const groupReadsLength = 300
const groupStateLength = 200
const unreadFieldLength = 40
const groupsMax = 4
/** Limit the entries that are compared, and their paths, since a state may be a large graph. */
const entriesMax = 20_000
const depthMax = 32

/** Lists what a predicate read in the evaluation that failed. */
export function describePropertyReads(propertyReads: PropertyReads): string[] {
  const { memory, groups } = propertyReads
  const last = [...propertyReads.last].filter(([name]) => !groups?.has(name))
  const outliers = findOutliers(propertyReads)
  const entriesByNode = new Map(last.map(([node, reads]) => [node, listEntries(reads)]))
  const differing = findDifferingPaths([...entriesByNode.values()])
  const byFields = groupBy(last, ([node, reads]) => {
    const entries = entriesByNode.get(node)!
    const unusual = outliers
      .filter((field) => field.node === node && !differing.includes(field.path))
      .map(({ path, text }) => `${path}: ${text}`)
    const own = differing
      .filter((path) => entries.has(path) || lacks(entries, path))
      .map((path) => `${path}: ${abbreviate(entries.get(path)?.value, entryLength)}`)
    return formatFields(reads, [...own, ...unusual.slice(0, fieldsMax)])
  })
  const texts = [...byFields].map(
    ([fields, group]) => `${formatNodes(group.map(([node]) => node))} ${fields}`,
  )
  texts.unshift(...formatGroupReads(propertyReads))
  if (memory !== undefined) texts.push(`its memory ${formatFields(memory, [])}`)
  return texts.length === 0 ? [] : [`The property read ${texts.join('; ')}.`]
}

/** Groups differ by design, so their fields are not compared. Totals and the last reads come first. */
function formatGroupReads({ last, groups }: PropertyReads): string[] {
  const read = [...last].filter(([name]) => groups?.has(name)).slice(-groupsMax)
  return read.map(([name, reads]) => {
    const fields = formatReads(reads)
    const isTotal = (field: string) => {
      const path = field.slice(0, field.indexOf(':'))
      return listEnclosingPaths(path).length === 1 && !isObject(reads.get(path)?.value)
    }
    const score = (field: string) => fields.indexOf(field) + (isTotal(field) ? fields.length : 0)
    return `${name} {${joinWithinLength(fields, groupReadsLength / read.length, score)}}`
  })
}

/** Gives the committed state of each group. Of a large one, the fields that were read last come first. */
export function describeGroupStates({ last, groups = new Map() }: PropertyReads): string[] {
  const chosen = sortBy(groups, ([name]) => Number(!last.has(name))).slice(0, groupsMax)
  return chosen.map(([name, state]) => {
    if (!isRecord(state)) return `${name} ends with ${abbreviate(state, groupStateLength)}`
    const read = [...(last.get(name)?.keys() ?? [])].map((path) => listEnclosingPaths(path).at(-1))
    const scores = new Map(
      Object.entries(state).map(([key, value]) => {
        const field = formatFieldName(key)
        const length = read.includes(field) ? entryLength : unreadFieldLength
        return [`${field}: ${abbreviate(value, length)}`, read.lastIndexOf(field) + 1]
      }),
    )
    const text = joinWithinLength([...scores.keys()], groupStateLength, (it) => scores.get(it)!)
    return `${name} ends with {${text}}`
  })
}

/** Whether a predicate read inside a collection, where the final states would not single it out. */
export function readsEntries({ last }: PropertyReads): boolean {
  return [...last.values()].some((reads) =>
    [...listEntries(reads)].some(
      ([path, { mayBeRead }]) => mayBeRead && listEnclosingPaths(path).length > 1,
    ),
  )
}

/** The last reads of a predicate are those that made it fail. */
function formatFields(reads: Reads, notable: readonly string[]): string {
  const all = formatReads(reads)
  const shown = new Set([...notable, ...all.slice(-fieldsMax)])
  return `{${[...(all.every((field) => shown.has(field)) ? [] : ['…']), ...shown].join(', ')}}`
}

interface Entry {
  readonly value: unknown
  readonly mayBeRead: boolean
  /** The objects through which the value was reached. */
  readonly ancestors: readonly object[]
  /** Whether the value is an object whose children are not listed. */
  isTruncated?: boolean
}

/** The contents of the values that were read, by path. */
type Entries = Map<string, Entry>

function listEntries(reads: Reads): Entries {
  const entries: Entries = new Map(
    [...reads].map(([path, { value }]) => [path, { value, mayBeRead: true, ancestors: [] }]),
  )
  // The iteration also visits the entries that it adds.
  for (const [path, entry] of entries) {
    const { value } = entry
    if (!isObject(value)) continue
    entry.isTruncated =
      entry.ancestors.includes(value) ||
      entry.ancestors.length === depthMax ||
      entries.size > entriesMax
    if (entry.isTruncated) continue
    const ancestors = [...entry.ancestors, value]
    const mayBeRead = entry.mayBeRead && !isTracked(value)
    for (const [suffix, child] of listChildren(value))
      if (!entries.has(path + suffix))
        entries.set(path + suffix, { value: child, mayBeRead, ancestors })
  }
  return entries
}

function listChildren(value: object): [suffix: string, child: unknown][] {
  const toSuffix = (key: unknown) =>
    `.${formatFieldName(isObject(key) ? abbreviate(key, entryLength) : String(key))}`
  if (Array.isArray(value)) return Array.from(value, (item, index) => [`[${index}]`, item])
  if (value instanceof Set) return [...value].map((item) => [toSuffix(item), true])
  const fields = value instanceof Map ? [...value] : Object.entries(value)
  return fields.map(([key, child]) => [toSuffix(key), child])
}

/** Whether a node has a collection that should contain an entry, but not the entry. */
function lacks(entries: Entries, path: string): boolean {
  const nearest = listEnclosingPaths(path).find((outer) => entries.has(outer))
  return nearest !== undefined && nearest !== path && !entries.get(nearest)!.isTruncated
}

/**
 * Finds in each collection the first entry that has different values at two nodes, or else the first
 * that one of them lacks. A node that merely lags seldom violates a property.
 */
function findDifferingPaths(nodes: readonly Entries[]): string[] {
  const leaves = nodes.flatMap((entries) =>
    [...entries].filter(
      ([path, { value, mayBeRead }]) =>
        mayBeRead && !isObject(value) && listEnclosingPaths(path).length > 1,
    ),
  )
  const leavesByPath = groupBy(leaves, ([path]) => path)
  const hasConflict = (path: string) => {
    const values = leavesByPath.get(path)!.map(([, { value }]) => value)
    return values.some((value) => !equal(value, values[0]))
  }
  const isMissing = (path: string) => nodes.some((entries) => lacks(entries, path))
  const collections = groupBy(leavesByPath.keys(), (path) => listEnclosingPaths(path).at(-1))
  return [...collections.values()]
    .flatMap((paths) => paths.find(hasConflict) ?? paths.find(isMissing) ?? [])
    .slice(-fieldsMax)
}
