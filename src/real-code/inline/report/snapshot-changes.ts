// Compares two snapshots of a value, object by object. An object that stays in place is compared
// once, under its shortest path, however many fields refer to it. A field that gets another object
// has the two compared by their contents, once for each such pair.

import type { Change, PathKey } from '../../../simulator/data/change.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import { hideChangedCredentials } from '../../../simulator/trace/credentials.ts'
import { listStateChanges } from '../../../simulator/trace/state-changes.ts'
import { type Contents, isList, type ObjectSnapshot } from './object-snapshot.ts'

/** An object that both snapshots have at the same path. */
interface Position {
  readonly path: readonly PathKey[]
  /** The objects on the path, with this one last. */
  readonly owners: readonly unknown[]
  readonly before: Contents
  readonly after: Contents
  readonly children: Map<PathKey, Position>
}

/** @param compared The objects whose changes are listed elsewhere. It gains those of this value. */
export function listSnapshotChanges(
  earlier: ObjectSnapshot,
  later: ObjectSnapshot,
  compared: Set<unknown>,
): Change[] {
  const positions = listPositions(earlier, later, compared)
  const assigned = findAssignedFields(positions)
  const compare = (position: Position): Change[] => {
    const { path, owners, before, after, children } = position
    const locate = (changes: Change[], ...keys: PathKey[]) =>
      changes.map((change) => ({ ...change, path: [...path, ...keys, ...change.path] }))
    if (isList(before) || isList(after)) {
      const own = compareItems([...before.values()], [...after.values()], owners)
      return [...locate(own), ...[...children.values()].flatMap(compare)]
    }
    return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) => {
      if (children.has(key)) return compare(children.get(key)!)
      if (!assigned.get(position)?.has(key)) return []
      const [from, to] = [before.get(key), after.get(key)]
      return locate(
        listStateChanges(earlier.copyPart(from, owners), later.copyPart(to, owners)),
        key,
      )
    })
  }
  const compareItems = (before: unknown[], after: unknown[], owners: readonly unknown[]) => {
    if (before.length === after.length && before.every((item, index) => item === after[index]))
      return []
    // An item that stays in the list has one copy, because its own changes are listed apart.
    const copies = new Map<unknown, unknown>()
    const copyItems = (items: unknown[], snapshot: ObjectSnapshot) =>
      items.map((item) => getOrCreate(copies, item, () => snapshot.copyPart(item, owners)))
    return listStateChanges(copyItems(before, earlier), copyItems(after, later))
  }
  return positions.slice(0, 1).flatMap(compare).map(hideChangedCredentials)
}

/** Of the fields in which one object replaces another, only the first counts. */
function findAssignedFields(positions: readonly Position[]): Map<Position, Set<string>> {
  const assigned = new Map<Position, Set<string>>()
  const replaced = new Map<unknown, unknown>()
  for (const position of positions) {
    const { before, after } = position
    if (isList(before) || isList(after)) continue
    for (const key of [...before.keys(), ...after.keys()]) {
      const [from, to] = [before.get(key), after.get(key)]
      if (Object.is(from, to) || (replaced.has(to) && replaced.get(to) === from)) continue
      if (isObject(from) && isObject(to)) replaced.set(to, from)
      getOrCreate(assigned, position, () => new Set()).add(key)
    }
  }
  return assigned
}

/** Returns the tree of shortest paths, breadth first. */
function listPositions(
  earlier: ObjectSnapshot,
  later: ObjectSnapshot,
  compared: Set<unknown>,
): Position[] {
  const [before, after] = [earlier, later].map(({ contents, root }) => contents.get(root))
  if (before === undefined || after === undefined || compared.has(later.root)) return []
  compared.add(later.root)
  const path = isList(after) ? ['items'] : []
  const queue: Position[] = [{ path, owners: [later.root], before, after, children: new Map() }]
  for (const parent of queue) {
    const items = isList(parent.before) ? new Set(parent.before) : null
    for (const [key, child] of parent.after.entries()) {
      const [before, after] = [earlier.contents.get(child), later.contents.get(child)]
      if (before === undefined || after === undefined || compared.has(child)) continue
      const hasStayed = isList(parent.before)
        ? items!.has(child)
        : parent.before.get(key as string) === child
      if (!hasStayed) continue
      compared.add(child)
      const [path, owners] = [
        [...parent.path, key],
        [...parent.owners, child],
      ]
      queue.push({ path, owners, before, after, children: new Map() })
      parent.children.set(key, queue.at(-1)!)
    }
  }
  return queue
}
