import { mapPacked } from '../../kernel/map-packed.ts'
import type { DirtyTracker } from '../../node/instance/dirty-tracker.ts'
import type { TrackedProperty } from './tracked-property.ts'

/**
 * Properties that share a node kind and a dirty tracker, whose `of(state)` returns a bitmask of the
 * parts that changed since its last call.
 */
export interface SubscriberGroup {
  readonly properties: readonly TrackedProperty[]
  /** Creates the dirty tracker for a node; `null` if every event counts as a change. */
  readonly createTracker: ((node: string) => DirtyTracker) | null
  /** Whether any of its properties is active. */
  isActive: boolean
}

export const allDirty = -1

/** The tracker for properties that declare none. */
export const alwaysDirty: DirtyTracker = { of: () => allDirty }

export function groupSubscribers(
  kind: string,
  properties: readonly TrackedProperty[],
): SubscriberGroup[] {
  const interested = properties.filter(
    ({ property, monitor }) => monitor.changed && property.kinds.includes(kind),
  )
  return mapPacked(
    [...new Set(mapPacked(interested, ({ property }) => property.news))],
    (createTracker) => ({
      properties: interested.filter(({ property }) => property.news === createTracker),
      createTracker: createTracker ?? null,
      isActive: true,
    }),
  )
}

/**
 * Returns the tracker of the only active group; `alwaysDirty` if several are active, and `null` if
 * none is.
 */
export function selectTracker(
  groups: readonly SubscriberGroup[],
  trackers: readonly DirtyTracker[],
): DirtyTracker | null {
  let selected: DirtyTracker | null = null
  for (let i = 0; i < groups.length; i++)
    if (groups[i]!.isActive) selected = selected === null ? trackers[i]! : alwaysDirty
  return selected
}
