import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { OutgoingMessage } from './run-context.ts'

/** A message that may be delivered late. */
export interface ArchivedMessage {
  readonly sent: OutgoingMessage
  /** The sender's epoch (its number of restarts and role changes) when it was sent. */
  readonly epoch: number
  /** The latest time in µs at which it may arrive. */
  readonly expiresAt: Micros
  /** Whether it has been delivered, so that another delivery is a duplicate. */
  wasDelivered: boolean
}

/**
 * Stores messages for late delivery. It keeps the first and the latest one for each class (message
 * type), link and epoch of the sender, so that rare classes and short epochs are sampled as often
 * as heartbeats.
 */
export class MessageArchive {
  /** By class, then by link: the messages, oldest first. */
  private readonly byClass = new Map<number, Map<number, ArchivedMessage[]>>()
  private readonly nodeCount: number

  constructor(nodeCount: number) {
    this.nodeCount = nodeCount
  }

  /** Whether no message of this class has been archived on this link in this epoch. */
  isFirst({ from, to, messageClass }: OutgoingMessage, epoch: number): boolean {
    const archived = this.byClass.get(messageClass)?.get(from * this.nodeCount + to)
    return archived?.at(-1)?.epoch !== epoch
  }

  /** Archives a message, replacing the latest one of its epoch unless that is also the first. */
  add(message: ArchivedMessage): void {
    const { from, to, messageClass } = message.sent
    const link = from * this.nodeCount + to
    if (!this.byClass.has(messageClass)) this.byClass.set(messageClass, new Map())
    const byLink = this.byClass.get(messageClass)!
    const epochs = byLink.get(link)
    if (epochs === undefined) byLink.set(link, [message])
    else if (epochs.at(-2)?.epoch === message.epoch) epochs[epochs.length - 1] = message
    else epochs.push(message)
  }

  /** Lists the archived messages of one class on one link, oldest first. */
  list(messageClass: number, from: number, to: number): readonly ArchivedMessage[] {
    return this.byClass.get(messageClass)?.get(from * this.nodeCount + to) ?? []
  }

  /**
   * Samples `count` unexpired messages on the links that `isSelected` accepts, with a bias towards
   * recent epochs.
   */
  sample(
    random: Random,
    isSelected: (sent: OutgoingMessage) => boolean,
    { count, isOneClass, now }: { count: number; isOneClass: boolean; now: Micros },
  ): ArchivedMessage[] {
    let classes: ArchivedMessage[][][] = []
    for (const byLink of this.byClass.values()) {
      const links: ArchivedMessage[][] = []
      for (const [link, epochs] of byLink) {
        while (epochs.length > 0 && epochs[0]!.expiresAt <= now) epochs.shift()
        if (epochs.length === 0) byLink.delete(link)
        else if (isSelected(epochs[0]!.sent)) links.push(epochs)
      }
      if (links.length > 0) classes.push(links)
    }
    if (classes.length === 0) return []
    if (isOneClass) classes = [random.pick(classes)]
    const sampled = new Set<ArchivedMessage>()
    for (let left = count; left > 0; left--) {
      const epochs = random.pick(random.pick(classes))
      sampled.add(random.pick(random.chance(1, 2) ? epochs.slice(-3) : epochs))
    }
    return [...sampled]
  }
}
