import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage } from '../../node/context.ts'
import {
  type DeliveryDecision,
  type DeliveryPolicy,
  type IndexedMessage,
  LinkMessageCounter,
  type Pin,
  type SentMessage,
} from '../../simulation/transport/pinned-network.ts'
import { ChangedArrivals } from './changed-arrivals.ts'
import type { FaultInjectionStrategy } from './fault-injection-strategy.ts'

interface HeldMessage extends IndexedMessage {
  /** The message's position among those sent on its link. */
  readonly nth: number
}

const withheld: DeliveryDecision = { arrivals: [] }

/**
 * Holds a sample of server-to-server messages for later delivery, and counts the messages that each
 * server sends.
 */
export class HeldMessages implements DeliveryPolicy {
  /** Messages sent by each node since the last reset, by node index. */
  private readonly sendCounts: Int32Array
  private readonly held: HeldMessage[][]
  private readonly arrivals = new ChangedArrivals()
  private readonly counts: LinkMessageCounter
  private readonly isServer: readonly boolean[]
  private readonly random: Random
  private readonly strategy: FaultInjectionStrategy

  constructor(isServer: readonly boolean[], random: Random, strategy: FaultInjectionStrategy) {
    this.isServer = isServer
    this.random = random
    this.strategy = strategy
    this.sendCounts = new Int32Array(isServer.length)
    this.held = isServer.map(() => [])
    this.counts = new LinkMessageCounter(isServer.length)
  }

  /**
   * Decides the delivery of a message that is being sent; `null` leaves it to the network. `call`
   * is the id of the RPC that the message belongs to.
   */
  next(from: number, to: number, message: AnyMessage, call: number): DeliveryDecision | null {
    const nth = this.counts.next(from, to)
    if (from === to || !this.isServer[from] || !this.isServer[to]) return null
    this.sendCounts[from]!++
    const { random, strategy } = this
    if (strategy.holdsOneIn === 0 || !random.chance(1, strategy.holdsOneIn)) return null
    this.held[to]!.push({ from, to, message, call, nth })
    if (!random.chance(strategy.withholdsPercent, 100)) return null
    this.arrivals.withhold({ from, to, nth })
    return withheld
  }

  /** Removes a random held message addressed to `to`, and records its arrival time in µs. */
  take(to: number, arrival: Micros): IndexedMessage | null {
    const held = this.held[to]!
    if (held.length === 0) return null
    const [message] = held.splice(this.random.int(0, held.length - 1), 1) as [HeldMessage]
    this.arrivals.add(message, arrival)
    return message
  }

  /** Returns the index of the node that has sent the most messages since the last reset. */
  findBusiestSender(): number {
    const { sendCounts } = this
    let busiestIndex = 0
    for (let index = 1; index < sendCounts.length; index++)
      if (sendCounts[index]! > sendCounts[busiestIndex]!) busiestIndex = index
    return busiestIndex
  }

  resetSendCounts(): void {
    this.sendCounts.fill(0)
  }

  /**
   * Returns the pins (fixed arrival times for individual messages) that reproduce these deliveries.
   */
  toPins(sent: readonly SentMessage[], nodes: readonly string[]): Pin[] {
    return this.arrivals.toPins(sent, nodes)
  }
}
