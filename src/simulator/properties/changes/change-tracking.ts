// Lets properties use a simulation's knowledge of what a handler has changed in a long array or
// record. Wherever that is unknown, as in the model checker, they read the whole collection.

import type { CollectionVersion } from '../../storage/tracking/collection-history.ts'
import { holdsLongCollection } from '../../storage/tracking/state-search.ts'
import { observeVersion } from '../../storage/tracking/tracked-collection.ts'
import type { NodeView, Property } from '../property.ts'

/** A simulation's view of a node. */
interface TrackableView extends NodeView {
  readonly kind?: string
  readonly tracksChanges?: boolean
  trackChanges?(): void
}

/** Whether the changes to a node's long collections are tracked. */
export function isTracked(node: TrackableView): boolean {
  return node.tracksChanges === true
}

export function requestTracking(node: TrackableView): void {
  node.trackChanges?.()
}

/** A node's state is searched for long collections once per this many checks. */
const searchInterval = 16

/**
 * Makes a property request change tracking for a node, once the part of its state that the property
 * reads holds a long collection.
 * @param readers For each node kind, returns that part.
 */
// @__NO_SIDE_EFFECTS__
export function withChangeTracking(
  property: Property,
  readers: Readonly<Record<string, (state: never) => unknown>>,
): Property {
  const isLong = ({ kind, state }: TrackableView) =>
    holdsLongCollection(readers[kind!]?.(state as never), (part) => observeVersion(part) !== null)
  return {
    ...property,
    monitor(nodes) {
      const monitor = property.monitor(nodes)
      const check = monitor.changed!.bind(monitor)
      const checkCounts: number[] = []
      return Object.assign(monitor, {
        changed(node: NodeView, now: number) {
          const message = check(node, now)
          const count = (checkCounts[node.index] ?? 0) + 1
          checkCounts[node.index] = count
          if (count % searchInterval === 0 && !isTracked(node) && isLong(node))
            requestTracking(node)
          return message
        },
      })
    },
  }
}

/** Follows one collection of each node through a run. */
export class ChangeCursor {
  private readonly versions = new Map<number, CollectionVersion | null>()

  /**
   * Returns the keys whose entries were added, removed, replaced or mutated since the last call for
   * this node; `null` if they are unknown. An array's keys may include `length`.
   */
  advance({ index }: NodeView, collection: unknown): string[] | null {
    const version = observeVersion(collection)
    if (version === null && this.versions.size === 0) return null
    const earlier = this.versions.get(index)
    this.versions.set(index, version)
    const changes = earlier ? version?.listChangesSince(earlier) : null
    return changes ? [...changes.keys()] : null
  }
}

/**
 * Returns a function that lists the keys of a record whose entries satisfy a predicate. In a
 * tracked record it tests only the entries that matched before or have changed, and lists the keys
 * in the order in which they came to match.
 */
export function createKeyFilter<Entry>(
  predicate: (entry: Entry) => boolean,
): (record: Readonly<Record<string, Entry>>) => readonly string[] {
  const results = new WeakMap<object, { version: CollectionVersion; keys: readonly string[] }>()
  return (record) => {
    const version = observeVersion(record)
    const earlier = version === null ? undefined : results.get(record)
    if (earlier?.version === version) return earlier.keys
    const changes = earlier && version!.listChangesSince(earlier.version)
    const candidates = changes
      ? [...new Set([...earlier.keys, ...changes.keys()])].filter((key) =>
          Object.hasOwn(record, key),
        )
      : Object.keys(record)
    const keys = candidates.filter((key) => predicate(record[key]!))
    if (version !== null) results.set(record, { version, keys })
    return keys
  }
}
