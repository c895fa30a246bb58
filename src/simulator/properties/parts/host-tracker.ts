// Lets the properties of a nested protocol share one change detector for each host, as those of
// standalone nodes do. Most steps of a host then wake none of their monitors.

import { getOrCreate } from '../../data/collections.ts'
import type { NodeId } from '../../node/context.ts'
import type { DirtyTracker } from '../../node/instance/dirty-tracker.ts'
import type { PropertyScope } from './groups.ts'
import type { PartPath } from './part-path.ts'

type TrackerFactory = (node: NodeId) => DirtyTracker

const everything = -1

/** Properties share a tracker if their factories are identical. */
const factories = new WeakMap<object, Map<TrackerFactory, Map<string, TrackerFactory>>>()

/** @param scopeName Equal for the scopes of one scenario that have the same members. */
export function liftTracker(
  create: TrackerFactory,
  scope: PropertyScope,
  scopeName: string,
): TrackerFactory {
  const ofScenario = getOrCreate(factories, scope.specs, () => new Map())
  const byScope = getOrCreate(ofScenario, create, () => new Map())
  return getOrCreate(byScope, scopeName, () => (node) => new HostTracker(create, scope, node))
}

interface TrackedPath {
  readonly path: PartPath
  parts: readonly { id: string; ids: readonly string[]; tracker: DirtyTracker }[]
}

/** Reports the changes of a node and its parts. Adding or removing a part changes everything. */
class HostTracker implements DirtyTracker {
  private readonly create: () => DirtyTracker
  private readonly own: DirtyTracker | null
  private readonly paths: readonly TrackedPath[]
  private isNew = true

  constructor(create: TrackerFactory, scope: PropertyScope, node: NodeId) {
    this.create = () => create(node)
    this.own = scope.isStandalone(node) ? create(node) : null
    this.paths = scope.listPaths(node).map((path) => ({ path, parts: [] }))
  }

  of(state: unknown): number {
    let mask = (this.own?.of(state) ?? 0) | (this.isNew ? everything : 0)
    this.isNew = false
    for (const tracked of this.paths) {
      const { path, parts } = tracked
      const present = path.listIds(state)
      if (present.length !== parts.length || parts.some(({ id }, index) => id !== present[index])) {
        tracked.parts = present.map((id) => ({ id, ids: path.splitId(id), tracker: this.create() }))
        mask = everything
      }
      for (const { ids, tracker } of tracked.parts) mask |= tracker.of(path.find(state, ids)!.state)
    }
    return mask
  }
}
