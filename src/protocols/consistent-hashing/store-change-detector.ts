import type { DirtyTracker } from '../../simulator/node/instance/dirty-tracker.ts'
import type { MembershipService } from './membership-service.ts'
import type { StoreNode } from './store-state.ts'

/**
 * The dirty-mask bits. `view`: the number of the view (membership) changed. `acknowledgements`: the
 * view's key transfers completed, the disk was lost (a new incarnation), or a write was
 * acknowledged.
 */
export const dirtyBits = { view: 1, acknowledgements: 2 }

/**
 * Detects changes to the fields of a store node or the membership service that safety properties
 * read, so that most events need no check.
 */
export function createStoreChangeDetector(): DirtyTracker {
  let viewNumber = -1
  let isViewComplete = false
  let lastIncarnation = -1
  let lastAcknowledged: StoreNode['acknowledged'] = null

  /** Returns the dirty mask of the changes since the previous call. */
  function of(state: unknown): number {
    const {
      view,
      incarnation = 0,
      acknowledged = null,
    } = state as MembershipService & Partial<StoreNode>
    const number = view === null ? 0 : view.number
    const complete = view?.complete ?? false
    const dirtyMask =
      (number !== viewNumber ? dirtyBits.view : 0) |
      (complete !== isViewComplete ||
      incarnation !== lastIncarnation ||
      acknowledged !== lastAcknowledged
        ? dirtyBits.acknowledgements
        : 0)
    viewNumber = number
    isViewComplete = complete
    lastIncarnation = incarnation
    lastAcknowledged = acknowledged
    return dirtyMask
  }

  return { of }
}
