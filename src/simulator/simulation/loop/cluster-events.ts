import type { CallFault, Fault, Intrusion } from '../../faults/fault.ts'
import { UsageError } from '../../kernel/errors.ts'
import { hashText } from '../../kernel/text-hash.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Network } from '../../network/network.ts'
import type { Location } from '../../network/topology.ts'
import type { NodeSpec } from '../../node/definition.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { kindNumbers } from '../../trace/journal.ts'
import type { FaultHits } from '../calls/fault-hits.ts'
import { ConnectionFaults } from '../faults/connection-faults.ts'
import type { FaultCoverageTracker } from '../faults/fault-coverage.ts'
import { FaultInjector } from '../faults/fault-injector.ts'
import type { FaultLog } from '../faults/fault-log.ts'
import type { ActiveFault, FaultTarget } from '../faults/fault-target.ts'
import type { Intruder } from '../faults/intruder.ts'
import type { HeldMessage, MessageDelays } from '../faults/message-delays.ts'
import { type SendFault, SendFaults } from '../faults/send-faults.ts'
import type { Observer } from '../properties/observer.ts'
import type { TimerTarget } from '../reactions/run-controls.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Connections } from '../transport/connections.ts'
import type { InFlight } from '../transport/in-flight.ts'
import type { Traffic } from '../transport/traffic.ts'
import type { Transmission } from '../transport/transmission.ts'
import type { Colocation } from './colocation.ts'
import { type EventList, entryKinds } from './event-list.ts'
import type { Membership } from './membership.ts'
import type { NodeEvents, NodeEventsDependencies } from './node-events.ts'
import type { SimulatedEnvironment } from './simulated-environment.ts'
import type { MachineScheduler } from './work-scheduler.ts'

/** The argument of a fault entry that comes from the plan. */
export const plannedFault = 1

interface ClusterEventsDependencies
  extends Omit<NodeEventsDependencies, 'departures' | 'durability' | 'checker'> {
  /** Maps each node to the nodes on the same machine. */
  readonly colocation: Colocation
  /** Node indexes by id. */
  readonly indexes: ReadonlyMap<string, number>
  /** The man-in-the-middle attacker. */
  readonly intruder: Intruder
  readonly delays: MessageDelays
  /** The send path, which decides each message's latency, loss and duplication. */
  readonly transmission: Transmission
  readonly nodeEvents: NodeEvents
  /** `null` unless fault coverage was requested. */
  readonly faultCoverage: FaultCoverageTracker | null
}

/**
 * Handles cluster-wide events: faults starting and ending, membership changes, and the heal, which
 * ends all faults for the rest of the run.
 */
export class ClusterEvents implements FaultTarget {
  readonly scenario: Scenario
  readonly network: Network
  readonly instances: readonly NodeInstance[]
  readonly colocation: Colocation
  readonly delays: MessageDelays
  readonly transmission: Transmission
  readonly connectionFaults: ConnectionFaults
  private readonly environment: SimulatedEnvironment
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly indexes: ReadonlyMap<string, number>
  private readonly inFlight: InFlight
  private readonly connections: Connections
  private readonly intruder: Intruder
  private readonly nodeEvents: NodeEvents
  private readonly workScheduler: MachineScheduler
  private readonly traffic: Traffic | null
  private readonly observer: Observer
  private readonly faultCoverage: FaultCoverageTracker | null
  private readonly membership: Membership
  private readonly injector: FaultInjector
  private readonly sendFaults: SendFaults
  /**
   * The index, in the recorded trace, of the latest fault, fault end or heal; recorded as the cause
   * of restarts.
   */
  private latestFaultEntry = -1
  hasHealed = false
  /** When the faults were first healed, in µs. */
  healedAt: Micros | null = null
  /** Only an inline test has one. */
  faultLog: FaultLog | null = null
  /** How many faults have had an effect. */
  private injectionCount = 0

  constructor(dependencies: ClusterEventsDependencies) {
    this.scenario = dependencies.scenario
    this.network = dependencies.network
    this.instances = dependencies.instances
    this.colocation = dependencies.colocation
    this.environment = dependencies.environment
    this.eventList = dependencies.eventList
    this.recorder = dependencies.recorder
    this.indexes = dependencies.indexes
    this.inFlight = dependencies.inFlight
    this.connections = dependencies.connections
    this.intruder = dependencies.intruder
    this.delays = dependencies.delays
    this.transmission = dependencies.transmission
    this.nodeEvents = dependencies.nodeEvents
    this.workScheduler = dependencies.workScheduler
    this.traffic = dependencies.traffic
    this.observer = dependencies.observer
    this.faultCoverage = dependencies.faultCoverage
    this.membership = dependencies.membership
    this.connectionFaults = new ConnectionFaults(this.connections.transport, this.recorder)
    this.injector = new FaultInjector(this)
    this.sendFaults = new SendFaults(this.eventList, this.transmission)
  }

  get hits(): FaultHits | null {
    return this.recorder.hits
  }

  get now(): Micros {
    return this.eventList.now
  }

  /**
   * Handles a popped event list entry. The event loop passes every kind numbered `entryKinds.fault`
   * or above: faults, membership changes, work completions and transport events.
   */
  process(kind: number, entry: number): void {
    const { eventList } = this
    if (kind === entryKinds.workDone || kind === entryKinds.connectionDelivery) {
      this.nodeEvents.process(kind, entry)
      return
    }
    if (kind === entryKinds.addNode || kind === entryKinds.removeNode) {
      this.changeMembership(kind, entry)
      return
    }
    const payload = eventList.getPayload(entry)
    const argument = eventList.getArgument(entry)
    eventList.release(entry)
    if (kind === entryKinds.cancelled) return
    if (kind === entryKinds.sampleGauges) {
      this.recorder.gauges!.sample()
      return
    }
    if (kind === entryKinds.transferDone) {
      this.traffic!.advance()
      this.sendFaults.release()
      return
    }
    if (kind === entryKinds.segment) {
      this.connections.transport.process(payload)
      this.sendFaults.release()
      return
    }
    if (kind === entryKinds.releaseHeldMessage) {
      this.delays.release(payload as HeldMessage)
      return
    }
    if (kind === entryKinds.reactionTimer) {
      // The timer of a fault trigger or a script. It has no causing event.
      const target = payload as TimerTarget
      this.recorder.currentEntry = -1
      target.onTimer()
      return
    }
    if (kind === entryKinds.fault) {
      // A delayed conditional fault may come due after healing.
      const isDue = !this.hasHealed || argument === plannedFault
      // Once an inline test has ended the faults, even those of the plan are skipped.
      if (!isDue || this.transmission.faultsStoppedAt !== null) return
      const due = payload as Fault | SendFault
      const fault = 'follows' in due ? this.sendFaults.admit(due) : due
      if (fault === null) return
      this.faultLog?.add(fault, this.now)
      this.inject(fault)
    } else if (kind === entryKinds.faultEnd) {
      const active = payload as ActiveFault
      this.beginEvent(kindNumbers['fault-end'], active.id, active.fault)
      this.injector.end(active)
    } else if (kind === entryKinds.reseed) this.reseed(payload as string)
    else this.heal()
  }

  inject(fault: Fault): void {
    this.beginEvent(kindNumbers.fault, hashText(fault.type), fault)
    this.injector.inject(fault)
  }

  /** Records that a fault has met its call, injects its action, and returns whether it took effect. */
  injectAtCall(fault: CallFault, action: Fault | null): boolean {
    const countBefore = this.injectionCount
    this.beginEvent(kindNumbers.fault, hashText(fault.type), fault)
    if (action !== null) this.inject(action)
    // A delay is counted only when it meets a message.
    return action === null || action.type === 'delay' || this.injectionCount > countBefore
  }

  /** @throws UsageError if the plan leaves the node out, but a conditional fault names it. */
  getInstance(id: string): NodeInstance {
    const index = this.indexes.get(id)
    if (index === undefined)
      throw new UsageError(
        `Expected a fault to name a node of this run (${[...this.indexes.keys()].join(', ')}), got '${id}'.`,
      )
    return this.instances[index]!
  }

  get nodes(): readonly string[] {
    return this.environment.nodes
  }

  locate(node: string): Location {
    return this.environment.locate(this.getInstance(node), node)
  }

  crash(instance: NodeInstance, wiped: boolean, losesUnsynced = false): void {
    this.faultCoverage?.beforeCrash(instance, wiped)
    this.nodeEvents.crash(instance, wiped, losesUnsynced)
  }

  kill(instance: NodeInstance, ending: 'killed' | 'exited'): void {
    this.nodeEvents.kill(instance, ending)
    this.connectionFaults.closeOrphans(instance)
  }

  defer(delay: Micros, stage: () => void): void {
    const { recorder, eventList } = this
    const cause = recorder.currentEntry
    const target: TimerTarget = {
      onTimer() {
        recorder.currentEntry = cause
        stage()
      },
    }
    eventList.schedule(eventList.now + delay, entryKinds.reactionTimer, -1, target)
  }

  upgrade(instance: NodeInstance, spec: NodeSpec): void {
    this.nodeEvents.crash(instance, false)
    instance.upgrade(spec)
    // Properties see the new state now, but are not evaluated until the node's next event.
    this.observer.onUncheckedChange(instance)
  }

  restart(instance: NodeInstance): void {
    this.faultCoverage?.beforeRestart(instance)
    this.nodeEvents.boot(instance, this.latestFaultEntry)
  }

  add(instance: NodeInstance): boolean {
    if (instance.isMember) return false
    // The requester is -1, because a fault adds the node rather than another node.
    this.nodeEvents.add(instance, -1, this.latestFaultEntry)
    return true
  }

  remove(instance: NodeInstance, keepsDisk: boolean): boolean {
    if (!instance.isMember) return false
    this.nodeEvents.remove(instance, keepsDisk, -1, this.latestFaultEntry)
    return true
  }

  resume(instance: NodeInstance, timersFirst: boolean): void {
    instance.paused = false
    if (timersFirst)
      instance.moveUpInBacklog((it) => this.eventList.getKind(it) === entryKinds.timer)
    this.workScheduler.updateSpeed(instance)
    this.nodeEvents.drainBacklog(instance)
  }

  updateSpeed(instance: NodeInstance): void {
    this.workScheduler.updateSpeed(instance)
  }

  rescheduleTimers(instance: NodeInstance): void {
    this.nodeEvents.rescheduleTimers(instance)
  }

  cutInFlight(): void {
    this.inFlight.dropCutMessages()
    this.traffic?.dropCutTransfers()
    this.transmission.onPartition()
  }

  releaseClogged(): void {
    this.inFlight.releaseClogged()
  }

  scheduleEnd(delay: Micros, end: ActiveFault): void {
    this.eventList.schedule(this.eventList.now + delay, entryKinds.faultEnd, -1, end)
  }

  intrude(intrusion: Intrusion): boolean {
    return this.intruder.attack(intrusion)
  }

  recordInjection(label: string): void {
    this.injectionCount++
    this.recorder.counters.countFault(label)
    this.faultCoverage?.onFault()
  }

  /** Adds or removes a node at another node's request. */
  private changeMembership(kind: number, entry: number): void {
    const { eventList, membership } = this
    const instance = this.instances[eventList.getNode(entry)]!
    // For an addition, the id of the request; for a removal, 1 if the disk is kept.
    const requestIdOrKeepsDisk = eventList.getArgument(entry)
    const requester = eventList.getPeer(entry)
    const cause = eventList.getCause(entry)
    eventList.release(entry)
    if (kind === entryKinds.addNode) {
      if (membership.isJoinPending(instance.index, requestIdOrKeepsDisk))
        this.nodeEvents.add(instance, requester, cause)
    } else if (instance.isMember)
      this.nodeEvents.remove(instance, requestIdOrKeepsDisk === 1, requester, cause)
    else membership.leave(instance, false)
  }

  /** Switches all random streams to another seed. */
  private reseed(seed: string): void {
    this.network.reseed(seed)
    this.connections.reseed(seed)
    for (const instance of this.instances) instance.reseed(seed)
  }

  private heal(): void {
    this.beginEvent(kindNumbers.heal, 0, this.injector.hasPermanentFaults ? 'partial' : null)
    this.hasHealed = true
    this.healedAt ??= this.now
    this.faultCoverage?.onHeal()
    this.observer.cancelConditionalFaults()
    this.injector.heal()
    this.intruder.cancelPendingTampering()
    this.observer.onHeal()
  }

  /**
   * Records a cluster-wide event, for which node, peer and cause are −1. `hashInput` distinguishes
   * it in the trace hash.
   */
  private beginEvent(kind: number, hashInput: number, detail: unknown): void {
    this.recorder.beginEvent(kind, -1, -1, hashInput, -1, detail)
    this.latestFaultEntry = this.recorder.currentEntry
  }
}
