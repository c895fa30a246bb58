import { equal } from '../data/equal.ts'
import { classify, isObject } from '../data/kind.ts'
import type { ParentState } from '../node/parts/part-kind.ts'
import { listNamedChildren } from './named-children.ts'
import { shortJson } from './short-json.ts'

const depthMax = 3
const bytesListedMax = 32

/**
 * Describes the differences between two states: `votedFor: null → "n1"`, `log + {term: 2}`.
 * Subtrees that the states share, as snapshots do, are skipped.
 */
export function describeStateChanges(
  before: unknown,
  after: unknown,
  path = '',
  depth = 0,
): string[] {
  if (before === after) return []
  if (Array.isArray(before) && Array.isArray(after))
    return describeArrayChanges(before, after, path, depth)
  // Short byte arrays of one length would otherwise read `<2 bytes> → <2 bytes>`.
  if (isShortByteArray(before) && isShortByteArray(after) && before.length === after.length)
    return describeArrayChanges([...before], [...after], path, depth)
  if (before instanceof Set && after instanceof Set) return describeSetChanges(before, after, path)
  if (before instanceof Map && after instanceof Map && depth < depthMax) {
    const [from, to] = [listNamedChildren(before)!, listNamedChildren(after)!]
    const changes = [...new Set([...from.keys(), ...to.keys()])].flatMap((key) =>
      describeStateChanges(from.get(key), to.get(key), `${path}[${key}]`, depth + 1),
    )
    if (changes.length > 0) return changes
  }
  if (isRecord(before) && isRecord(after) && depth < depthMax) {
    const keys = [...new Set([...Object.keys(before), ...Object.keys(after)])]
    return keys.flatMap((key) =>
      depth === 0 && key === 'parts' && isNestedProtocolState(after[key])
        ? describeNestedChanges(before[key] as ParentState['parts'], after[key], path)
        : describeStateChanges(
            before[key],
            after[key],
            path === '' ? key : `${path}.${key}`,
            depth + 1,
          ),
    )
  }
  return equal(before, after) ? [] : [describeReplacement(before, after, path)]
}

function isShortByteArray(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array && value.length <= bytesListedMax
}

function describeReplacement(before: unknown, after: unknown, path: string): string {
  return `${path}: ${shortJson(before, 40)} → ${shortJson(after, 40)}`
}

function describeSetChanges(
  before: ReadonlySet<unknown>,
  after: ReadonlySet<unknown>,
  path: string,
): string[] {
  if (equal(before, after)) return []
  const members = [...after]
  if (!equal([...before], members.slice(0, before.size)))
    return [describeReplacement(before, after, path)]
  return members.slice(before.size).map((member) => `${path} + ${shortJson(member, 60)}`)
}

/**
 * Extracts the path from a change description: `votedFor` from `votedFor: null → "n1"`, `log` from
 * `log + {term: 2}`.
 */
export function getChangePath(change: string): string {
  return change.split(/: | \+ /)[0]!
}

function describeArrayChanges(
  before: unknown[],
  after: unknown[],
  path: string,
  depth: number,
): string[] {
  const same = (index: number) => equal(before[index], after[index])
  let common = 0
  while (common < before.length && common < after.length && same(common)) common++
  if (common === before.length)
    return after.slice(common).map((item) => `${path} + ${shortJson(item, 60)}`)
  if (after.length === 0) return [describeReplacement(before, after, path)]
  if (common === after.length)
    return [`${path}: the last ${before.length - common} of ${before.length} removed`]
  if (before.length === after.length && depth < depthMax)
    return before.flatMap((_, index) =>
      describeStateChanges(before[index], after[index], `${path}[${index}]`, depth + 1),
    )
  return [describeReplacement(before, after, path)]
}

/**
 * Describes the changes in the protocols nested in a node (`state.parts`), prefixed with the
 * protocol's name and instance id: `ranges a-m.votedFor: …`.
 */
function describeNestedChanges(
  before: ParentState['parts'],
  after: ParentState['parts'],
  path: string,
): string[] {
  return Object.entries(after).flatMap(([kind, instances]) => {
    const earlier = before[kind] ?? {}
    const ids = new Set([...Object.keys(earlier), ...Object.keys(instances)])
    return [...ids].flatMap((id) => {
      const name = `${path === '' ? '' : `${path}.`}${id === '' ? kind : `${kind} ${id}`}`
      return describeStateChanges(earlier[id]?.state, instances[id]?.state, name)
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
