// Injects the faults that are tied to named calls. A fault fires while its request or reply is being
// sent. It takes effect in an event of its own, after the step that sent the message.

import { appendTo } from '../../data/collections.ts'
import { getActionDuration, getActionSpan, isFaultAction } from '../../faults/call-fault.ts'
import type {
  CallFault,
  CallPhase,
  Disconnect,
  Fault,
  MessageAction,
  TimedFault,
} from '../../faults/fault.ts'
import { faultLabel } from '../../faults/label.ts'
import { isServiceFaults } from '../../faults/service-faults.ts'
import { assertNever } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import { parseConnection } from '../../node/connection.ts'
import type { NodeId } from '../../node/context.ts'
import type { DiskError } from '../../storage/disk.ts'
import { type Call, isLocal } from '../../trace/calls/call.ts'
import { isSelected } from '../faults/connection-faults.ts'
import { type CallPoint, findAffectedNode } from '../faults/fault-log.ts'
import type { ClusterEvents } from '../loop/cluster-events.ts'
import { type EventList, entryKinds } from '../loop/event-list.ts'
import type { TimerTarget } from '../reactions/run-controls.ts'
import type { RunRecorder } from '../recording/run-recorder.ts'
import type { CallListener } from './call-tracker.ts'

interface ArmedFault {
  /** Calls before this time, in µs, are not counted. */
  readonly at: Micros
  readonly fault: CallFault
  matchCount: number
  /** The call that it names, once that has been made. */
  call: Call | null
}

export class CallFaults implements CallListener {
  readonly receivesLocalCalls = true
  /** The faults that took effect, in that order. */
  readonly effective: CallFault[] = []
  /** When the faults that have fired end at the latest, in µs; `null` before the first. */
  endsBy: Micros | null = null
  longestDuration: Micros = 0
  /** When `stop` was first called, in µs. */
  stoppedAt: Micros | null = null
  /** Like `endsBy`, if deployed processes exit at once. */
  private expectedEnd: Micros = 0
  /** By the name of the call. */
  private readonly armed = new Map<string, ArmedFault[]>()
  /** The faults that have fired, and have yet to begin. */
  private pending: Injection[] = []
  private readonly eventList: EventList
  private readonly cluster: ClusterEvents
  private readonly recorder: RunRecorder
  private hasInjected = false

  constructor(
    faults: readonly TimedFault[],
    eventList: EventList,
    cluster: ClusterEvents,
    recorder: RunRecorder,
  ) {
    this.recorder = recorder
    this.eventList = eventList
    this.cluster = cluster
    for (const { at, fault } of faults)
      if (fault.type === 'call')
        appendTo(this.armed, fault.name, { at, fault, matchCount: 0, call: null })
  }

  get isActive(): boolean {
    return this.stoppedAt === null && !this.cluster.hasHealed
  }

  /** Lets no further fault fire, and returns the time in µs that those in progress still take. */
  stop(): Micros {
    const { now } = this.eventList
    this.stoppedAt ??= now
    return this.endsBy === null ? 0 : Math.max(0, this.expectedEnd + 1 - now)
  }

  onCall(call: Call, phase: CallPhase): void {
    if (this.hasInjected) call[phase]!.followsFault = true
    if (this.stoppedAt !== null) call[phase]!.followsEndOfFaults = true
    if (!isLocal(call))
      for (const injection of this.pending) if (injection.fault.after) injection.onCall(call, phase)
    for (const armed of this.armed.get(call.name) ?? []) {
      const { at, fault } = armed
      if (fault.from !== call.from || fault.to !== call.to || call.request.at < at) continue
      if (phase === 'request' && ++armed.matchCount === fault.nth) armed.call = call
      if (armed.call === call && fault.phase === phase) this.fire(fault, call)
    }
  }

  /** Applies a fault to the request or reply that is being sent. */
  fire(fault: CallFault, call: Call): void {
    const { action, phase, after = 0 } = fault
    if (!this.isActive) return
    // Before a disk change the process ends at once, but what it has already sent must still leave.
    const at = call[phase]!.at + (call.protocol === 'disk' ? 1 : 0)
    if (!isFaultAction(action) && !this.actOnMessage(action, fault, call)) return
    if (call.protocol === 'disk') call.request.hitBy = fault
    else if (fault.before && call.connection === '') this.delayMessage(fault, call, Infinity)
    const duration = getActionDuration(action)
    this.longestDuration = Math.max(this.longestDuration, duration)
    this.expectedEnd = Math.max(this.expectedEnd, at + after + duration)
    this.endsBy = Math.max(this.endsBy ?? 0, at + after + getActionSpan(action))
    const injection = new Injection(this, fault, call, at + after)
    this.pending.push(injection)
    this.eventList.schedule(at + after, entryKinds.reactionTimer, -1, injection)
  }

  /**
   * Returns whether a kill or crash of a node is due before a time in µs. If so, the caller must end
   * the node's process, and the fault then takes effect even if the scenario heals first.
   */
  claimStop(node: NodeId, time: Micros): boolean {
    const stop = this.pending.find(
      ({ at, fault: { action } }) =>
        at < time && (action.type === 'kill' || action.type === 'crash') && action.node === node,
    )
    if (stop !== undefined) stop.hasEndedProcess = true
    return stop !== undefined
  }

  /** Returns false if the action does not apply to this kind of call. */
  private actOnMessage(action: MessageAction, fault: CallFault, call: Call): boolean {
    if (call.protocol === 'file') return false
    if (action.type === 'disk-error') return this.failDiskCall(action.error, fault, call)
    if (action.type === 'hold' && action.bodyOnly) return this.holdBody(action.by, fault, call)
    if (isLocal(call)) return holdLocalCall(action, fault, call)
    switch (action.type) {
      case 'drop':
        // On a connection, `inject` resets it.
        if (call.connection === '') this.delayMessage(fault, call, Infinity)
        return true
      case 'hold':
        this.delayMessage(fault, call, action.by)
        return true
      case 'answer':
        return call.protocol === 'http' && call.expectsReply
      default:
        return assertNever(action)
    }
  }

  private holdBody(by: Micros, fault: CallFault, call: Call): boolean {
    const { request } = call
    if (!call.hasBody) return false
    request.bodyHeldFor = (request.bodyHeldFor ?? 0) + by
    request.hitBy = fault
    if (isLocal(call)) return true
    // The packet itself is on time.
    this.delayMessage(fault, call, 0)
    this.cluster.delays.heldBodies.push(request)
    return true
  }

  /** A blocking call fails within this step, so the fault counts as begun at once. */
  private failDiskCall(error: DiskError, fault: CallFault, call: Call): boolean {
    if (call.protocol !== 'local') return false
    call.request.diskError = error
    call.request.hitBy = fault
    this.hasInjected = true
    this.cluster.recordInjection(faultLabel(fault))
    this.markEffective(fault, fault)
    return true
  }

  private markEffective(fault: CallFault, point: CallPoint): void {
    this.effective.push(fault)
    this.cluster.faultLog?.add(fault, this.cluster.now, point)
  }

  private delayMessage(fault: CallFault, call: Call, by: Micros): void {
    const { cluster } = this
    const { message } = call[fault.phase]!
    const { index } = cluster.getInstance(fault.phase === 'request' ? call.to : call.from)
    cluster.transmission.enableDelays(cluster.delays)
    cluster.delays.mark(message, index, by)
    cluster.hits?.onHit(message, index, isFaultAction(fault.action) ? fault.action : fault)
  }

  inject(injection: Injection): void {
    this.pending = this.pending.filter((other) => other !== injection)
    this.hasInjected = true
    const { journal } = this.recorder
    const start = journal?.length ?? 0
    this.apply(injection)
    if (journal) injection.call[injection.fault.phase]!.faultEntries = [start, journal.length]
  }

  private apply(injection: Injection): void {
    const { fault, call, latestCall } = injection
    const { cluster } = this
    const { action, phase, before } = fault
    const { connection } = call
    const part = call[phase]!
    // A process that has already ended needs its restart in any case.
    if (cluster.hasHealed && !injection.hasEndedProcess) return
    let injected = resolveAction(fault, call)
    if (injected?.type === 'disconnect' && cutsAtCall(injected, call)) {
      // The connection ends at this call, and not at the first of those that are sent with it.
      const { afterBytes = 0, ...withoutPrefix } = injected
      injected = withoutPrefix
      cluster.connectionFaults.deliverUpTo(connection, part, afterBytes, injected)
    }
    if (before && injected !== null) cluster.connectionFaults.closeAt(connection, part, injected)
    if (!cluster.injectAtCall(fault, injected)) return
    if (action.type === 'answer') {
      const reply = formatErrorReply(action.status, call)
      if (!cluster.connectionFaults.closeAt(connection, part, fault, reply)) return
      cluster.recordInjection(faultLabel(fault))
    }
    if (action.type !== 'disk-error') this.markEffective(fault, latestCall)
    // The crashes of `serviceFaults()` test files. Leaving the peers waiting is another kind of
    // fault, `half-open`.
    if (injected?.type === 'crash' && cluster.scenario.faults.some(isServiceFaults))
      cluster.connectionFaults.closeOrphans(cluster.getInstance(injected.node))
  }
}

/** A class, because a copy of the run must not share closures with the original. */
class Injection implements TimerTarget {
  private readonly owner: CallFaults
  readonly fault: CallFault
  readonly call: Call
  /** The last request or reply of the affected node or connection before the fault begins. */
  latestCall: CallPoint
  /** When the fault begins, in µs. */
  readonly at: Micros
  /** Whether the process of the node that it stops has ended ahead of it. */
  hasEndedProcess: boolean

  constructor(owner: CallFaults, fault: CallFault, call: Call, at: Micros) {
    this.at = at
    this.hasEndedProcess = call.protocol === 'disk'
    this.owner = owner
    this.fault = fault
    this.call = call
    this.latestCall = fault
  }

  onCall({ from, to, name, connection }: Call, phase: CallPhase): void {
    const node = findAffectedNode(this.fault.action)
    const isAffected =
      node === undefined ? connection === this.call.connection : node === from || node === to
    if (isAffected) this.latestCall = { from, to, name, phase }
  }

  onTimer(): void {
    this.owner.inject(this)
  }
}

/** A process's own work cannot be lost. Its runtime reads `heldFor`, and waits. */
function holdLocalCall(action: MessageAction, fault: CallFault, call: Call): boolean {
  if (action.type !== 'hold' || call.isBlocking) return false
  const part = call[fault.phase]!
  part.heldFor = (part.heldFor ?? 0) + action.by
  part.hitBy = fault
  return true
}

function cutsAtCall(fault: Disconnect, { connection }: Call): boolean {
  const cuts = fault.how !== 'silence' || fault.afterBytes !== undefined
  return cuts && connection !== '' && isSelected(connection, fault)
}

const statusTexts: Readonly<Record<number, string>> = {
  429: 'Too Many Requests',
  502: 'Bad Gateway',
  503: 'Service Unavailable',
}

/** A gateway's error is a page of HTML, whatever the service's own format is. */
function formatErrorReply(status: number, { name }: Call): string {
  const title = `${status} ${statusTexts[status] ?? 'Error'}`
  const body = `<h1>${title}</h1>`
  return [
    `HTTP/1.1 ${title}`,
    'Content-Type: text/html',
    `Content-Length: ${body.length}`,
    ...(status === 429 ? ['Retry-After: 1'] : []),
    'Connection: close',
    '',
    name.startsWith('HEAD ') ? '' : body,
  ].join('\r\n')
}

/** Returns the fault to inject; `null` if only the message itself is affected. */
function resolveAction({ action }: CallFault, call: Call): Fault | null {
  if (call.connection !== '') {
    const { initiator: from, acceptor: to, number: connection } = parseConnection(call.connection)
    // TCP loses data only together with its connection.
    if (action.type === 'drop') return { type: 'disconnect', how: 'reset', from, to, connection }
    if (action.type === 'disconnect' && action.from === from && action.to === to)
      return { connection, ...action }
  }
  return isFaultAction(action) ? action : null
}
