import type { Micros } from '../../simulator/kernel/time.ts'
import { listCutPairs, type PartitionShape } from '../../simulator/network/partition.ts'
import { drawOneIn, type OutgoingMessage, type RunContext } from './run-context.ts'

export interface LossyPartitionStrategy {
  /** One in this many of a partition's links stays intact; 0 for none. */
  readonly sparesLinkOneIn: number
  /** The longest time in µs between the start of a partition and the failure of one of its links. */
  readonly staggerMax: Micros
}

/**
 * A partition that loses messages as they are sent, instead of cutting links. Unlike a `partition`
 * fault, it lets through late messages that are already in flight, and can let the replies to them
 * through: a stale acknowledgement harms only a leader that receives nothing newer.
 */
export class LossyPartition {
  /** When it ends, in µs. */
  until: Micros = 0
  /** The index of the node that it is aimed at. */
  target = -1
  private readonly context: RunContext
  private readonly strategy: LossyPartitionStrategy
  /** When each link starts losing messages, by `from · nodeCount + to`. */
  private readonly failureTimes = new Map<number, Micros>()

  constructor(context: RunContext, strategy: LossyPartitionStrategy) {
    this.context = context
    this.strategy = strategy
  }

  /** Replaces the current partition. Times are in µs. */
  begin(cut: PartitionShape, target: number, at: Micros, lasts: Micros): void {
    const { random, nodes } = this.context
    const { sparesLinkOneIn, staggerMax } = this.strategy
    this.until = at + lasts
    this.target = target
    this.failureTimes.clear()
    for (const pair of listCutPairs(cut, nodes)) {
      const from = nodes.indexOf(pair[0])
      const to = nodes.indexOf(pair[1])
      // Both directions of a link fail together.
      const failsAt =
        this.failureTimes.get(to * nodes.length + from) ??
        (drawOneIn(random, sparesLinkOneIn)
          ? this.until
          : at + (random.chance(1, 2) ? random.int(0, staggerMax) : 0))
      this.failureTimes.set(from * nodes.length + to, failsAt)
    }
  }

  /** Whether a message sent now on this link is lost. */
  loses(sent: OutgoingMessage): boolean {
    const { from, to, sentAt: now } = sent
    if (now >= this.until) return false
    const { nodes, outages } = this.context
    return (
      now >= (this.failureTimes.get(from * nodes.length + to) ?? this.until) &&
      outages.canLose(sent)
    )
  }
}
