// An async node that persists its state changes each field twice: in memory, and under `saved`.
// A report prints such a change once, and names the field as saved.

import type { Change, PathKey } from '../../../simulator/data/change.ts'
import { groupBy } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { isRecord } from '../../../simulator/data/kind.ts'
import { formatPath } from '../../../simulator/trace/state-changes.ts'
import type { Step } from './steps.ts'

/** The effect of `node.save`, with its key and its source line. */
const saveEffect = /^saves (.+?)( \([^()]+\))?$/

/**
 * Returns a step's changes without the saved ones that equal those in memory, and its effects with
 * one save for each key.
 */
export function mergeSaves(
  step: Step,
  effects: readonly string[],
): { changes: Change[]; effects: string[] } {
  let changes = [...step.changes]
  const inMemory = groupByField(changes.filter(({ path }) => path[0] !== 'saved'))
  const merged = effects.flatMap((effect, index) => {
    const [, key, source = ''] = saveEffect.exec(effect) ?? []
    if (key === undefined || !step.hasKnownChanges) return effect
    // The changes are those of the whole step, so only the last save is sure to have them all.
    if (effects.slice(index + 1).some((later) => saveEffect.exec(later)?.[1] === key)) return []
    const saved = changes.filter(({ path }) => path[0] === 'saved' && (path[1] ?? key) === key)
    if (saved.length === 0) return `saves ${key}, unchanged${source}`
    const fields = groupByField(
      findOriginal(saved, inMemory) ? saved : saved.flatMap(splitNewRecord),
    )
    const originals = fields.map((field) => findOriginal(field, inMemory))
    const names = originals.flatMap((path) => (path ? formatPath(path) : []))
    if (names.length === 0) return effect
    const differing = fields.filter((_, position) => !originals[position]).flat()
    changes = [...changes.filter((change) => !saved.includes(change)), ...differing]
    return `saves ${names.join(', ')}${source}`
  })
  return { changes, effects: merged }
}

function groupByField(changes: readonly Change[]): Change[][] {
  return [...groupBy(changes, ({ path }) => formatPath(path)).values()]
}

/** The first save of a record sets all its fields at once. */
function splitNewRecord(change: Change): Change[] {
  const { kind, path, before, after } = change
  const isNew = kind === 'set' && path.length === 2 && before === undefined
  if (!isNew || !isRecord(after)) return [change]
  return Object.entries(after).map(([name, value]) => ({
    ...change,
    path: [...path, name],
    after: value,
  }))
}

/** Finds the only field in memory that has the name and the changes of a saved one. */
function findOriginal(
  saved: readonly Change[],
  inMemory: readonly Change[][],
): readonly PathKey[] | undefined {
  const matches = inMemory.filter(
    (field) =>
      field.length === saved.length &&
      field.every((change, index) => isCopy(saved[index]!, change)),
  )
  return matches.length === 1 ? matches[0]![0]!.path : undefined
}

function isCopy(saved: Change, original: Change): boolean {
  // The key of a save is the name of one field, or else holds a record of fields.
  const name = saved.path.slice(typeof saved.path[2] === 'string' ? 2 : 1)
  const format = (path: readonly PathKey[]) => formatPath(path).replaceAll('#', '')
  return (
    format(original.path.slice(-name.length)) === format(name) &&
    saved.kind === original.kind &&
    saved.start === original.start &&
    equal(saved.after, original.after) &&
    (saved.before === undefined || equal(saved.before, original.before))
  )
}
