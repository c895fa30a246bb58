import { equal } from '../data/equal.ts'
import { classify, isObject } from '../data/kind.ts'
import type { ParentState } from '../node/parts/part-kind.ts'
import { abbreviate } from './abbreviate.ts'
import { listNamedChildren } from './named-children.ts'
import { shortJson } from './short-json.ts'

/** How closely to describe changes. */
interface ChangeStyle {
  /** The nesting depth below which a changed value is shown whole. */
  readonly depthMax: number
  /** Formats a value in about `length` characters. */
  format(value: unknown, length: number): string
}

const compactStyle: ChangeStyle = { depthMax: 3, format: shortJson }
/** The style of failure explanations. */
export const detailedStyle: ChangeStyle = {
  depthMax: 8,
  format: (value, length) => abbreviate(value, length + 20),
}
const bytesListedMax = 32
/** Of a longer list, only the part that differs is shown. */
const itemsListedMax = 3

/**
 * Describes the differences between two states: `votedFor: null → "n1"`, `log + {term: 2}`.
 * Subtrees that the states share, as snapshots do, are skipped.
 */
export function describeStateChanges(
  before: unknown,
  after: unknown,
  style = compactStyle,
): string[] {
  return describeChanges(before, after, { path: '', depth: 0, style })
}

/**
 * Extracts the path from a change description: `votedFor` from `votedFor: null → "n1"`, `log` from
 * `log + {term: 2}`.
 */
export function getChangePath(change: string): string {
  return change.split(/: | [+-] /)[0]!
}

/** A position in a state. */
interface Field {
  readonly path: string
  readonly depth: number
  readonly style: ChangeStyle
}

function describeChanges(before: unknown, after: unknown, field: Field): string[] {
  if (before === after) return []
  const { path, depth, style } = field
  const toChild = (childPath: string) => ({ path: childPath, depth: depth + 1, style })
  if (Array.isArray(before) && Array.isArray(after))
    return describeArrayChanges(before, after, field)
  // Short byte arrays of one length would otherwise read `<2 bytes> → <2 bytes>`.
  if (isShortByteArray(before) && isShortByteArray(after) && before.length === after.length)
    return describeArrayChanges([...before], [...after], field)
  if (before instanceof Set && after instanceof Set) return describeSetChanges(before, after, field)
  if (before instanceof Map && after instanceof Map && depth < style.depthMax) {
    const from = listNamedChildren(before)!
    const to = listNamedChildren(after)!
    const changes = [...new Set([...from.keys(), ...to.keys()])].flatMap((key) =>
      describeChanges(from.get(key), to.get(key), toChild(`${path}[${key}]`)),
    )
    if (changes.length > 0) return changes
  }
  if (isRecord(before) && isRecord(after) && depth < style.depthMax) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])]
    return keys.flatMap((key) =>
      depth === 0 && key === 'parts' && isNestedProtocolState(after[key])
        ? describeNestedChanges(before[key] as ParentState['parts'], after[key], field)
        : describeChanges(before[key], after[key], toChild(path === '' ? key : `${path}.${key}`)),
    )
  }
  return equal(before, after) ? [] : [describeReplacement(before, after, field)]
}

function isShortByteArray(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array && value.length <= bytesListedMax
}

function describeReplacement(before: unknown, after: unknown, { path, style }: Field): string {
  return `${path}: ${style.format(before, 40)} → ${style.format(after, 40)}`
}

function describeSetChanges(
  before: ReadonlySet<unknown>,
  after: ReadonlySet<unknown>,
  field: Field,
): string[] {
  if (equal(before, after)) return []
  const members = [...after]
  if (!equal([...before], members.slice(0, before.size)))
    return [describeReplacement(before, after, field)]
  return members
    .slice(before.size)
    .map((member) => `${field.path} + ${field.style.format(member, 60)}`)
}

function describeArrayChanges(before: unknown[], after: unknown[], field: Field): string[] {
  const { path, depth, style } = field
  const shorter = Math.min(before.length, after.length)
  let prefix = 0
  while (prefix < shorter && equal(before[prefix], after[prefix])) prefix++
  const describeItems = (sign: string, items: unknown[]) =>
    items.map((item) => `${path} ${sign} ${style.format(item, 60)}`)
  if (prefix === before.length) return describeItems('+', after.slice(prefix))
  if (after.length === 0) return [describeReplacement(before, after, field)]
  if (prefix === after.length) {
    const removed = style === compactStyle ? '' : ` (${style.format(before.slice(prefix), 60)})`
    return [`${path}: the last ${before.length - prefix} of ${before.length} removed${removed}`]
  }
  if (before.length === after.length && depth < style.depthMax)
    return before.flatMap((item, index) =>
      describeChanges(item, after[index], { path: `${path}[${index}]`, depth: depth + 1, style }),
    )
  if (Math.max(before.length, after.length) <= itemsListedMax && !before.some(isObject))
    return [describeReplacement(before, after, field)]
  let suffix = 0
  while (prefix + suffix < shorter && equal(before.at(-1 - suffix), after.at(-1 - suffix))) suffix++
  const removed = before.slice(prefix, before.length - suffix)
  const added = after.slice(prefix, after.length - suffix)
  if (added.length === 0) return describeItems('-', removed)
  return [describeReplacement(removed, added, { ...field, path: `${path}[${prefix}…]` })]
}

/**
 * Describes the changes in the protocols nested in a node (`state.parts`), prefixed with the
 * protocol's name and instance id: `ranges a-m.votedFor: …`.
 */
function describeNestedChanges(
  before: ParentState['parts'],
  after: ParentState['parts'],
  { path, style }: Field,
): string[] {
  return Object.entries(after).flatMap(([kind, instances]) => {
    const earlier = before[kind] ?? {}
    const ids = new Set([...Object.keys(earlier), ...Object.keys(instances)])
    return [...ids].flatMap((id) => {
      const name = `${path === '' ? '' : `${path}.`}${id === '' ? kind : `${kind} ${id}`}`
      const field = { path: name, depth: 0, style }
      return describeChanges(earlier[id]?.state, instances[id]?.state, field)
    })
  })
}

function isNestedProtocolState(value: unknown): value is ParentState['parts'] {
  return (
    isRecord(value) &&
    Object.values(value).every(
      (instances) => isRecord(instances) && Object.values(instances).every(isPartInstance),
    )
  )
}

function isPartInstance(value: unknown): boolean {
  return isRecord(value) && isRecord(value.state)
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return isObject(value) && ['record', 'instance'].includes(classify(value))
}
