/**
 * Partitions that follow the protocol's rounds instead of the clock, as in Twins (Bano et al.,
 * OPODIS 2021). A design bug often needs another quorum in each of several consecutive rounds. A
 * timed partition would have to change within each gap between them. Here every round draws its own,
 * so the odds of a sequence of quorums do not depend on the protocol's timing.
 *
 * A round is a broadcast, together with the broadcasts of the same class (message type) that other
 * nodes make at about the same time. Its partition loses only the round's own messages. Replies pass,
 * and concurrent instances of the protocol do not disturb each other.
 */
import { appendTo } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { OutgoingMessage, RunContext } from './run-context.ts'

/**
 * The servers that are on the side of the node that starts a round. With `starter`, no other server
 * receives any of the round's messages.
 */
export type Reach = 'all' | 'majority' | 'minority' | 'starter'

export interface RoundStrategy {
  /** Each round draws one of these. */
  readonly reaches: readonly Reach[]
  /** The message types whose rounds all have the reach `starter`. */
  readonly hiddenTypes: readonly string[]
}

interface Round {
  readonly startedAt: Micros
  readonly senders: number[]
  readonly reach: Reach
  /** The indexes of the nodes on the starter's side. */
  readonly side: readonly number[]
}

interface ClassState {
  /** Whether some step has sent this class to several servers. */
  isBroadcast: boolean
  lastSent: OutgoingMessage
  round: Round | null
}

/** For how many typical latencies other nodes can join a round. */
const roundLatencies = 3

export class RoundPartitions {
  private readonly context: RunContext
  private readonly strategy: RoundStrategy
  /** The indexes of the servers of each kind, such as acceptors. Each kind has its own majority. */
  private readonly serversByKind = new Map<string, number[]>()
  private readonly classes: (ClassState | undefined)[] = []

  constructor(context: RunContext, strategy: RoundStrategy) {
    this.context = context
    this.strategy = strategy
    for (const [index, { spec }] of context.simulation.hosts.entries())
      if (context.isServer[index]) appendTo(this.serversByKind, spec.definition.kind, index)
  }

  /** Observes a message that is being sent, and returns whether it is lost. */
  loses(sent: OutgoingMessage): boolean {
    const { isServer, outages } = this.context
    const round = isServer[sent.to] ? this.assignRound(sent) : null
    if (round === null || round.reach === 'all') return false
    const isSenderInside = round.reach === 'starter' || round.side.includes(sent.from)
    return round.side.includes(sent.to) !== isSenderInside && outages.canLose(sent)
  }

  private assignRound(sent: OutgoingMessage): Round | null {
    // The first message may begin a broadcast, and some protocols make only one of each class.
    const state = (this.classes[sent.messageClass] ??= {
      isBroadcast: false,
      lastSent: sent,
      round: this.drawRound(sent),
    })
    const { lastSent, round } = state
    state.lastSent = sent
    if (lastSent.from === sent.from && lastSent.sentAt === sent.sentAt)
      state.isBroadcast ||= lastSent.to !== sent.to
    else if (round !== null && state.isBroadcast && this.canJoin(round, sent))
      round.senders.push(sent.from)
    else state.round = state.isBroadcast ? this.drawRound(sent) : null
    return state.round
  }

  private canJoin({ startedAt, senders }: Round, { from, sentAt }: OutgoingMessage): boolean {
    const { typicalLatency } = this.context.faultModel.deliveries
    return sentAt - startedAt < roundLatencies * typicalLatency && !senders.includes(from)
  }

  private drawRound({ from, message, sentAt }: OutgoingMessage): Round {
    const { random } = this.context
    const { hiddenTypes, reaches } = this.strategy
    const reach = hiddenTypes.includes(message.type) ? 'starter' : random.pick(reaches)
    const side = [from]
    if (reach === 'majority' || reach === 'minority')
      for (const servers of this.serversByKind.values()) {
        const majority = Math.floor(servers.length / 2) + 1
        const size = reach === 'majority' ? majority : Math.max(1, servers.length - majority)
        const others = servers.filter((server) => server !== from)
        side.push(...random.sample(others, servers.includes(from) ? size - 1 : size))
      }
    return { startedAt: sentAt, senders: [from], reach, side }
  }
}
