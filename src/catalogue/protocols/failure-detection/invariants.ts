import type { NodeId } from '../../../simulator/node/context.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { type Opinion, overrides } from './member-status.ts'
import { witnessesDiffer } from './properties.ts'
import { swim } from './swim.ts'

/**
 * A late or duplicate update never replaces a newer one (Das et al. 2002, §4.2). Until a member
 * restarts, its status for another member moves only to a later incarnation, or to a worse status
 * in the same one.
 */
const statusesNeverRegress = alwaysWithMemory(
  'member statuses never regress',
  swim,
  // Each node's previously observed member statuses (`opinions`).
  (): Record<NodeId, Record<NodeId, Opinion>> => ({}),
  (memory, { opinions }, { id, up }) => {
    const previous = memory[id] ?? {}
    memory[id] = up ? { ...opinions } : {}
    for (const member in opinions) {
      const [before, after] = [previous[member], opinions[member]!]
      // The old status takes precedence over the new one, so the change was a regression.
      if (before !== undefined && overrides(before, after))
        return `${id} had ${member} as ${formatStatus(before)}, and now has it as ${formatStatus(after)}`
    }
    return true
  },
)

function formatStatus({ standing, incarnation }: Opinion): string {
  return `${standing} in incarnation ${incarnation}`
}

/**
 * SWIM's internal invariants; `witnessesDiffer` checks that a suspicion's confirmations come from
 * distinct members. They hold under any fault, and cost O(members) for each event.
 */
export const swimInvariants: readonly Property[] = shippedList('swimInvariants', [
  statusesNeverRegress,
  witnessesDiffer,
])
