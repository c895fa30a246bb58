// Which open requests of the suites for logs and sync have taken effect, and how a hang is reported.

import { formatRoundedTime } from '../../../failures/explain/event-text.ts'
import { increment } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { type OpenRequest, settlingProperty } from './hanging-requests.ts'
import { createViolation } from './model.ts'

export type RequestKind = 'submit' | 'remove' | 'read'

/** One request to a replica. */
export interface ReplicaRequest extends OpenRequest {
  readonly kind: RequestKind
  /** In µs. */
  calledAt: Micros
  /** Set once the adapter's `submit` or `remove` is called. A removal first reads its replica. */
  item?: string
}

/** Notices when a replica's read shows the effect of its own open `submit` or `remove`. */
export class UpdateEffects {
  private readonly removalCounts = new Map<string, number>()

  noteCall(request: ReplicaRequest, item: string, now: Micros): void {
    request.item = item
    request.calledAt = now
    if (request.kind === 'remove') increment(this.removalCounts, item)
  }

  /**
   * Returns the function that takes the result of a read which begins now. An earlier read may lack
   * an item because the replica had yet to receive it.
   */
  beginRead(
    server: string,
    open: readonly ReplicaRequest[],
  ): (items: readonly string[], now: Micros) => void {
    const updates = open.filter((it) => it.server === server && it.item !== undefined)
    return (items, now) => {
      for (const update of updates) if (this.hasEffect(update, items)) update.seenAt ??= now
    }
  }

  /** Of two removals of one item, either may have been ignored. */
  private hasEffect({ kind, item }: ReplicaRequest, items: readonly string[]): boolean {
    if (kind === 'submit') return items.includes(item!)
    return !items.includes(item!) && this.removalCounts.get(item!) === 1
  }
}

export function createHangViolation(request: ReplicaRequest, advice: string): Error {
  const { server, kind, item, calledAt, seenAt } = request
  const subject = item === undefined ? 'A read' : `The ${kind} of ${item}`
  const effect =
    seenAt === undefined
      ? ''
      : `, although a read of ${server} shows its effect at ${formatRoundedTime(seenAt)}`
  const essence = `${subject} is called on ${server} at ${formatRoundedTime(calledAt)}, and does not settle${effect}.`
  return createViolation(settlingProperty, `${essence}\n${advice}`, essence)
}
