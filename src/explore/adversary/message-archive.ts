import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { IndexedMessage } from '../../simulation/transport/pinned-network.ts'

/** A message that was sent, with its position on its link and its time. */
export interface ArchivedMessage extends IndexedMessage {
  readonly nth: number
  readonly sentAt: Micros
}

/**
 * Keeps one message for each type, link and epoch of the sender, so that rare types and short
 * epochs are sampled as often as heartbeats. An epoch ends when the sender restarts or changes its
 * role.
 */
export class MessageArchive {
  /** By type, then by link: the latest message of each epoch, oldest first. */
  private readonly byType = new Map<
    string,
    Map<string, { epoch: number; sent: ArchivedMessage }[]>
  >()

  /** Whether no message of this type has been archived on this link in this epoch. */
  isFirst({ from, to, message }: IndexedMessage, epoch: number): boolean {
    return this.byType.get(message.type)?.get(`${from}>${to}`)?.at(-1)?.epoch !== epoch
  }

  /** Archives a message, replacing an earlier one from the same epoch. */
  add(sent: ArchivedMessage, epoch: number): void {
    const { from, to, message } = sent
    const byLink = this.byType.get(message.type) ?? new Map()
    this.byType.set(message.type, byLink)
    const epochs = byLink.get(`${from}>${to}`) ?? []
    byLink.set(`${from}>${to}`, epochs)
    if (epochs.at(-1)?.epoch === epoch) epochs.pop()
    epochs.push({ epoch, sent })
  }

  /** Samples `count` messages from or to a node, with a bias towards recent epochs. */
  sample(random: Random, node: number, count: number, isOneType: boolean): ArchivedMessage[] {
    const touchesNode = ({ from, to }: IndexedMessage) => from === node || to === node
    let types = [...this.byType.values()]
      .map((byLink) => [...byLink.values()].filter(([first]) => touchesNode(first!.sent)))
      .filter((links) => links.length > 0)
    if (types.length === 0) return []
    if (isOneType) types = [random.pick(types)]
    return Array.from({ length: count }, () => {
      const epochs = random.pick(random.pick(types))
      return random.pick(random.chance(1, 2) ? epochs.slice(-2) : epochs).sent
    })
  }
}
