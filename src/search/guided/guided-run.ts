/**
 * One guided run: a run that chooses its faults as it goes. It observes the servers' steps and
 * messages, and passes them to the tactics that its strategy enables: nemeses (fault injectors) act
 * after selected steps, message rules lose, delay or duplicate groups of messages, stale messages
 * arrive after role changes, held messages after rare steps, and randomized timers are made to
 * expire together. An aimed run has none of these, and hits one kind of step of a composed system.
 *
 * Invariants: every decision comes from one random stream, so the run depends only on its seed; no
 * tactic exceeds the `FaultModel`; faults end and late messages arrive by the time at which the
 * scenario ends all faults (`healAt`), after which the run continues undisturbed; and `toPlan`
 * lists every decision, so it replays without this class.
 */

import { sortByTime } from '../../simulator/faults/generator.ts'
import { mapPacked } from '../../simulator/kernel/map-packed.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { NodeView, WatchedNodes } from '../../simulator/properties/property.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import type { SimulationOptions } from '../../simulator/simulation/simulation-options.ts'
import {
  createDeliveryPolicy,
  type DeliveryDecision,
  type DeliveryPolicy,
  LinkMessageCounter,
} from '../../simulator/simulation/transport/pinned-network.ts'
import {
  type ChangeDetector,
  createChangeDetector,
  listKindsUnderTest,
} from '../coverage/change-detector.ts'
import type { FaultModel } from '../fault-model/fault-model.ts'
import { hasMovableFaults } from '../fault-model/fault-templates.ts'
import { AlignedTimers } from './aligned-timers.ts'
import { createGuidedBasePlan } from './base-plan.ts'
import { ChangedArrivals } from './changed-arrivals.ts'
import { FaultScheduler } from './fault-scheduler.ts'
import { StepAimer } from './glue/step-aimer.ts'
import { HeldMessages } from './held-messages.ts'
import { LateDeliveries } from './late-deliveries.ts'
import { LossyPartition } from './lossy-partition.ts'
import { MessageClassifier } from './message-classifier.ts'
import { lost, MessageRules } from './message-rules.ts'
import { Nemesis, type Signal } from './nemesis.ts'
import { RoleTracker } from './role-tracker.ts'
import { RoundPartitions } from './round-partitions.ts'
import type { OutgoingMessage, RunContext } from './run-context.ts'
import { SearchErrors } from './search-errors.ts'
import { StaleMessages } from './stale-messages.ts'
import { drawStrategy, type Strategy, type StrategyKind } from './strategy/strategy.ts'

/** An earlier end time in µs, and whether to track fault coverage (`perils`). */
export type GuidedRunOptions = Pick<
  SimulationOptions,
  'until' | 'perils' | 'messages' | 'sharingReport'
>

/** What determines a guided run. */
export interface GuidedRunIdentity {
  readonly seed: string
  readonly kind: StrategyKind
  /** See `TrafficProfile`. The last phase goes on after it, because a run may take longer. */
  readonly horizon?: Micros | undefined
  /**
   * The plan to which the run adds its faults, in place of the one that the seed draws. It may have a
   * pinned network, but no pins.
   */
  readonly base?: Plan
}

export class GuidedRun {
  private readonly strategy: Strategy
  private readonly context: RunContext
  private readonly classifier = new MessageClassifier()
  private readonly counts: LinkMessageCounter
  private readonly arrivals: ChangedArrivals
  /** Delivers the undisturbed messages of a pinned network; `null` for the scenario's own. */
  private readonly fixedDeliveries: DeliveryPolicy | null
  private readonly timers: AlignedTimers
  private readonly scheduler: FaultScheduler
  private readonly lateDeliveries: LateDeliveries | null
  private readonly staleMessages: StaleMessages | null
  private readonly lossyPartition: LossyPartition | null
  private readonly roles: RoleTracker
  /** By node index, as of the node's last event. */
  private readonly wasDown: boolean[]
  private readonly diskOperations: { readonly count: number; readonly hash: number }[]
  /** The tactics of the current phase. */
  private nemeses: readonly Nemesis[] = []
  private rules: MessageRules | null = null
  private heldMessages: HeldMessages | null = null
  private rounds: RoundPartitions | null = null
  private aimer: StepAimer | null = null
  /** Whether the current nemeses react to the kinds of step that take work to detect. */
  private detects = { disk: false, role: false, state: false }
  /** Whether a message was sent over a connection, which a lossy partition cannot affect. */
  private usesConnections = false

  /** @param isRecorded Whether `toPlan` will be called. */
  constructor(
    scenario: Scenario,
    faultModel: FaultModel,
    { seed, kind, horizon = Infinity, base }: GuidedRunIdentity,
    options: GuidedRunOptions,
    isRecorded: boolean,
    errors = new SearchErrors(),
  ) {
    const random = new Random(`${seed}/adversary`)
    // The time at which the tactics stop; 0 if the scenario has no faults that they could use.
    const end = hasMovableFaults(scenario)
      ? Math.min(faultModel.context.until, options.until ?? scenario.until)
      : 0
    // This samples the generators, whose errors are the user's and must not count among `errors`.
    const outages = faultModel.createOutageLimiter()
    const strategy = withStableShapes(
      errors.record(drawStrategy)(kind, random, faultModel, Math.min(end, horizon)),
    )
    const nodes = Object.keys(scenario.nodes)
    const background = strategy.keepsBackgroundFaults ? outages : undefined
    this.strategy = strategy
    this.timers = new AlignedTimers(random, end, isRecorded)
    const simulation = new Simulation(scenario, {
      plan: base ?? createGuidedBasePlan(faultModel, seed, background),
      // The policy that decides how each message is delivered.
      fates: {
        next: errors.record((base?.network ? this.onFixedSend : this.onSend).bind(this)),
        onConnectionSend: errors.record(this.onConnectionSend.bind(this)),
        onCutInFlight: errors.record(() => this.lateDeliveries?.onCutInFlight()),
        onCallFaultMissed: errors.record(() => this.lateDeliveries?.onCallFaultMissed()),
      },
      timers: { next: errors.record(this.timers.next.bind(this.timers)) },
      watch: (watched) => errors.record(this.watch(scenario, watched, errors)),
      // Not first, since a leading spread would create hidden classes for each run.
      ...options,
      // By default, skips copying messages and checking them for mutation.
      messages: options.messages ?? 'trusted',
      recordSent: isRecorded,
    })
    const context = {
      simulation,
      faultModel,
      outages,
      random,
      nodes,
      isServer: nodes.map((id) => !scenario.nodes[id]!.definition.client),
      fixedTarget: end === 0 ? -1 : nodes.indexOf(random.pick(faultModel.context.nodes)),
      crashesOneNode: strategy.crashesOneNode,
      end,
    }
    this.context = context
    this.counts = new LinkMessageCounter(nodes.length)
    this.arrivals = new ChangedArrivals(isRecorded)
    const { network, eventList } = simulation.components
    this.fixedDeliveries = base ? createDeliveryPolicy(base, nodes, network, eventList) : null
    this.scheduler = new FaultScheduler(context, strategy.allowsRecovery)
    const hasStaleMessages = strategy.phases.some((phase) => phase.staleMessages !== undefined)
    const deliversLate = hasStaleMessages || strategy.phases.some((phase) => phase.heldMessages)
    this.lateDeliveries = deliversLate ? new LateDeliveries(context, this.arrivals) : null
    this.staleMessages = hasStaleMessages ? new StaleMessages(context, this.lateDeliveries!) : null
    this.lossyPartition =
      strategy.lossyPartition && new LossyPartition(context, strategy.lossyPartition)
    this.roles = new RoleTracker(context, strategy.timeScale)
    this.wasDown = nodes.map(() => false)
    this.diskOperations = nodes.map(() => ({ count: 0, hash: 0 }))
  }

  /** Whether it crashed so many nodes that even a correct system may make no progress. */
  get mayPreventRecovery(): boolean {
    return this.scheduler.mayPreventRecovery
  }

  execute(): Run {
    const { context, scheduler } = this
    for (const phase of this.strategy.phases) {
      const { until, messageRules, rounds, heldMessages, aim } = phase
      // The turns are planned for one variant of a swarm, and this one may allow other faults.
      const strategies = (phase.nemeses ?? []).filter(
        ({ kinds }) =>
          kinds.length > 0 && kinds.every((kind) => context.faultModel.templates.allows(kind)),
      )
      this.nemeses = mapPacked(strategies, (nemesis) => new Nemesis(context, nemesis, scheduler))
      const isUsed = (signal: Signal) =>
        strategies.some(({ steps }) => steps.signals.includes(signal))
      this.detects = { disk: isUsed('disk'), role: isUsed('role'), state: isUsed('state') }
      this.rules = messageRules ? new MessageRules(context, messageRules) : null
      this.rounds = rounds ? new RoundPartitions(context, rounds) : null
      this.heldMessages = heldMessages
        ? new HeldMessages(context, heldMessages, this.lateDeliveries!)
        : null
      this.aimer = aim ? new StepAimer(context, aim, scheduler) : null
      this.staleMessages?.setStrategy(phase.staleMessages ?? null)
      this.timers.strategy = phase.timers ?? null
      context.simulation.runUntil(until)
    }
    return context.simulation.run()
  }

  /**
   * Converts the decisions of a recorded run into an ordinary plan (the inputs of a run, as data).
   * Its pins are fixed delays for individual messages and timers.
   */
  toPlan({ plan, sent = [] }: Run): Plan {
    const pins = this.arrivals.toPins(sent, this.context.nodes)
    return {
      ...plan,
      faults: sortByTime([...plan.faults, ...this.scheduler.listFaults()]),
      ...(pins.length > 0 && (plan.network ? { network: { ...plan.network, pins } } : { pins })),
      ...(this.timers.pins.length > 0 && { timers: this.timers.pins }),
    }
  }

  /**
   * Decides the delivery of a message that is being sent; `null` leaves it to the network.
   * @param call The id of the RPC that the message belongs to.
   */
  private onSend(
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): DeliveryDecision | null {
    const { simulation, outages, end } = this.context
    const nth = this.counts.next(from, to)
    const { now } = simulation
    if (now >= end) return null
    const messageClass = this.observeSend(from, to, message, now)
    // A message to the sender itself can trigger a fault, but is never lost or delayed.
    if (from === to) return null
    const sent = { from, to, message, call, nth, messageClass, sentAt: now }
    const decision = this.decide(sent)
    outages.addMessage(sent, decision?.arrivals)
    if (decision !== null) this.arrivals.decide(sent, decision.arrivals)
    return decision
  }

  private onFixedSend(...sent: Parameters<DeliveryPolicy['next']>): DeliveryDecision | null {
    return this.onSend(...sent) ?? this.fixedDeliveries!.next(...sent)
  }

  private onConnectionSend(from: number, to: number, message: AnyMessage): void {
    const { simulation, end } = this.context
    this.usesConnections = true
    if (simulation.now < end) this.observeSend(from, to, message, simulation.now)
  }

  private decide(sent: OutgoingMessage): DeliveryDecision | null {
    if (this.aimer !== null) return this.aimer.decide(sent)
    let byFault = this.rounds?.loses(sent) || this.lossyPartition?.loses(sent) ? lost : null
    for (const nemesis of this.nemeses) byFault ??= nemesis.decide(sent)
    const isCut = byFault === lost
    this.lateDeliveries?.onSend(sent)
    if (this.heldMessages !== null) return this.heldMessages.decide(sent, isCut)
    // The reply to a stale message may pass a cut.
    if (this.staleMessages?.onSend(sent, isCut, this.roles.epochs[sent.from]!) ?? isCut) return lost
    return (isCut ? null : byFault) ?? this.rules?.decide(sent) ?? null
  }

  /** Reports a message to the nemeses, and returns its class (a number for its type). */
  private observeSend(from: number, to: number, message: AnyMessage, now: Micros): number {
    const { simulation, isServer } = this.context
    const messageClass = this.classifier.classify(message)
    if (!isServer[from]) return messageClass
    if (isServer[to] && from !== to) for (const nemesis of this.nemeses) nemesis.countSend(from)
    this.reportStep('send', messageClass, from, now)
    const isProgram = simulation.hosts[from]!.spec.definition.isReal
    if (isProgram && this.roles.onProgramSend(from, messageClass, now))
      this.onRoleChange(from, messageClass, now)
    return messageClass
  }

  private watch(
    scenario: Scenario,
    nodes: WatchedNodes,
    errors: SearchErrors,
  ): (node: NodeView, now: Micros) => void {
    const abstract = scenario.abstract && errors.ignore(scenario.abstract)
    const changes = createChangeDetector(nodes, listKindsUnderTest(scenario), abstract)
    return (node, now) => {
      const { end, isServer } = this.context
      if (now >= end) return
      if (isServer[node.index]) this.onServerEvent(node, now, changes)
      this.heldMessages?.onEvent(node, now)
    }
  }

  /** Called after a server has handled an event, crashed or started. */
  private onServerEvent(node: NodeView, now: Micros, stateChanges: ChangeDetector): void {
    const { roles, detects, staleMessages, lossyPartition } = this
    const { index, up } = node
    const hasRestarted = this.wasDown[index]
    this.wasDown[index] = !up
    if (!up) return
    if (hasRestarted) {
      roles.onRestart(index)
      staleMessages?.onRestart(index)
      this.reportStep('restart', 0, index, now)
    }
    if (detects.disk) this.observeDisk(index, now)
    const role = staleMessages !== null || detects.role ? roles.onEvent(node) : null
    if (role !== null) this.onRoleChange(index, role, now)
    if (detects.state && stateChanges.detectChange(node))
      this.reportStep('state', stateChanges.getAbstractStates(node)[0]!, index, now)
    this.reportStep('event', 0, index, now)
    if (lossyPartition !== null && now < lossyPartition.until)
      staleMessages?.whileIsolated(lossyPartition.target, now)
  }

  /** Reports a disk operation together with the previous one, which tells code paths apart. */
  private observeDisk(node: number, now: Micros): void {
    const { operationCount, lastOperation, lastFile } = this.context.simulation.hosts[node]!.disk
    const previous = this.diskOperations[node]!
    if (operationCount === previous.count) return
    // Numbered files, such as the segments of a log, count as one.
    const hash = hashText(`${lastOperation} ${lastFile.replace(/\d+/g, '')}`)
    this.diskOperations[node] = { count: operationCount, hash }
    this.reportStep('disk', hash ^ (previous.hash >>> 1), node, now)
  }

  private onRoleChange(node: number, role: number, now: Micros): void {
    this.staleMessages?.onRoleChange(node)
    this.reportStep('role', role, node, now)
  }

  private reportStep(signal: Signal, detail: number, node: number, now: Micros): void {
    const usablePartition = this.usesConnections ? null : this.lossyPartition
    for (const nemesis of this.nemeses)
      if (nemesis.onStep(signal, detail, node, now, usablePartition))
        for (const other of this.nemeses)
          if (other !== nemesis) other.onStep('fault', 0, node, now, usablePartition)
  }
}

/** Copies plain data with sorted keys. Spreads create hidden classes, which deoptimize readers. */
function withStableShapes<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) return mapPacked(value, withStableShapes) as Value
  const copy = {} as Value
  for (const key of Object.keys(value).sort() as (keyof Value)[]) {
    // A field that starts as `null` accepts any number without a change of class.
    copy[key] = null as never
    copy[key] = withStableShapes(value[key])
  }
  return copy
}
