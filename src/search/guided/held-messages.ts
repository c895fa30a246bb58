/**
 * Looks for bugs in which a message arrives in a state that it was not meant for. It holds messages,
 * or copies of them, and releases one when its receiver takes a rare step, such as giving up a lease.
 *
 * In a protocol with heartbeats, the next message would repair the damage before any property saw
 * it. So a node on which a late message has a rare effect may then be cut off for a while, during
 * which all other messages arrive on time, and the other nodes move on.
 */

import { appendTo } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeView } from '../../simulator/properties/property.ts'
import type { DeliveryDecision } from '../../simulator/simulation/transport/pinned-network.ts'
import { EffectTracker } from './effect-tracker.ts'
import type { LateDeliveries, RetainedMessage } from './late-deliveries.ts'
import { lost } from './message-rules.ts'
import { Quota } from './quota.ts'
import {
  delayMin,
  drawDuration,
  drawOneIn,
  type OutgoingMessage,
  type RunContext,
} from './run-context.ts'

/** A class is a message type. */
export interface HoldStrategy {
  /** The classes whose messages are held: all, the common ones, or a random half. */
  readonly classes: 'all' | 'common' | 'half'
  /** The percentage of their messages that is held. */
  readonly percent: number
  /** Whether messages from and to clients are held too, which leaves the servers less to do. */
  readonly includesClients: boolean
  /** Whether messages that have arrived may be released again. */
  readonly repeats: boolean
  /** Whether a message is released only after a later one on its link has overtaken it. */
  readonly awaitsOvertaking: boolean
  /** Whether each sender of the chosen class has a message released, as a quorum would need. */
  readonly releasesAllSenders: boolean
  /** Whether the choice favours recent messages. */
  readonly prefersRecent: boolean
  /**
   * The links of a node that are cut after a late message has had a rare effect on its state. With
   * `both`, each of its steps then releases a message, so it may not notice that it is alone.
   */
  readonly cuts: 'none' | 'incoming' | 'both'
}

/** The first this many steps with one effect are rare. After them, the probability falls as 1/n. */
const rareStepCount = 4
/** A class is common if at least one in this many messages has it. */
const commonClassOneIn = 20
/** With `prefersRecent`: the odds of passing over a message for the one before it. */
const skipsOneIn = 3
/** The range of the time for which a node is cut off, as fractions of the time with faults. */
const cutFractionMin = 1 / 24
const cutFractionMax = 1 / 5

export class HeldMessages {
  private readonly context: RunContext
  private readonly strategy: HoldStrategy
  private readonly late: LateDeliveries
  /** By node index. */
  private readonly effects: EffectTracker[]
  /** By receiver, then by `class · nodeCount + sender`: the messages, oldest first. */
  private readonly queues: readonly Map<number, RetainedMessage[]>[]
  /** By `from · nodeCount + to`: the position on the link of the last message that was on time. */
  private readonly lastOnTime = new Map<number, number>()
  /** By message class. */
  private readonly classCounts: number[] = []
  private readonly isInHalf: boolean[] = []
  private sendCount = 0
  /** The node that is cut off, and until when, in µs. */
  private cut = { node: -1, until: 0 }
  /** A released message may cause a rare step, which releases another. The quota damps that. */
  private readonly quota: Quota

  constructor(context: RunContext, strategy: HoldStrategy, late: LateDeliveries) {
    this.context = context
    this.strategy = strategy
    this.late = late
    this.effects = context.nodes.map(() => new EffectTracker(context.nodes))
    this.queues = context.nodes.map(() => new Map())
    this.quota = new Quota(60, 300, context.end)
  }

  /**
   * Decides the delivery of a message that is being sent; `null` leaves it to the network.
   * @param isPartitioned Whether an emulated partition would lose it.
   */
  decide(sent: OutgoingMessage, isPartitioned: boolean): DeliveryDecision | null {
    const { from, to, nth, messageClass } = sent
    const { length } = this.context.nodes
    this.effects[from]!.onSend(messageClass)
    if (!this.late.canRetain(sent)) return isPartitioned ? lost : null
    const decision = this.shouldHold(sent, isPartitioned) ? this.hold(sent) : null
    if (decision === null) this.lastOnTime.set(from * length + to, nth)
    const mayRelease =
      decision === null ? this.strategy.repeats : this.context.outages.canDelay(sent)
    const retained = mayRelease ? this.late.retain(sent, decision === lost) : null
    if (retained !== null) appendTo(this.queues[to]!, messageClass * length + from, retained)
    return decision
  }

  /** Called after a node has handled an event, crashed or started. */
  onEvent({ index, state, up }: NodeView, now: Micros): void {
    const { random, nodes, end } = this.context
    const { cuts } = this.strategy
    if (!up) {
      // Every step is new to the next incarnation.
      this.effects[index] = new EffectTracker(nodes)
      return
    }
    const { count, changesState } = this.effects[index]!.onStep(state)
    if (count === 0) return
    if (now < this.cut.until && cuts === 'both') {
      if (index === this.cut.node) this.release(index, now)
      return
    }
    if (count > rareStepCount && !random.chance(rareStepCount, count)) return
    const isAffected = changesState && this.late.arrivesAt(index, now)
    if (isAffected && now >= this.cut.until && cuts !== 'none') {
      const duration = drawDuration(random, cutFractionMin * end, cutFractionMax * end)
      this.cut = { node: index, until: now + duration }
    }
    this.release(index, now)
  }

  private shouldHold(sent: OutgoingMessage, isPartitioned: boolean): boolean {
    const { random, isServer } = this.context
    const { percent, includesClients, cuts } = this.strategy
    const { from, to, sentAt, messageClass } = sent
    const cutNode = sentAt < this.cut.until ? this.cut.node : null
    if (cuts === 'both' && from === cutNode) return true
    // The reply to a late message carries its effect to the next node.
    if (this.late.arrivesAt(from, sentAt)) return false
    if (cutNode !== null) return to === cutNode
    if (isPartitioned) return true
    if (!includesClients && !(isServer[from] && isServer[to])) return false
    return this.selectClass(messageClass) && random.chance(percent, 100)
  }

  private selectClass(messageClass: number): boolean {
    switch (this.strategy.classes) {
      case 'all':
        return true
      case 'common':
        this.classCounts[messageClass] = (this.classCounts[messageClass] ?? 0) + 1
        return this.classCounts[messageClass] * commonClassOneIn >= ++this.sendCount
      case 'half':
        this.isInHalf[messageClass] ??= this.context.random.chance(1, 2)
        return this.isInHalf[messageClass]
    }
  }

  /**
   * A held message that is never released is lost. If its link loses nothing, it arrives as late
   * as it may instead, and only a copy of it can be released earlier.
   */
  private hold(sent: OutgoingMessage): DeliveryDecision | null {
    const { faultModel, outages, random, end } = this.context
    const { loss, delayMax, behaviour } = faultModel.deliveries.getLimits(sent.from, sent.to)
    if (loss !== null) return outages.canLose(sent) ? lost : null
    const delay = Math.min(delayMax, end - sent.sentAt)
    const isLate = delay > behaviour.latency(random.word())
    return isLate && outages.canDelay(sent) ? { arrivals: [delay] } : null
  }

  /** Each class and sender is equally likely, so that heartbeats do not crowd out the others. */
  private release(node: number, now: Micros): void {
    if (!this.quota.isAvailable(now)) return
    const queues: RetainedMessage[][] = []
    for (const queue of this.queues[node]!.values()) {
      while (queue.length > 0 && queue[0]!.expiresAt <= now) queue.shift()
      if (queue.length > 0 && this.isReleasable(queue[0]!)) queues.push(queue)
    }
    if (queues.length === 0) return
    const chosen = this.context.random.pick(queues)
    const { messageClass } = chosen[0]!.sent
    for (const queue of this.strategy.releasesAllSenders ? queues : [chosen])
      if (queue[0]!.sent.messageClass === messageClass) this.releaseFrom(queue)
  }

  /** The message arrives before any response to the current step can. */
  private releaseFrom(queue: RetainedMessage[]): void {
    const {
      random,
      faultModel: { deliveries },
    } = this.context
    const { prefersRecent, repeats } = this.strategy
    let index = queue.findLastIndex((message) => this.isReleasable(message))
    if (prefersRecent) while (index > 0 && drawOneIn(random, skipsOneIn)) index--
    else index = random.int(0, index)
    const message = queue[index]!
    const { canDuplicate } = deliveries.getLimits(message.sent.from, message.sent.to)
    if (!(repeats && canDuplicate)) queue.splice(index, 1)
    this.late.deliver(message, delayMin + random.int(0, deliveries.typicalLatency >> 1), this.quota)
  }

  private isReleasable({ sent: { from, to, nth } }: RetainedMessage): boolean {
    if (!this.strategy.awaitsOvertaking) return true
    return nth < (this.lastOnTime.get(from * this.context.nodes.length + to) ?? 0)
  }
}
