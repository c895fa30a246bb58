import { getOrCreate, increment } from '../../data/collections.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { listModifiedPersistentFields } from '../../node/persistent-state.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Connections } from '../transport/connections.ts'
import type { MessageType } from '../transport/message-types.ts'

/**
 * A kind of fault coverage point: a situation that must occur for faults to exercise recovery code.
 */
export type FaultCoverageKind =
  /** A persistent field held data when its node restarted. */
  | 'field kept'
  /** A message was in flight when its sender crashed. */
  | 'message behind'
  /** A message reached a node that had crashed and restarted since it was sent. */
  | 'message from before'
  /** A node crashed with writes that were not yet durable. */
  | 'write lost'
  /** A fault was injected while a client operation was pending. */
  | 'operation struck'
  /** A client invoked an operation after all faults had ended. */
  | 'operation after'

/** A fault coverage point: one situation, and how often it occurred in a run. */
export interface FaultCoveragePoint {
  /** The kind of situation. */
  readonly danger: FaultCoverageKind
  /** The node kind involved; `''` if it applies to any. */
  readonly kind: string
  /** The field or message type involved; `''` if not applicable. */
  readonly what: string
  /** How often it occurred. */
  readonly met: number
  /** How often it could have occurred. */
  readonly chances: number
}

/** Crash statistics for one node kind. */
interface CrashStats {
  crashes: number
  /** Crashes that lost a write in progress. */
  lostWrites: number
  /** Restarts with the disk intact. */
  restarts: number
  /**
   * Restarts after a crash with inbound messages in flight. `staleDeliveries` counts those at which
   * such a message was still in flight.
   */
  restartsWithInbound: number
  staleDeliveries: number
  /** By message type, the crashes with such an outgoing message in flight. */
  readonly inFlightAtCrash: Map<string, number>
  /** By persistent field, the restarts at which it differed from its initial value. */
  readonly fieldsAtRestart: Map<string, number>
}

/** Collects fault coverage. It runs only when faults occur, so other events have no overhead. */
export class FaultCoverageTracker {
  private readonly statsByKind = new Map<string, CrashStats>()
  /** For each crashed node, the messages that were in flight to it at the crash. */
  private readonly inboundAtCrash = new Map<NodeInstance, readonly unknown[]>()
  private readonly eventList: EventList
  private readonly recorder: RunRecorder
  private readonly connections: Connections
  private readonly takesTimeToPersist: boolean
  private faultCount = 0
  /** Whether some fault was injected while a client operation was pending. */
  private hasHitOperation = false
  /** The number of operations invoked before all faults ended (the heal); `null` until then. */
  private operationsBeforeHealing: number | null = null

  constructor(
    eventList: EventList,
    recorder: RunRecorder,
    connections: Connections,
    { storage }: Scenario,
  ) {
    this.eventList = eventList
    this.recorder = recorder
    this.connections = connections
    this.takesTimeToPersist = storage.persist > 0
  }

  onFault(): void {
    this.faultCount++
    this.hasHitOperation ||= this.recorder.history.hasPendingOperation
  }

  /** `wiped` is true if the crash also erases the node's disk. */
  beforeCrash(instance: NodeInstance, wiped: boolean): void {
    const { eventList, recorder } = this
    const stats = this.getStats(instance)
    stats.crashes++
    const { index } = instance
    const types = new Set<MessageType>(this.connections.listTypesSentBy(instance))
    const inbound: unknown[] = []
    for (const entry of eventList.listLiveOfKind(entryKinds.deliver)) {
      const from = eventList.getPeer(entry)
      const to = eventList.getNode(entry)
      if (from === to) continue
      if (to === index) inbound.push(eventList.getPayload(entry))
      else if (from === index) types.add(recorder.types.all[eventList.getType(entry)]!)
    }
    for (const { name } of types) increment(stats.inFlightAtCrash, name)
    if (
      this.takesTimeToPersist &&
      eventList
        .listLiveOfKind(entryKinds.durable)
        .some((entry) => eventList.getNode(entry) === index)
    )
      stats.lostWrites++
    if (wiped) this.inboundAtCrash.delete(instance)
    else this.inboundAtCrash.set(instance, inbound)
  }

  beforeRestart(instance: NodeInstance): void {
    const inbound = this.inboundAtCrash.get(instance)
    // The node was wiped or upgraded.
    if (inbound === undefined) return
    this.inboundAtCrash.delete(instance)
    const stats = this.getStats(instance)
    stats.restarts++
    for (const field of listModifiedPersistentFields(instance.spec, instance.state, instance.id))
      increment(stats.fieldsAtRestart, field)
    if (inbound.length === 0) return
    stats.restartsWithInbound++
    if (this.isAnyInFlight(instance, inbound)) stats.staleDeliveries++
  }

  /**
   * Called when a guided run (one whose faults a search picks as it proceeds) delivers a message
   * that it held back.
   */
  onLateDelivery(instance: NodeInstance): void {
    // If the node has ever crashed, assume that the message predates the crash.
    if (instance.incarnation === 0) return
    const stats = this.getStats(instance)
    stats.restartsWithInbound++
    stats.staleDeliveries++
  }

  onHeal(): void {
    this.operationsBeforeHealing = this.recorder.history.length
  }

  /** Returns the coverage points of the finished run. */
  getCoverage(instances: readonly NodeInstance[]): FaultCoveragePoint[] {
    const { faultCount, operationsBeforeHealing: before } = this
    const { history, types } = this.recorder
    const points: FaultCoveragePoint[] = []
    const add = (
      danger: FaultCoverageKind,
      kind: string,
      what: string,
      met: number,
      chances: number,
    ) => points.push({ danger, kind, what, met, chances })
    for (const [
      kind,
      {
        crashes,
        lostWrites,
        restarts,
        restartsWithInbound,
        staleDeliveries,
        inFlightAtCrash,
        fieldsAtRestart,
      },
    ] of this.statsByKind) {
      for (const { name, senderKind, sent: sentCount } of types.all)
        if (senderKind === kind)
          add(
            'message behind',
            kind,
            name,
            inFlightAtCrash.get(name) ?? 0,
            Math.min(sentCount, crashes),
          )
      if (this.takesTimeToPersist && persistsAnything(instances, kind))
        add('write lost', kind, '', lostWrites, crashes)
      if (restarts === 0) continue
      if (restartsWithInbound > 0)
        add('message from before', kind, '', staleDeliveries, restartsWithInbound)
      for (const field of findUsedFields(instances, kind, fieldsAtRestart))
        add('field kept', kind, field, fieldsAtRestart.get(field) ?? 0, restarts)
    }
    if (history.length === 0) return points
    if (faultCount > 0) add('operation struck', '', '', this.hasHitOperation ? 1 : 0, faultCount)
    if (before !== null) add('operation after', '', '', history.length > before ? 1 : 0, 1)
    return points
  }

  private getStats({ spec: { kind } }: NodeInstance): CrashStats {
    return getOrCreate(this.statsByKind, kind, () => ({
      crashes: 0,
      lostWrites: 0,
      restarts: 0,
      restartsWithInbound: 0,
      staleDeliveries: 0,
      inFlightAtCrash: new Map(),
      fieldsAtRestart: new Map(),
    }))
  }

  private isAnyInFlight({ index }: NodeInstance, messages: readonly unknown[]): boolean {
    const { eventList } = this
    return eventList
      .listLiveOfKind(entryKinds.deliver)
      .some(
        (entry) =>
          eventList.getNode(entry) === index && messages.includes(eventList.getPayload(entry)),
      )
  }
}

function persistsAnything(instances: readonly NodeInstance[], kind: string): boolean {
  return instances.some(
    ({ spec }) => spec.kind === kind && spec.definition.persistent(spec.options).length > 0,
  )
}

/**
 * Finds the persistent fields that held data at a restart or at the end. Other fields have nothing
 * to persist.
 */
function findUsedFields(
  instances: readonly NodeInstance[],
  kind: string,
  fieldsAtRestart: ReadonlyMap<string, number>,
): ReadonlySet<string> {
  const used = new Set(fieldsAtRestart.keys())
  for (const instance of instances) {
    if (instance.spec.kind !== kind) continue
    const { definition, options } = instance.spec
    if (
      definition.holding === null &&
      definition.persistent(options).every((field) => used.has(field))
    )
      break
    for (const field of listModifiedPersistentFields(instance.spec, instance.state, instance.id))
      used.add(field)
  }
  return used
}
