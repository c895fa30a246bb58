import type { Tolerance } from '../../conformance/fault-profiles.ts'
import { formatRoundedTime } from '../../explore/explain/event-text.ts'
import { increment } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { findCurrentNode } from '../run/incarnation.ts'
import { formatHangAdvice, mustRequestsSettle, settlingProperty } from './hanging-requests.ts'
import { createViolation } from './model.ts'

/** One call of the adapter's `submit` or `remove`. Times are in µs. */
interface Update {
  readonly node: string
  readonly f: 'submit' | 'remove'
  readonly item: string
  readonly calledAt: Micros
  /** When a read of its replica first showed its effect. */
  seenAt?: Micros
}

/** The updates of one run that have not settled, and whether their own replicas show their effect. */
export class OpenUpdates {
  private readonly open = new Set<Update>()
  private readonly removalCounts = new Map<string, number>()

  /** Returns the function to call once the update has settled. */
  add(update: Update): () => void {
    this.open.add(update)
    if (update.f === 'remove') increment(this.removalCounts, update.item)
    return () => this.open.delete(update)
  }

  /**
   * Returns the function that takes the result of a read which begins now. An earlier read may lack
   * an item because the replica had yet to receive it.
   */
  beginRead(node: string): (items: readonly string[], now: Micros) => void {
    const unseen = [...this.open].filter((it) => it.node === node && it.seenAt === undefined)
    return (items, now) => {
      for (const update of unseen) if (this.hasEffect(update, items)) update.seenAt ??= now
    }
  }

  /**
   * Calls `pause` until the updates that have taken effect have settled.
   * @throws a violation if one is still open `deadline` µs after that.
   */
  async requireSettled(
    tolerates: Tolerance,
    deadline: Micros,
    pause: () => Promise<unknown>,
  ): Promise<void> {
    const { environment } = findCurrentNode()!.instance
    for (const update of this.open)
      while (
        update.seenAt !== undefined &&
        this.open.has(update) &&
        mustRequestsSettle(tolerates)
      ) {
        if (environment.now >= update.seenAt + deadline) throw createHangViolation(update, deadline)
        await pause()
      }
  }

  /** Of two removals of one item, either may have been ignored. */
  private hasEffect({ f, item }: Update, items: readonly string[]): boolean {
    if (f === 'submit') return items.includes(item)
    return !items.includes(item) && this.removalCounts.get(item) === 1
  }
}

function createHangViolation(update: Update, deadline: Micros): Error {
  const { node, f, item, calledAt, seenAt } = update
  const essence = `The ${f} of ${item} is called on ${node} at ${formatRoundedTime(calledAt)}, and does not settle, although a read of ${node} shows its effect at ${formatRoundedTime(seenAt!)}.`
  return createViolation(settlingProperty, `${essence}\n${formatHangAdvice(deadline)}`, essence)
}
