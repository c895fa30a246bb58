import { getOrCreate } from '../../simulator/data/collections.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { LateDeliveries, RetainedMessage } from './late-deliveries.ts'
import { Quota } from './quota.ts'
import {
  delayMin,
  drawDuration,
  drawOneIn,
  type OutgoingMessage,
  type RunContext,
} from './run-context.ts'

/**
 * A field `xOneIn` of n means that x happens with probability 1/n; 0 means never. A class is a
 * message type. A node's epoch ends when it restarts or changes its role. A burst is a batch of
 * archived messages that are delivered late.
 */
export interface StaleMessageStrategy {
  /** Odds that a class of messages is archived. */
  readonly archivesClassOneIn: number
  /** Odds that the first message of its class, link and epoch is not delivered on time. */
  readonly withholdsOneIn: number
  /** The most messages in one burst. */
  readonly burstMax: number
  /** Whether all messages of a burst have the same class. */
  readonly isBurstOneClass: boolean
  /** The longest time in µs over which the messages of a burst arrive. */
  readonly burstSpread: Micros
  /** Odds that a role change triggers a burst. */
  readonly burstsAtChangeOneIn: number
  /** Odds that a restart triggers a burst. */
  readonly burstsAtRestartOneIn: number
  /** The mean time in µs between bursts to an isolated server; `Infinity` for none. */
  readonly isolatedBurstInterval: Micros
  /**
   * Odds that the reply to a late message is lost. Otherwise it is delivered, even across a
   * `LossyPartition`.
   */
  readonly losesReplyOneIn: number
  /** Odds that a class of requests can get stale replies. */
  readonly answersClassOneIn: number
  /** Odds that a request of such a class gets them. A broadcast counts as one request. */
  readonly answersRequestOneIn: number
  /** Odds that a request that gets stale replies is lost. */
  readonly losesRequestOneIn: number
  /** Odds that a message is followed by the previous one of its class and receiver. */
  readonly overtakesOneIn: number
}

/** Fills the archive for a later phase of the run, and delivers nothing. */
export const archiveOnly: StaleMessageStrategy = {
  archivesClassOneIn: 1,
  withholdsOneIn: 0,
  burstMax: 1,
  isBurstOneClass: false,
  burstSpread: 1,
  burstsAtChangeOneIn: 0,
  burstsAtRestartOneIn: 0,
  isolatedBurstInterval: Infinity,
  losesReplyOneIn: 0,
  answersClassOneIn: 0,
  answersRequestOneIn: 0,
  losesRequestOneIn: 0,
  overtakesOneIn: 0,
}

/** The most stale replies to one request. */
const staleRepliesMax = 3

/**
 * Looks for stale-message bugs. It archives a sample of the messages between servers, and delivers
 * them in bursts when their sender or receiver has another role or incarnation. It also answers
 * requests with the replies to earlier ones, which arrive before the real replies can, and
 * delivers a message right after the one that should have superseded it.
 */
export class StaleMessages {
  private readonly context: RunContext
  private readonly late: LateDeliveries
  private strategy = archiveOnly
  /** By message class. */
  private isArchived: boolean[] = []
  /** By link: the class of the last message, until one is sent in the other direction. */
  private readonly unanswered = new Map<number, number>()
  /** By message class: the class that first followed it in the other direction. */
  private readonly replyClasses: number[] = []
  /** By message class. */
  private getsStaleReplies: boolean[] = []
  /** The decision for the last request, which also applies to the rest of its broadcast. */
  private lastRequest: { readonly sent: OutgoingMessage; readonly isAnswered: boolean } | null =
    null
  /** When an isolated server gets its next burst, in µs. */
  private nextBurstAt: Micros = 0
  /** By class of the reply, so that heartbeats leave enough for rare requests. */
  private readonly replyQuotas: Quota[] = []
  /** A late message may change a role, which triggers another burst. The quota damps that. */
  private readonly burstQuota: Quota
  private readonly archive: MessageArchive
  /** The latest archived message, by `class · nodeCount + receiver`. */
  private readonly latest: (RetainedMessage | undefined)[] = []

  constructor(context: RunContext, late: LateDeliveries) {
    this.context = context
    this.late = late
    this.burstQuota = new Quota(60, 300, context.end)
    this.archive = new MessageArchive(context.nodes.length)
  }

  /** Begins a phase. With `null`, messages are only archived. */
  setStrategy(phaseStrategy: StaleMessageStrategy | null): void {
    this.strategy = phaseStrategy ?? archiveOnly
    this.isArchived = []
    this.getsStaleReplies = []
  }

  /**
   * Archives a message that is being sent, and returns whether it is lost for now.
   * @param isCut Whether an emulated partition would lose it.
   * @param epoch The sender's epoch: its number of restarts and role changes.
   */
  onSend(sent: OutgoingMessage, isCut: boolean, epoch: number): boolean {
    const { outages, random, nodes, isServer } = this.context
    const { from, to, messageClass, sentAt } = sent
    if (!isServer[from] || !isServer[to]) return isCut
    const canLose = outages.canLose(sent)
    const isReplyToLate = this.late.arrivesAt(from, sentAt)
    let isLost = isReplyToLate ? canLose && drawOneIn(random, this.strategy.losesReplyOneIn) : isCut
    if (this.strategy.answersClassOneIn > 0 && this.deliverStaleReplies(sent))
      isLost ||= canLose && drawOneIn(random, this.strategy.losesRequestOneIn)
    this.isArchived[messageClass] ??= drawOneIn(random, this.strategy.archivesClassOneIn)
    if (!this.isArchived[messageClass] || !this.late.canRetain(sent)) return isLost
    // A withheld message may never be sampled, so the link must allow its loss.
    isLost ||=
      canLose &&
      drawOneIn(random, this.strategy.withholdsOneIn) &&
      this.archive.isFirst(sent, epoch)
    if (!isLost && drawOneIn(random, this.strategy.overtakesOneIn)) this.deliverOvertaken(sent)
    const retained = this.late.retain(sent, isLost)
    if (retained !== null) {
      this.archive.add(Object.assign(retained, { epoch }))
      this.latest[messageClass * nodes.length + to] = retained
    }
    return isLost
  }

  onRoleChange(node: number): void {
    const { random, nodes } = this.context
    const { burstsAtChangeOneIn } = this.strategy
    if (drawOneIn(random, burstsAtChangeOneIn)) this.deliverBurst(node)
    if (drawOneIn(random, 2 * burstsAtChangeOneIn))
      this.deliverBurst(random.int(0, nodes.length - 1))
  }

  onRestart(node: number): void {
    if (drawOneIn(this.context.random, this.strategy.burstsAtRestartOneIn)) this.deliverBurst(node)
  }

  /** Called after each event while a server is isolated. Sends it a burst now and then. */
  whileIsolated(node: number, now: Micros): void {
    const interval = this.strategy.isolatedBurstInterval
    if (now < this.nextBurstAt || !Number.isFinite(interval)) return
    this.nextBurstAt = now + this.context.random.int(0, 2 * interval)
    this.deliverBurst(node)
  }

  /** Delivers the message that this one overtakes, when this one has probably arrived. */
  private deliverOvertaken({ to, messageClass, sentAt }: OutgoingMessage): void {
    const { faultModel, nodes } = this.context
    const previous = this.latest[messageClass * nodes.length + to]
    if (previous && this.burstQuota.isAvailable(sentAt))
      this.late.deliver(previous, 2 * faultModel.deliveries.typicalLatency, this.burstQuota)
  }

  /** Delivers several archived messages that were sent to the node, or by it. */
  private deliverBurst(node: number): void {
    const { simulation, random } = this.context
    const { burstMax, isBurstOneClass: isOneClass, burstSpread } = this.strategy
    const { now } = simulation
    if (!this.burstQuota.isAvailable(now)) return
    const count = random.int(1, burstMax)
    const includesOutgoing = random.chance(1, 2)
    const isSelected = ({ from, to }: OutgoingMessage) =>
      to === node || (includesOutgoing && from === node)
    for (const archived of this.archive.sample(random, isSelected, { count, isOneClass, now }))
      this.late.deliver(
        archived,
        drawDuration(random, burstSpread / 15, burstSpread),
        this.burstQuota,
      )
  }

  /** May answer a message with earlier replies to its class. Returns whether it did. */
  private deliverStaleReplies(sent: OutgoingMessage): boolean {
    const { faultModel, random, end } = this.context
    const { answersClassOneIn, answersRequestOneIn } = this.strategy
    const { from, to, messageClass, sentAt } = sent
    this.learnReplyClass(sent)
    const replyClass = this.replyClasses[messageClass]
    this.getsStaleReplies[messageClass] ??= drawOneIn(random, answersClassOneIn)
    if (replyClass === undefined || !this.getsStaleReplies[messageClass]) return false
    const last = this.lastRequest?.sent
    const quota = (this.replyQuotas[replyClass] ??= new Quota(20, 80, end))
    if (last?.sentAt !== sentAt || last.from !== from || last.messageClass !== messageClass) {
      const isAnswered = quota.isAvailable(sentAt) && drawOneIn(random, answersRequestOneIn)
      this.lastRequest = { sent, isAnswered }
    }
    if (!this.lastRequest!.isAnswered) return false
    const { typicalLatency } = faultModel.deliveries
    const candidates = this.archive
      .list(replyClass, to, from)
      .filter(({ expiresAt }) => expiresAt > sentAt)
    let isDelivered = false
    for (const reply of random.sample(candidates, staleRepliesMax))
      if (this.late.deliver(reply, delayMin + random.int(0, typicalLatency), quota))
        isDelivered = true
    return isDelivered
  }

  /**
   * Assumes that a message is the reply to the last one in the other direction. The first guess is
   * kept, because faults make later ones less reliable.
   */
  private learnReplyClass({ from, to, messageClass }: OutgoingMessage): void {
    const { length } = this.context.nodes
    const requestClass = this.unanswered.get(to * length + from) ?? -1
    this.unanswered.set(to * length + from, -1).set(from * length + to, messageClass)
    if (requestClass >= 0) this.replyClasses[requestClass] ??= messageClass
  }
}

interface ArchivedMessage extends RetainedMessage {
  /** The sender's epoch (its number of restarts and role changes) when it was sent. */
  readonly epoch: number
}

/**
 * Stores messages for late delivery. It keeps the first and the latest one for each class (message
 * type), link and epoch of the sender, so that rare classes and short epochs are sampled as often
 * as heartbeats.
 */
class MessageArchive {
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
    const byLink = getOrCreate(this.byClass, messageClass, () => new Map())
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
