// Copies from the journal when each request and reply arrived, and which one led to it. The calls
// are then plain data that another process can search without the journal.

import { groupBy } from '../../data/collections.ts'
import type { Call, CallPart } from '../../trace/calls/call.ts'
import type { Journal } from '../../trace/journal.ts'

/** Sets `deliveredAt` and `causedBy`. It relies on `deliveredIn` and `faultEntries`. */
export function addCauses(calls: readonly Call[], journal: Journal): void {
  const parts = calls.flatMap(({ request, reply }) => (reply ? [request, reply] : [request]))
  const deliveries = groupBy(parts, ({ deliveredIn }) => deliveredIn)
  // For each entry, the nearest part among its causes. A fault counts as an effect of its part.
  const origins = new Array<CallPart | undefined>(journal.length)
  for (const part of parts) if (part.faultEntries) origins.fill(part, ...part.faultEntries)
  for (const { index, at, cause } of journal) {
    const delivered = deliveries.get(index)
    for (const part of delivered ?? []) part.deliveredAt = at
    origins[index] =
      delivered?.at(-1) ?? origins[index] ?? (cause === null ? undefined : origins[cause])
  }
  for (const part of parts) {
    if (part.sentIn === null) continue
    // The reply to a file call is sent and delivered in one event, and is not its own cause.
    const earlier = deliveries
      .get(part.sentIn)
      ?.findLast(({ sequence }) => sequence < part.sequence)
    part.causedBy = (earlier ?? origins[part.sentIn])?.sequence
  }
}
