import { clone } from '../data/clone.ts'
import { mapToIndexes } from '../data/collections.ts'
import { isAtDiskChange } from '../faults/call-fault.ts'
import { listRuntimeEffects } from '../faults/early-timers.ts'
import type { States } from '../faults/fault.ts'
import { failsCalls, isServiceFaults } from '../faults/service-faults.ts'
import { isIntrusion } from '../faults/traits.ts'
import { mapPacked } from '../kernel/map-packed.ts'
import { Random } from '../kernel/random.ts'
import { isReportBundle } from '../kernel/report-bundle.ts'
import { Network } from '../network/network.ts'
import type { NodeId } from '../node/context.ts'
import { NodeClock } from '../node/instance/clock.ts'
import { type ClusterView, createClusterViews } from '../node/instance/cluster-view.ts'
import { NodeInstance } from '../node/instance/node-instance.ts'
import { assignMachines, resolveLocations } from '../node/machine.ts'
import { CallFaults } from './calls/call-faults.ts'
import { CallTracker } from './calls/call-tracker.ts'
import { FaultHits } from './calls/fault-hits.ts'
import { LocalCalls } from './calls/local-calls.ts'
import { RandomCallFaults } from './calls/random-call-faults.ts'
import { RandomDelays } from './calls/random-delays.ts'
import { ServiceModel } from './calls/service-model.ts'
import { withDeterminismGuard } from './determinism-guard.ts'
import { FaultCoverageTracker } from './faults/fault-coverage.ts'
import { FaultLog } from './faults/fault-log.ts'
import { Intruder } from './faults/intruder.ts'
import { MessageDelays } from './faults/message-delays.ts'
import { InterceptedEnvironment, InterceptedInstance } from './interceptor.ts'
import { ClusterEvents, plannedFault } from './loop/cluster-events.ts'
import { Colocation } from './loop/colocation.ts'
import type { DriverControl } from './loop/driver-control.ts'
import { Durability } from './loop/durability.ts'
import { EventList, entryKinds } from './loop/event-list.ts'
import type { LoopComponents } from './loop/event-loop.ts'
import { Membership } from './loop/membership.ts'
import { getEventCapacity } from './loop/message-storm.ts'
import { NodeEvents } from './loop/node-events.ts'
import { RealCodeLoops } from './loop/real-code-loops.ts'
import { SimulatedEnvironment } from './loop/simulated-environment.ts'
import { MachineScheduler } from './loop/work-scheduler.ts'
import { Observer } from './properties/observer.ts'
import { PropertyChecker } from './properties/property-checker.ts'
import { EffectFeed } from './reactions/effect-feed.ts'
import { RunControls } from './reactions/run-controls.ts'
import { hasReactions, reactsToSends, startReactions } from './reactions/start-reactions.ts'
import { Gauges } from './recording/gauges.ts'
import { RunRecorder } from './recording/run-recorder.ts'
import { isDenseSeed, isLongSeed } from './scenario/dense-runs.ts'
import { PinnedRandom } from './scenario/pinned-random.ts'
import type { Plan } from './scenario/plan.ts'
import type { Scenario } from './scenario/scenario.ts'
import { PinnedTimers } from './scenario/timer-pins.ts'
import type { SimulationOptions } from './simulation-options.ts'
import { createStatesView } from './states-view.ts'
import { Connections } from './transport/connections.ts'
import { Departures } from './transport/departures.ts'
import { InFlight } from './transport/in-flight.ts'
import { MessageSender } from './transport/message-sender.ts'
import { createDeliveryPolicy } from './transport/pinned-network.ts'
import { Traffic } from './transport/traffic.ts'
import { Transmission } from './transport/transmission.ts'

/** The components of a running simulation. */
export interface RunComponents extends LoopComponents {
  readonly loops: RealCodeLoops
  /** Decides each sent message's latency, loss and duplication. */
  readonly transmission: Transmission
  /** Models shared bandwidth; `null` if the scenario sets no limits. */
  readonly traffic: Traffic | null
  /** Holds outgoing messages until their sender is no longer busy. */
  readonly departures: Departures
  /** Applies partitions and blocked links to messages that are already in flight. */
  readonly inFlight: InFlight
  readonly delays: MessageDelays
  readonly workScheduler: MachineScheduler
  readonly connections: Connections
  readonly faultCoverage: FaultCoverageTracker | null
  /** Node states by id, if conditional faults need them. */
  readonly states: States | null
  /** `null` unless the scenario has fault triggers or a script. */
  readonly controls: RunControls | null
  /** `null` unless the run lists its calls, or has faults at calls. */
  readonly calls: CallTracker | null
  readonly callFaults: CallFaults | null
}

/**
 * Creates and wires the components of a run, and schedules the faults of its plan (the inputs
 * generated from the seed). Does not boot the nodes.
 */
export function assembleRun(
  scenario: Scenario,
  plan: Plan,
  nodes: readonly NodeId[],
  options: SimulationOptions,
): RunComponents {
  const indexes = mapToIndexes(nodes)
  const eventList = new EventList(getEventCapacity(scenario, nodes.length))
  const timerOverrides =
    options.timers ?? (plan.timers ? new PinnedTimers(plan.timers, nodes) : null)
  const topology = scenario.network.topology ?? null
  const hasMachines = Object.keys(scenario.machines).length > 0
  const locations = hasMachines ? resolveLocations(nodes, scenario.machines, topology) : null
  const network = new Network(nodes, scenario.network, plan.seed, locations)
  const deliveryPolicy = options.fates ?? createDeliveryPolicy(plan, nodes, network, eventList)
  const recorder = new RunRecorder(eventList, nodes, options)
  const connections = new Connections(
    eventList,
    recorder,
    network,
    nodes,
    plan.network ?? null,
    plan.seed,
  )
  const transmission = new Transmission(
    eventList,
    recorder,
    network,
    deliveryPolicy,
    !plan.network,
    connections,
  )
  const departures = new Departures(eventList, recorder, transmission)
  const inFlight = new InFlight(eventList, recorder, network, nodes.length)
  const workScheduler = new MachineScheduler(eventList, recorder, nodes, scenario)
  const sender = new MessageSender(eventList, recorder, network, departures, transmission)
  const { interceptor } = options
  const createEnvironment = (...args: ConstructorParameters<typeof SimulatedEnvironment>) =>
    interceptor === undefined
      ? new SimulatedEnvironment(...args)
      : new InterceptedEnvironment(interceptor, ...args)
  const environment = createEnvironment(eventList, recorder, sender, transmission, connections, {
    nodes,
    indexes,
    locations,
    topology,
    // Records the inputs of generator nodes, so that the run can be checkpointed.
    rewindable: options.rewindable || options.record || false,
    hasServiceFaults: scenario.faults.some(isServiceFaults),
    // These modes are used for diagnostic reruns, which can afford stack traces.
    tracksWaitLocations: options.messages === 'copied' || options.messages === 'frozen',
    sharesLocalhost: scenario.network.sharedLocalhost === true,
    storage: scenario.storage,
    workers: workScheduler,
    timerOverrides,
    loops: new RealCodeLoops(plan.throttleLoopsAfter, scenario.continuations),
    seed: plan.seed,
  })
  const views = createClusterViews(nodes, scenario.nodes)
  const instances = withDeterminismGuard(() =>
    mapPacked(views, (view, index) => createInstance(scenario, plan, environment, index, view)),
  )
  const traffic = Traffic.isEnabled(scenario)
    ? new Traffic(eventList, recorder, network, transmission, instances, scenario)
    : null
  transmission.attach(instances, traffic)
  connections.attach(instances, traffic)
  const membership = new Membership(scenario, instances, eventList, recorder)
  environment.attach(instances, membership)
  // A man-in-the-middle attacker, which replays, alters and forges messages.
  const intruder = new Intruder(recorder, network, transmission, connections, nodes)
  const delays = new MessageDelays(eventList, recorder, scenario, nodes)
  const { every } = scenario.measures
  if (every !== undefined) {
    workScheduler.enableMetrics()
    recorder.attachGauges(new Gauges(every, eventList, recorder, instances, workScheduler))
  }
  const colocation = new Colocation(
    instances,
    hasMachines ? assignMachines(nodes, scenario.machines) : null,
  )
  const checker = new PropertyChecker(scenario, instances)
  const conditions = mapPacked(plan.conditions, (index) => scenario.faults[index]!).filter(
    (source) => 'when' in source,
  )
  if ([...plan.faults, ...conditions].some(({ fault }) => isIntrusion(fault)))
    transmission.enableIntruder(intruder)
  const states = conditions.length > 0 ? createStatesView(nodes, instances) : null
  // Forwards node state changes to the checker, the conditional faults and `options.watch`.
  const observer = new Observer(
    eventList,
    recorder,
    checker,
    scenario,
    conditions,
    states ?? {},
    indexes,
    options.watch,
  )
  environment.observer = observer
  environment.loops.attach(checker)
  const durability = new Durability(eventList, departures)
  const nodeEvents = new NodeEvents({
    scenario,
    eventList,
    recorder,
    instances,
    environment,
    network,
    inFlight,
    connections,
    departures,
    durability,
    workScheduler,
    traffic,
    observer,
    checker,
    membership,
  })
  const faultCoverage =
    !isReportBundle && options.perils
      ? new FaultCoverageTracker(eventList, recorder, connections, scenario)
      : null
  const clusterEvents = new ClusterEvents({
    scenario,
    network,
    instances,
    colocation,
    environment,
    eventList,
    recorder,
    indexes,
    inFlight,
    connections,
    intruder,
    delays,
    transmission,
    nodeEvents,
    workScheduler,
    traffic,
    observer,
    faultCoverage,
    membership,
  })
  schedulePlan(plan, eventList, clusterEvents)
  // Reactions are fault triggers and scripts, which act on the nodes' outputs and sent messages.
  let controls: RunControls | null = null
  const readsSends = checker.reads('onSend') || reactsToSends(scenario)
  if (options.record || readsSends || checker.reads('onOutput') || hasReactions(scenario)) {
    const feed = new EffectFeed(eventList, recorder, interceptor ?? null)
    environment.attachFeed(feed, readsSends)
    observer.feed = feed
    feed.readers.push(observer)
    if (hasReactions(scenario)) {
      controls = new RunControls(scenario, eventList, recorder, transmission, feed, instances)
      startReactions(scenario, plan, controls)
    }
  }
  if (checker.reads('onDeliver')) recorder.attachDeliveryReader(observer)
  if (!isReportBundle && options.record && options.recordCalls)
    recorder.hits = new FaultHits(network, instances, connections.transport.endsByConnection)
  const components: RunComponents = {
    eventList,
    recorder,
    instances,
    network,
    loops: environment.loops,
    checker,
    observer,
    nodeEvents,
    clusterEvents,
    needsSlowPath:
      scenario.handling > 0 || options.states === 'immutable' || interceptor !== undefined,
    transmission,
    traffic,
    departures,
    inFlight,
    delays,
    workScheduler,
    connections,
    faultCoverage,
    states,
    controls,
    ...trackCalls(plan, options, clusterEvents, { eventList, recorder, controls }),
  }
  if (!isReportBundle && needsLocalCalls(scenario, plan, options))
    environment.localCalls = new LocalCalls(components.calls!, recorder)
  if (!isReportBundle && needsDiskCalls(scenario, plan, options))
    environment.diskCalls = new LocalCalls(components.calls!, recorder)
  if (needsDiskChanges(plan, options)) environment.diskChanges = components.calls
  environment.callFaults = components.callFaults
  // A driver node runs the body of an inline test, and may control the whole run.
  if (!isReportBundle && instances.some(({ spec }) => spec.definition.isDriver))
    environment.control = createDriverControl(components, plan)
  return components
}

function schedulePlan(plan: Plan, eventList: EventList, clusterEvents: ClusterEvents): void {
  const { scenario } = clusterEvents
  for (const { at, seed } of plan.chances ?? []) eventList.schedule(at, entryKinds.reseed, -1, seed)
  // Scheduled before the heal, so that they come first at equal times.
  for (const { at, fault } of plan.faults)
    if (fault.type !== 'call') eventList.schedule(at, entryKinds.fault, -1, fault, plannedFault)
  if (scenario.healAt !== null) eventList.schedule(scenario.healAt, entryKinds.heal, -1, null)
  // Nodes start before the faults of time 0, and early timers must include their first ones.
  for (const { at, fault } of plan.faults) {
    if (at > 0 || fault.type !== 'runtime') continue
    const effects = listRuntimeEffects(fault)
    if (effects.includes('early-first-timers'))
      clusterEvents.getInstance(fault.node).runtimeFaults = effects
  }
}

function createDriverControl(components: RunComponents, plan: Plan): DriverControl {
  const { instances, delays, eventList, observer, checker, callFaults } = components
  const faultLog = new FaultLog()
  components.clusterEvents.faultLog = faultLog
  return {
    plan,
    instances,
    delays,
    faultLog,
    calls: components.calls?.calls ?? undefined,
    counters: components.recorder.counters,
    inject: (fault) => eventList.schedule(eventList.now, entryKinds.fault, -1, fault),
    stopFaults() {
      components.transmission.faultsStoppedAt ??= eventList.now
      return callFaults?.stop() ?? 0
    },
    heal: () => eventList.schedule(eventList.now, entryKinds.heal, -1, null),
    getHoldTime: () =>
      Math.max(
        0,
        Math.max(delays.heldUntil, components.clusterEvents.connectionFaults.findHeldUntil()) -
          eventList.now,
      ),
    getCallFaults: () => callFaults,
    setTimer: (at, onTimer) => eventList.schedule(at, entryKinds.reactionTimer, -1, { onTimer }),
    onStateChange(listener) {
      observer.driverListener = listener
    },
    onSend: (listener) => components.transmission.setSendListener(listener),
    continueForErrors: (isWatched) => checker.continueForErrors(isWatched),
    complete: () => checker.complete(),
  }
}

function needsLocalCalls(scenario: Scenario, plan: Plan, options: SimulationOptions): boolean {
  const hasRaces = scenario.faults.some((it) => isServiceFaults(it) && it.service.delaysManyCalls)
  if (hasRaces && options.recordCalls) return true
  return plan.faults.some(
    ({ fault }) => fault.type === 'call' && fault.from === fault.to && fault.action.type === 'hold',
  )
}

function needsDiskCalls({ faults }: Scenario, plan: Plan, options: SimulationOptions): boolean {
  const isIncluded = faults.some(
    (it) => isServiceFaults(it) && it.service.kinds.includes('disk-error'),
  )
  if (isIncluded && options.recordCalls) return true
  return plan.faults.some(
    ({ fault }) => fault.type === 'call' && fault.action.type === 'disk-error',
  )
}

/** Race runs, which list their calls with causes, do not use disk changes. */
function needsDiskChanges({ faults }: Plan, { recordCalls }: SimulationOptions): boolean {
  return (
    recordCalls === true ||
    faults.some(({ fault }) => fault.type === 'call' && isAtDiskChange(fault))
  )
}

function trackCalls(
  { seed, faults, conditions }: Plan,
  { recordCalls = false }: SimulationOptions,
  clusterEvents: ClusterEvents,
  { eventList, recorder, controls }: Pick<RunComponents, 'eventList' | 'recorder' | 'controls'>,
): Pick<RunComponents, 'calls' | 'callFaults'> {
  const { scenario } = clusterEvents
  const hasCallFaults =
    faults.some(({ fault }) => fault.type === 'call') || scenario.faults.some(isServiceFaults)
  if (!recordCalls && !hasCallFaults) return { calls: null, callFaults: null }
  const calls = new CallTracker(eventList, recorder, clusterEvents.instances, recordCalls)
  clusterEvents.transmission.enableCalls(calls)
  const callFaults = new CallFaults(faults, eventList, clusterEvents, recorder)
  calls.listeners.push(callFaults)
  for (const index of conditions) {
    const source = scenario.faults[index]
    if (!failsCalls(source)) continue
    const model = new ServiceModel(scenario, source.service)
    const random = new Random(`${seed}/faults/${index}`)
    const Chooser = source.service.delaysManyCalls ? RandomDelays : RandomCallFaults
    calls.listeners.push(
      new Chooser(
        model,
        random,
        callFaults,
        controls!.injected,
        isDenseSeed(seed) || isLongSeed(seed),
      ),
    )
  }
  return { calls, callFaults }
}

function createInstance(
  scenario: Scenario,
  plan: Plan,
  environment: SimulatedEnvironment,
  index: number,
  view: ClusterView,
): NodeInstance {
  const id = environment.nodes[index]!
  const spec = scenario.nodes[id]!
  const instance = new (
    environment instanceof InterceptedEnvironment ? InterceptedInstance : NodeInstance
  )(environment, id, index, spec, view)
  const clock = scenario.clocks[id]
  if (clock) instance.clock = new NodeClock(clock)
  const overrides = plan.initial?.[id]
  if (overrides) Object.assign(instance.state, clone(overrides))
  if (scenario.storage.persist > 0) instance.trackDurability()
  const draws = plan.draws?.[id]
  if (draws) instance.ctx.stream = new PinnedRandom(plan.seed, id, draws)
  instance.ctx.operations = plan.operations[id] ?? []
  return instance
}
