import type { NodeId } from '../../simulator/node/context.ts'
import type { Member } from './placement/placement.ts'

/**
 * A numbered membership of the store, issued by the membership service. A view is incomplete while
 * reassigned keys are being transferred from their previous replicas.
 */
export interface View {
  /** Starts at 1. 0 means no view yet. */
  readonly number: number
  /** In the order in which they joined. */
  readonly members: readonly Member[]
  /** The members of the last complete view before this one. */
  readonly base: readonly Member[]
  /** The number of that view, if it is not the previous one, which was then abandoned. */
  readonly baseNumber?: number
  /** Members that lost their disk and receive all their data again in this view. */
  readonly rebuilding: readonly NodeId[]
  readonly complete: boolean
}

/** Whether `a` is a later view than `b`, or the same one but complete. */
export function isNewer(
  a: Pick<View, 'number' | 'complete'>,
  b: Pick<View, 'number' | 'complete'>,
): boolean {
  return a.number > b.number || (a.number === b.number && a.complete && !b.complete)
}

export function isMember(members: readonly Member[], node: NodeId): boolean {
  return members.some(({ id }) => id === node)
}

/** Returns a view's members and, while it is incomplete, the previous members (`base`). */
export function listInvolvedNodes(view: View): readonly NodeId[] {
  const members = view.complete ? view.members : [...view.members, ...view.base]
  return [...new Set(members.map(({ id }) => id))]
}
