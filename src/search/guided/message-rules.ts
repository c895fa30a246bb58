import type { Micros } from '../../simulator/kernel/time.ts'
import type { DeliveryDecision } from '../../simulator/simulation/transport/pinned-network.ts'
import { Quota } from './quota.ts'
import { drawDuration, drawOneIn, type OutgoingMessage, type RunContext } from './run-context.ts'

/**
 * `delay` gives each message its own delay. `hold` makes all messages arrive together when the
 * rule expires, so that they race. `duplicate` delivers a message on time and again later.
 */
export type MessageAction = 'lose' | 'delay' | 'hold' | 'duplicate'

/** Which messages share a rule. A class is a message type. With `message`, none do. */
export type RuleScope = 'class and link' | 'class and receiver' | 'class' | 'link' | 'message'

export interface MessageRuleStrategy {
  readonly scope: RuleScope
  /** One in this many groups of messages gets a rule. */
  readonly ruleOneIn: number
  /** The actions that rules are drawn from. */
  readonly actions: readonly MessageAction[]
  /** The longest time in µs until all rules are drawn again. */
  readonly periodMax: Micros
  /** The longest extra delay in µs, unless the link allows less. */
  readonly delayMax: Micros
  /** Whether messages from and to clients are affected. */
  readonly includesClients: boolean
}

/** The decision to drop a message. */
export const lost: DeliveryDecision = { arrivals: [] }

/**
 * Loses, delays or duplicates groups of messages, such as those of one type on one link, for a
 * while. Random loss almost never removes every retry of one message while all others arrive; a
 * rule does.
 */
export class MessageRules {
  private readonly context: RunContext
  private readonly strategy: MessageRuleStrategy
  private readonly actionsByGroup = new Map<number, MessageAction | null>()
  private periodEnd: Micros = 0
  /** Replies to duplicates get duplicated too. The quota ends that exponential growth. */
  private readonly duplicates: Quota

  constructor(context: RunContext, strategy: MessageRuleStrategy) {
    this.context = context
    this.strategy = strategy
    this.duplicates = new Quota(40, 150, context.end)
  }

  /** Returns `null` to leave the message to the network. */
  decide(sent: OutgoingMessage): DeliveryDecision | null {
    const { faultModel, outages, random, isServer, end } = this.context
    const { from, to, sentAt } = sent
    if (!this.strategy.includesClients && !(isServer[from] && isServer[to])) return null
    const action = this.selectAction(sent)
    if (action === null) return null
    const limits = faultModel.deliveries.getLimits(from, to)
    if (action === 'lose') return outages.canLose(sent) ? lost : null
    if (!(action === 'duplicate' ? limits.canDuplicate : outages.canDelay(sent))) return null
    // A normal latency of the link, drawn from a random 32-bit word.
    const latency = limits.behaviour.latency(random.word())
    const extraDelay = action === 'hold' ? this.periodEnd - sentAt : this.drawDelay()
    const late = Math.min(latency + extraDelay, limits.delayMax, end - sentAt)
    if (late <= latency) return null
    if (action !== 'duplicate') return { arrivals: [late] }
    if (!this.duplicates.isAvailable(sentAt)) return null
    this.duplicates.use()
    return { arrivals: [latency, late] }
  }

  private drawDelay(): Micros {
    const { faultModel, random } = this.context
    return random.chance(1, 2)
      ? random.int(0, this.strategy.delayMax)
      : drawDuration(random, faultModel.deliveries.typicalLatency, this.strategy.delayMax)
  }

  private selectAction(sent: OutgoingMessage): MessageAction | null {
    const { scope, periodMax } = this.strategy
    if (sent.sentAt >= this.periodEnd) {
      this.actionsByGroup.clear()
      this.periodEnd = sent.sentAt + this.context.random.int(Math.ceil(periodMax / 2), periodMax)
    }
    if (scope === 'message') return this.drawAction()
    const group = this.getGroup(scope, sent)
    let action = this.actionsByGroup.get(group)
    if (action === undefined) this.actionsByGroup.set(group, (action = this.drawAction()))
    return action
  }

  private drawAction(): MessageAction | null {
    const { ruleOneIn, actions } = this.strategy
    return drawOneIn(this.context.random, ruleOneIn) ? this.context.random.pick(actions) : null
  }

  private getGroup(
    scope: Exclude<RuleScope, 'message'>,
    { from, to, messageClass }: OutgoingMessage,
  ): number {
    const count = this.context.nodes.length
    switch (scope) {
      case 'class and link':
        return (messageClass * count + from) * count + to
      case 'class and receiver':
        return messageClass * count + to
      case 'class':
        return messageClass
      case 'link':
        return from * count + to
      default:
        return scope satisfies never
    }
  }
}
