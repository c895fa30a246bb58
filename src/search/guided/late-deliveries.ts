import type { Micros } from '../../simulator/kernel/time.ts'
import { listCutPairs } from '../../simulator/network/partition.ts'
import type { ChangedArrivals } from './changed-arrivals.ts'
import type { Quota } from './quota.ts'
import type { OutgoingMessage, RunContext } from './run-context.ts'

/** A message that may be delivered late. */
export interface RetainedMessage {
  readonly sent: OutgoingMessage
  /** The latest time in µs at which it may arrive. */
  readonly expiresAt: Micros
  /** Whether it has been delivered, so that another delivery is a duplicate. */
  wasDelivered: boolean
  /** Whether a fault at its call found no copy to hit, and so would hit a late one in a replay. */
  missedCallFault: boolean
}

/**
 * Delivers messages at times that a tactic chooses after they were sent. It keeps to the limits of
 * each link, and to what a replay can reproduce, which knows every arrival when the message is sent.
 */
export class LateDeliveries {
  private readonly context: RunContext
  private readonly arrivals: ChangedArrivals
  /** By node index: when late messages arrive, in µs. */
  private readonly arrivalTimes: Set<Micros>[]
  /** The start of each partition of the plan, once for every link that it cuts. */
  private readonly cuts: readonly { at: Micros; from: number; to: number }[]
  /** When a partition last dropped a link's messages in flight, by `from · nodeCount + to`. */
  private readonly lastCuts = new Map<number, Micros>()
  /** The last message that was sent, if it was retained. */
  private lastSent: RetainedMessage | null = null
  /** Each message of a client allows one duplicate of some such message, which bounds the load. */
  private clientDuplicatesLeft = 0

  constructor(context: RunContext, arrivals: ChangedArrivals) {
    this.context = context
    this.arrivals = arrivals
    const { nodes, simulation } = context
    this.arrivalTimes = nodes.map(() => new Set())
    this.cuts = simulation.plan.faults.flatMap(({ at, fault }) => {
      const links = fault.type === 'partition' ? listCutPairs(fault.cut, nodes) : []
      return links.map(([from, to]) => ({ at, from: nodes.indexOf(from), to: nodes.indexOf(to) }))
    })
  }

  /** Whether a late message reaches the node at this time. What the node sends then is a reply. */
  arrivesAt(node: number, time: Micros): boolean {
    return this.arrivalTimes[node]!.has(time)
  }

  /** In a replay, a partition or a delay fault would also hit the late copies of a message. */
  canRetain(sent: OutgoingMessage): boolean {
    const { simulation } = this.context
    return (
      !simulation.components.network.isBlocked(sent.from, sent.to) && !simulation.mayDelay(sent)
    )
  }

  /**
   * Retains the message that is being sent; `null` if its link does not let it arrive late.
   * @param isWithheld Whether it is not delivered on time.
   */
  retain(sent: OutgoingMessage, isWithheld: boolean): RetainedMessage | null {
    const { faultModel, end } = this.context
    const { delay, canDuplicate, delayMax } = faultModel.deliveries.getLimits(sent.from, sent.to)
    if (isWithheld ? delay === null : !canDuplicate) return null
    const expiresAt = Math.min(sent.sentAt + delayMax, end, this.findNextCut(sent) - 1)
    this.lastSent = { sent, expiresAt, wasDelivered: !isWithheld, missedCallFault: false }
    return this.lastSent
  }

  /** Delivers a message after `delay` µs, if the link allows that. Returns whether it does. */
  deliver(message: RetainedMessage, delay: Micros, quota: Quota): boolean {
    const { simulation, faultModel, random, isServer } = this.context
    if (simulation.components.transmission.faultsStoppedAt !== null) return false
    const { sent, expiresAt, wasDelivered } = message
    const { canDuplicate, behaviour } = faultModel.deliveries.getLimits(sent.from, sent.to)
    const arrival = simulation.findIdleTime(
      Math.max(simulation.now + delay, sent.sentAt + behaviour.latency(random.word())),
    )
    if (arrival > expiresAt || (wasDelivered && !canDuplicate)) return false
    if (this.isFaultedInReplay(message)) return false
    if (wasDelivered && !isServer[sent.from]) {
      if (this.clientDuplicatesLeft === 0) return false
      this.clientDuplicatesLeft--
    }
    message.wasDelivered = true
    quota.use()
    simulation.deliverLater(arrival - simulation.now, sent)
    this.arrivals.add(sent, arrival)
    this.arrivalTimes[sent.to]!.add(arrival)
    return true
  }

  /** Called for each message, before a tactic can retain it. */
  onSend({ from }: OutgoingMessage): void {
    if (!this.context.isServer[from]) this.clientDuplicatesLeft++
    this.lastSent = null
  }

  /** Called when a partition has dropped the messages in flight on the blocked links. */
  onCutInFlight(): void {
    const { simulation, nodes } = this.context
    for (const from of nodes.keys())
      for (const to of nodes.keys())
        if (simulation.components.network.isBlocked(from, to))
          this.lastCuts.set(from * nodes.length + to, simulation.now)
  }

  /** Called when the last message was lost before the fault at its call could drop or hold it. */
  onCallFaultMissed(): void {
    if (this.lastSent !== null) this.lastSent.missedCallFault = true
  }

  /** Returns when the plan next cuts the message's link, so that no quota goes to a lost copy. */
  private findNextCut({ from, to, sentAt }: OutgoingMessage): Micros {
    let next = Infinity
    for (const cut of this.cuts)
      if (cut.from === from && cut.to === to && cut.at >= sentAt) next = Math.min(next, cut.at)
    return next
  }

  /**
   * A replay sends every copy together with the original, so a fault since then would hit a copy
   * that this run adds only now. Later faults hit it in both runs.
   */
  private isFaultedInReplay({ sent, missedCallFault }: RetainedMessage): boolean {
    const cutAt = this.lastCuts.get(sent.from * this.context.nodes.length + sent.to) ?? -1
    return cutAt >= sent.sentAt || missedCallFault
  }
}
