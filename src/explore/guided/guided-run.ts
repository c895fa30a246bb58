/**
 * One guided run: a run that chooses its faults as it goes. It observes the servers' steps and
 * messages, and passes them to the tactics that its strategy enables: nemeses (fault injectors) act
 * after selected steps, message rules lose, delay or duplicate groups of messages, stale messages
 * arrive after role changes, and randomized timers are made to expire together.
 *
 * Invariants: every decision comes from one random stream, so the run depends only on its seed; no
 * tactic exceeds `AllowedFaults`; faults end and late messages arrive by the time at which the
 * scenario ends all faults (`healAt`), after which the run continues undisturbed; and `toPlan`
 * lists every decision, so it replays without this class.
 */
import type { NodeView, WatchedNodes } from '../../simulator/checkers/property.ts'
import { sortByTime } from '../../simulator/faults/generator.ts'
import { mapPacked } from '../../simulator/kernel/map-packed.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulator/simulation/simulation.ts'
import type { SimulationOptions } from '../../simulator/simulation/simulation-options.ts'
import {
  type DeliveryDecision,
  LinkMessageCounter,
} from '../../simulator/simulation/transport/pinned-network.ts'
import {
  type ChangeDetector,
  createChangeDetector,
  listKindsUnderTest,
} from '../coverage/change-detector.ts'
import { AlignedTimers } from './aligned-timers.ts'
import { type AllowedFaults, hasAimableFaults } from './allowed-faults.ts'
import { ChangedArrivals } from './changed-arrivals.ts'
import { createFaultScheduler } from './fault-scheduler.ts'
import { LossyPartition } from './lossy-partition.ts'
import { MessageClassifier } from './message-classifier.ts'
import { createMessageRules, lost, type MessageRules } from './message-rules.ts'
import { createNemesis, type Nemesis, type Signal } from './nemesis.ts'
import { createOutageLimiter } from './outage-limiter.ts'
import { createRoleTracker } from './role-tracker.ts'
import type { OutgoingMessage } from './run-context.ts'
import { createStaleMessages } from './stale-messages.ts'
import { drawStrategy, type StrategyKind } from './strategy/strategy.ts'

/**
 * An earlier end time in µs, progress counters for a watchdog (`vitals`), and whether to track
 * fault coverage (`perils`).
 */
export type GuidedRunOptions = Pick<SimulationOptions, 'until' | 'vitals' | 'perils' | 'messages'>

/**
 * Creates the run that a seed label and a kind of strategy determine.
 * @param isRecorded Whether `toPlan` will be called.
 */
export function createGuidedRun(
  scenario: Scenario,
  allowedFaults: AllowedFaults,
  { seed, kind }: { readonly seed: string; readonly kind: StrategyKind },
  options: GuidedRunOptions,
  isRecorded: boolean,
) {
  const classifier = new MessageClassifier()
  let stateChanges: ChangeDetector
  /** The tactics of the current phase. */
  let nemeses: readonly Nemesis[] = []
  let rules: MessageRules | null = null
  /** The kinds of step that the current nemeses react to. */
  let signals: readonly Signal[] = []
  /** Whether a message was sent over a connection, which a lossy partition cannot affect. */
  let usesConnections = false

  const random = new Random(`${seed}/adversary`)
  // The time at which the tactics stop; 0 if the scenario has no faults that they could use.
  const end = hasAimableFaults(scenario)
    ? Math.min(allowedFaults.context.until, options.until ?? scenario.until)
    : 0
  const strategy = withStableShapes(drawStrategy(kind, random, allowedFaults, end))
  const timers = new AlignedTimers(random, end, isRecorded)
  const outages = createOutageLimiter(
    Object.keys(scenario.nodes),
    allowedFaults.deliveries,
    !scenario.unboundedOutages,
  )
  const simulation = new Simulation(scenario, {
    ...options,
    plan: allowedFaults.createBasePlan(seed, strategy.keepsBackgroundFaults ? outages : undefined),
    // The policy that decides how each message is delivered; see `next`.
    fates: { next, onConnectionSend },
    timers,
    watch,
    // By default, skips copying messages and checking them for mutation.
    messages: options.messages ?? 'trusted',
    recordSent: isRecorded,
  })
  const { nodes } = simulation
  const { phases, timeScale, crashesOneNode } = strategy
  const isServer = nodes.map((id) => !scenario.nodes[id]!.definition.client)
  const fixedTarget = end === 0 ? -1 : nodes.indexOf(random.pick(allowedFaults.context.nodes))
  const context = {
    simulation,
    allowedFaults,
    outages,
    random,
    nodes,
    isServer,
    fixedTarget,
    crashesOneNode,
    end,
  }
  const counts = new LinkMessageCounter(nodes.length)
  const arrivals = new ChangedArrivals(isRecorded)
  const scheduler = createFaultScheduler(context, strategy.allowsRecovery)
  const staleMessages = phases.some((phase) => phase.staleMessages !== undefined)
    ? createStaleMessages(context, arrivals)
    : null
  const lossyPartition =
    strategy.lossyPartition && new LossyPartition(context, strategy.lossyPartition)
  const roles = createRoleTracker(context, timeScale)
  /** By node index, as of the node's last event. */
  const wasDown = nodes.map(() => false)
  const diskOperations = nodes.map(() => ({ count: 0, hash: 0 }))

  function execute(): Run {
    for (const phase of phases) {
      const { until, messageRules } = phase
      // A nemesis has no kinds of fault if the scenario allows none of its own.
      const strategies = phase.nemeses?.filter(({ kinds }) => kinds.length > 0) ?? []
      nemeses = strategies.map((nemesis) => createNemesis(context, nemesis, scheduler))
      signals = strategies.flatMap(({ steps }) => steps.signals)
      rules = messageRules ? createMessageRules(context, messageRules) : null
      staleMessages?.setStrategy(phase.staleMessages ?? null)
      timers.strategy = phase.timers ?? null
      simulation.runUntil(until)
    }
    return simulation.run()
  }

  /**
   * Converts the decisions of a recorded run into an ordinary plan (the inputs of a run, as data).
   * Its pins are fixed delays for individual messages and timers.
   */
  function toPlan({ plan, sent = [] }: Run): Plan {
    const pins = arrivals.toPins(sent, nodes)

    return {
      ...plan,
      faults: sortByTime([...plan.faults, ...scheduler.listFaults()]),
      ...(pins.length > 0 && { pins }),
      ...(timers.pins.length > 0 && { timers: timers.pins }),
    }
  }

  /**
   * Decides the delivery of a message that is being sent; `null` leaves it to the network.
   * @param call The id of the RPC that the message belongs to.
   */
  function next(
    from: number,
    to: number,
    message: AnyMessage,
    call: number,
  ): DeliveryDecision | null {
    const nth = counts.next(from, to)
    const { now } = simulation
    if (now >= end) return null
    const messageClass = observeSend(from, to, message, now)
    // A message to the sender itself can trigger a fault, but is never lost or delayed.
    if (from === to) return null
    const sent = { from, to, message, call, nth, messageClass, sentAt: now }
    const decision = decide(sent)
    outages.addMessage(sent, decision?.arrivals)
    if (decision !== null) arrivals.decide(sent, decision.arrivals)
    return decision
  }

  function onConnectionSend(from: number, to: number, message: AnyMessage): void {
    const { now } = simulation
    usesConnections = true
    if (now < end) observeSend(from, to, message, now)
  }

  function decide(sent: OutgoingMessage): DeliveryDecision | null {
    let byFault = lossyPartition?.loses(sent) ? lost : null
    for (const nemesis of nemeses) byFault ??= nemesis.decide(sent)
    const isCut = byFault === lost
    // The reply to a stale message may pass a cut.
    if (staleMessages?.onSend(sent, isCut, roles.epochs[sent.from]!) ?? isCut) return lost
    return (isCut ? null : byFault) ?? rules?.decide(sent) ?? null
  }

  /** Reports a message to the nemeses, and returns its class (a number for its type). */
  function observeSend(from: number, to: number, message: AnyMessage, now: Micros): number {
    const messageClass = classifier.classify(message)
    if (!isServer[from]) return messageClass
    if (isServer[to] && from !== to) for (const nemesis of nemeses) nemesis.countSend(from)
    reportStep('send', messageClass, from, now)
    const isProgram = simulation.hosts[from]!.spec.definition.isReal
    if (isProgram && roles.onProgramSend(from, messageClass, now))
      onRoleChange(from, messageClass, now)
    return messageClass
  }

  function watch(nodes: WatchedNodes) {
    stateChanges = createChangeDetector(nodes, listKindsUnderTest(scenario), scenario.abstract)
    return (node: NodeView, now: Micros) => {
      if (now < end && isServer[node.index]) onServerEvent(node, now)
    }
  }

  /** Called after a server has handled an event, crashed or started. */
  function onServerEvent(node: NodeView, now: Micros): void {
    const { index, up } = node
    const hasRestarted = wasDown[index]
    wasDown[index] = !up
    if (!up) return
    if (hasRestarted) {
      roles.onRestart(index)
      staleMessages?.onRestart(index)
      reportStep('restart', 0, index, now)
    }
    if (signals.includes('disk')) observeDisk(index, now)
    const role = staleMessages !== null || signals.includes('role') ? roles.onEvent(node) : null
    if (role !== null) onRoleChange(index, role, now)
    if (signals.includes('state') && stateChanges.detectChange(node))
      reportStep('state', stateChanges.getAbstractStates(node)[0]!, index, now)
    reportStep('event', 0, index, now)
    if (lossyPartition !== null && now < lossyPartition.until)
      staleMessages?.whileIsolated(lossyPartition.target, now)
  }

  /** Reports a disk operation together with the previous one, which tells code paths apart. */
  function observeDisk(node: number, now: Micros): void {
    const { operationCount, lastOperation, lastFile } = simulation.hosts[node]!.disk
    const previous = diskOperations[node]!
    if (operationCount === previous.count) return
    // Numbered files, such as the segments of a log, count as one.
    const hash = hashText(`${lastOperation} ${lastFile.replace(/\d+/g, '')}`)
    diskOperations[node] = { count: operationCount, hash }
    reportStep('disk', hash ^ (previous.hash >>> 1), node, now)
  }

  function onRoleChange(node: number, role: number, now: Micros): void {
    staleMessages?.onRoleChange(node)
    reportStep('role', role, node, now)
  }

  function reportStep(signal: Signal, detail: number, node: number, now: Micros): void {
    const usablePartition = usesConnections ? null : lossyPartition
    for (const nemesis of nemeses)
      if (nemesis.onStep(signal, detail, node, now, usablePartition))
        for (const other of nemeses)
          if (other !== nemesis) other.onStep('fault', 0, node, now, usablePartition)
  }

  return {
    strategy,
    /** Whether it crashed so many nodes that even a correct system may make no progress.*/
    get mayPreventRecovery(): boolean {
      return scheduler.mayPreventRecovery
    },
    execute,
    toPlan,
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
