// Groups a run's events into the steps of a failure's timeline. A step's `scriptEntries` are the
// injected faults and delays behind it, and its `origin` is the sending of its message. Only a
// Node.js program's steps have a `description`: its runtime's own account of the event.

import type { Departure } from '../../../search/departures/compare-step.ts'
import { appendTo, groupBy } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { wakeUpTimer } from '../../../simulator/node/generator/generator-run.ts'
import { readPacket } from '../../../simulator/node/packet.ts'
import type { SessionCall } from '../../../simulator/node/service.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import { isControlPacket } from '../../../simulator/trace/http2-text.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { formatMessageOrData } from '../../../simulator/trace/message-text.ts'
import { formatPath } from '../../../simulator/trace/state-changes.ts'
import { handlerKinds, type RecordedEvent } from '../causal-trace.ts'
import { getMessage, type Send, type TimerSetting } from '../effect-recorder.ts'
import { listEnclosingPaths, type Reads } from '../read-tracker.ts'

/** A candidate for a line of the timeline: one event together with everything that it did. */
export interface Step extends RecordedEvent {
  /** The operations that it invoked and completed, its notes and its outputs. */
  readonly children: readonly TraceEvent[]
  /** For a crash or a start: the fault event that caused only this, and so shares its step. */
  readonly fault: TraceEvent | null
  /** What its handler read; `undefined` if that is unknown. */
  readonly reads: Reads | undefined
  /** The step that sent its message. */
  readonly sender: Step | undefined
  /** Its message in full, or an empty string. */
  readonly content: string
  /**
   * For a repeated delivery: the first delivery of the same message, or else of one with the same
   * sender, recipient and content. `undefined` for first deliveries and all other steps.
   */
  readonly firstDelivery: Step | undefined
  /** Whether its node's role or term changed in it. */
  readonly changesRole: boolean
  /** Equal for steps that differ only in values and node names. */
  readonly shape: string
  /** Set if a replica of a shipped protocol ran in its event, whose internal effects are left out. */
  readonly service?: ServiceAction
  /** What a generator gave to its `logSession`, and the first message that this caused. */
  readonly submitted?: Pick<SessionCall, 'type' | 'input'> & { readonly send: Send | undefined }
}

/**
 * What a step shows of such an event. `group` names the replica's part, and is empty for a node.
 * - `command`, `query`: a call of the state machine. In the path of a change, `depth` keys lead to
 *   the replica, and `machineDepth` to its machine.
 * - `election`: the replica becomes the leader.
 * - `host`: what the node itself did with its message or timer, such as passing a request to its
 *   part. Such a request is given unless the message holds it. `isRouting` says that it did no more.
 * - `callback`: the same after an internal message or timer.
 *
 * Only a `host` step has its event's own kind, and any other has the kind `output`.
 */
export type ServiceAction = { readonly group: string } & Readonly<
  | {
      type: 'command' | 'query'
      depth: number
      machineDepth: number
      input: unknown
      result: { readonly output: unknown } | undefined
      /** Whether the session has dropped the command, and repeated its latest output. */
      isDuplicate: boolean
      /** The arrival of the client's request, if it is known. */
      request: Step | undefined
    }
  | { type: 'election'; role: string }
  | {
      type: 'host' | 'callback'
      passed: readonly { readonly group: string; readonly request?: AnyMessage | undefined }[]
      isRouting: boolean
    }
>

/** Whether a step is a command or query of a shipped protocol's state machine. */
export function isMachineCall({ service }: Step): boolean {
  return service?.type === 'command' || service?.type === 'query'
}

/** Whether a node only passes a request to its part in a step. */
export function isRouting({ service }: Step): boolean {
  return service?.type === 'host' && service.isRouting
}

/** Returns the arrival of the request that a step of a state machine serves. */
export function getRequest({ service }: Step): Step | undefined {
  return service !== undefined && 'request' in service ? service.request : undefined
}

/** The steps of a run, and how they are connected. */
export interface StepGraph {
  readonly steps: readonly Step[]
  /** The step that contains each event, by the event's index. */
  readonly byEvent: ReadonlyMap<number, Step>
  /** The deliveries and losses of each message. */
  readonly outcomes: ReadonlyMap<Send, readonly Step[]>
  /** The invocation and the return of each operation, by its index in the history. */
  readonly operations: ReadonlyMap<number, readonly { event: TraceEvent; step: Step }[]>
  /** The latency that is not worth a mention, in µs. */
  readonly usualLatency: Micros
}

/** The kinds of events that start a step. `held` is a message that a fault holds back. */
const standaloneKinds: ReadonlySet<string> = new Set([
  ...handlerKinds,
  'fault',
  'fault-end',
  'heal',
  'lost',
  'held',
  'violation',
])
/** In characters. */
export const contentLength = 2_000

/**
 * Groups a run's events into steps. In a large run, state changes are recorded for only some events
 * (`hasKnownChanges`). The others are left out, unless they crash a node, cause the violation,
 * run real code, concern an entry of the fault script or have `children`.
 * @param latency The fixed latency of the run's network, if it has one.
 * @param isWhole Whether to leave no event out.
 */
export function buildSteps(
  events: readonly RecordedEvent[],
  reads: ReadonlyMap<number, Reads>,
  latency: Micros | undefined,
  isWhole = false,
): StepGraph {
  const caused = groupBy(
    events.map(({ event }) => event),
    ({ cause }) => cause,
  )
  const failingEvent = events.find(({ event }) => event.kind === 'violation')?.event.cause
  const steps: Step[] = []
  const byEvent = new Map<number, Step>()
  const outcomes = new Map<Send, Step[]>()
  const deliveries = new Map<string, Step>()
  const roles = new Map<string | null, string>()
  for (const recorded of events) {
    const { event, role } = recorded
    const { index, kind, node, peer, cause } = event
    const changesRole = role !== null && role !== (roles.get(node) ?? role)
    if (role !== null) roles.set(node, role)
    if (!standaloneKinds.has(kind) || findMergedEvent(event, caused) !== undefined) continue
    const children = (caused.get(index) ?? []).filter(
      (child) => !standaloneKinds.has(child.kind) && child.kind !== 'duplicate',
    )
    const isLandmark =
      isWhole ||
      recorded.scriptEntries.length > 0 ||
      recorded.description !== undefined ||
      getDeparture(recorded) !== undefined ||
      kind === 'crash' ||
      index === failingEvent
    if (!recorded.hasKnownChanges && !isLandmark && children.length === 0) continue
    const parent = cause === null ? undefined : events[cause]!
    const merged = parent && findMergedEvent(parent.event, caused)?.index === index ? parent : null
    const message = getMessage(event)
    const content = message === undefined ? '' : formatContent(message)
    const deliveryKey = `${peer} ${node} ${content}`
    const copies = recorded.origin && outcomes.get(recorded.origin)
    const firstCopy = copies?.find((copy) => copy.event.kind === 'deliver')
    const name = message?.type ?? (kind === 'timeout' ? event.detail : '')
    // The messages of real code have no type of ours, so their field names and words stand in.
    const words = recorded.description && new Set(content.match(/[a-z_]+:|"[a-z_]+"/gi))
    const label = `${kind} ${recorded.description?.label ?? name}${[...(words ?? [])]}`
    const trigger = generalizePath(label)
    const step: Step = {
      ...hideControlPacket(recorded),
      scriptEntries: [...(merged?.scriptEntries ?? []), ...recorded.scriptEntries],
      children,
      fault: merged?.event ?? null,
      reads: reads.get(index),
      sender: byEvent.get(recorded.origin?.step ?? -1),
      content,
      firstDelivery: kind === 'deliver' ? (firstCopy ?? deliveries.get(deliveryKey)) : undefined,
      changesRole,
      shape: computeShape(recorded, trigger, children),
    }
    steps.push(step)
    if (kind === 'deliver' && step.firstDelivery === undefined) deliveries.set(deliveryKey, step)
    for (const part of [event, ...children, ...(merged ? [merged.event] : [])])
      byEvent.set(part.index, step)
    if (step.origin !== undefined && kind !== 'held') appendTo(outcomes, step.origin, step)
    // All that can follow is the crash of a node whose handler threw.
    if (kind === 'violation') break
  }
  const latencies = steps.flatMap((step) => getLatency(step) ?? []).sort((a, b) => a - b)
  const median = latencies[(latencies.length - 1) >> 1] ?? 0
  return {
    steps,
    byEvent,
    outcomes,
    operations: indexOperations(steps),
    usualLatency: latency ?? median,
  }
}

function indexOperations(steps: readonly Step[]): StepGraph['operations'] {
  let invocations = 0
  const ends = steps
    .flatMap((step) => step.children.map((event) => ({ event, step })))
    .filter(({ event }) => event.kind === 'invoke' || event.kind === 'return')
    .sort((a, b) => a.event.index - b.event.index)
  return groupBy(ends, ({ event }) =>
    event.kind === 'invoke' ? invocations++ : (event.detail as { operation: number }).operation,
  )
}

const controlPackets = ['ACCEPT', 'WINDOW', 'KEEPALIVE', 'FIN', 'RST']

/**
 * Real code does not see these packets, unless its runtime has described an effect on a socket.
 * Those of HTTP/2 are routine too, unless a fault has hit them or they have an effect.
 */
function hideControlPacket(recorded: RecordedEvent): RecordedEvent {
  const { event, origin, description } = recorded
  if (description !== undefined && origin !== undefined && isControlPacket(origin.message)) {
    const { localEffects = [], hasStatements } = description
    const isRoutine = origin.hitBy === undefined && localEffects.length === 0 && !hasStatements
    return { ...recorded, description: { ...description, isRoutine } }
  }
  if (description === undefined || description.text !== undefined || origin?.to !== null)
    return recorded
  if (!controlPackets.includes(readPacket(origin.message)?.type ?? '')) return recorded
  const text = event.kind === 'deliver' && { text: `${event.node} continues` }
  return {
    ...recorded,
    description: { ...description, ...text, isRoutine: !description.localEffects?.length },
  }
}

function getLatency({ event, origin, sender }: Step): Micros | undefined {
  return origin && sender && event.node !== event.peer ? event.at - sender.event.at : undefined
}

/** Whether a step's message took more than twice the usual time. */
export function isLate(step: Step, { usualLatency }: StepGraph): boolean {
  return (getLatency(step) ?? 0) > 2 * usualLatency
}

export function formatContent(message: AnyMessage): string {
  return formatMessageOrData(message, contentLength, abbreviate)
}

/** Lists the fields that a step changed, under the names that its `reads` use. */
export function listChangedPaths({ changes }: Pick<Step, 'changes'>): string[] {
  return changes.map(({ path }) => formatPath(path))
}

/** Returns how a step differs from that of its node's base, if it does. */
export function getDeparture({ comparison }: RecordedEvent): Departure | undefined {
  return comparison?.type === 'departs' ? comparison : undefined
}

/** Lists the pending timers that a step has set again, with their last settings. */
export function listResetTimers({
  timersSet,
  timersCancelled,
  hasKnownChanges,
}: Step): TimerSetting[] {
  if (!hasKnownChanges) return []
  return [...new Map(timersSet.map((setting) => [setting.label, setting])).values()].filter(
    ({ label, replaces }) =>
      label !== wakeUpTimer && !timersCancelled.includes(label) && replaces !== undefined,
  )
}

/** A multiple of the previous period. The range of a random timeout is seldom wider. */
const longerPeriodMin = 2

/** Whether a timeout sets its own timer again for much longer than before, which postpones it too. */
export function isMuchLater({ label, delay }: TimerSetting, { timerFired }: Step): boolean {
  return (
    label !== wakeUpTimer &&
    label === timerFired?.label &&
    delay > longerPeriodMin * timerFired.delay
  )
}

/** Says why a step's message never arrived; `undefined` for any other step. */
export function getLossReason({ event: { kind, detail } }: Step): string | undefined {
  return kind === 'lost' ? (detail as { readonly reason: string }).reason : undefined
}

/** Whether every copy of a message was lost. */
export function isLost(send: Send, { outcomes }: StepGraph): boolean {
  return outcomes.get(send)?.every(({ event }) => event.kind === 'lost') ?? false
}

/** Whether a step changed, sent, started or reported anything. */
export function hasEffect({ changes, sends, workStarted, children, description }: Step): boolean {
  return [changes, sends, workStarted, children, description?.effects ?? []].some(
    ({ length }) => length > 0,
  )
}

/** Whether a step is a detail of the simulator that has no line, such as a TCP handshake. */
export function isRoutine({ description, children, changes, sends }: Step): boolean {
  if (description === undefined || children.length + changes.length > 0) return false
  return description.isRoutine || (sends.length === 0 && description.isUnusedTimeout?.() === true)
}

/** Whether a step is a timer without visible effects. It may still have changed a variable. */
export function isIdleTimer(step: Step): boolean {
  const { isIo, hasStatements } = step.description ?? {}
  return step.event.kind === 'timeout' && !hasEffect(step) && !isIo && !hasStatements
}

/** A step counts as part of the slice if it is in it, or sent a message or set a timer that is. */
export function createSliceTest(
  { steps, byEvent }: StepGraph,
  slice: ReadonlySet<number> | undefined,
): (step: Step | undefined) => boolean {
  const members = new Set<Step | undefined>()
  for (const step of steps) {
    const { index, kind, cause } = step.event
    if (slice?.has(index) !== true) continue
    members.add(step)
    const source = byEvent.get(step.timerFired?.step ?? cause ?? -1)
    const isPreviousTick =
      kind === 'timeout' && source?.timerFired?.label === step.timerFired?.label
    const isStartTimer = kind === 'timeout' && source?.event.kind === 'boot'
    if (source !== undefined && !isPreviousTick && !isStartTimer) members.add(source)
  }
  return (step) => members.has(step)
}

/** Replaces the indexes and numbered keys in a path, so that `log[3].term` matches `log[4].term`. */
export function generalizePath(path: string): string {
  return path.replace(/\d+/g, '#')
}

/** Returns the crash, join or restart that a fault or its end amounts to, if there is just one. */
function findMergedEvent(
  { kind, index }: TraceEvent,
  caused: ReadonlyMap<number | null, readonly TraceEvent[]>,
): TraceEvent | undefined {
  if (kind !== 'fault' && kind !== 'fault-end') return undefined
  const results = (caused.get(index) ?? []).filter((each) => ['crash', 'boot'].includes(each.kind))
  return results.length === 1 && results[0]!.index === index + 1 ? results[0] : undefined
}

function computeShape(
  { changes, sends, description, source, isStaleReply }: RecordedEvent,
  trigger: string,
  children: readonly TraceEvent[],
): string {
  const parts = new Set([
    trigger,
    ...(isStaleReply ? ['stale'] : []),
    ...listChangedPaths({ changes }),
    ...sends.map(({ message }) => `>${message.type}`),
    ...children.map(({ kind, detail }) => (kind === 'note' ? String(detail) : kind)),
    // The verb of each effect.
    ...(description?.effects ?? []).map((text) => text.split(/\W/, 1)[0]!),
  ])
  return [source, ...new Set([...parts].map(generalizePath))].join('|')
}

/** Whether a fault begins in this step. */
export function isFaultStep({ event, fault }: Step): boolean {
  return (fault ?? event).kind === 'fault'
}

/**
 * Whether a step is a fault, or handles or loses a message that a fault hit.
 * @param harmless The entries of the plan that only set the timing, or shorten the run.
 */
export function isFaulty(step: Step, harmless: ReadonlySet<string>): boolean {
  const { event, origin, scriptEntries } = step
  if (isFaultStep(step) || origin?.hitBy !== undefined) return true
  if (isDuplicate(step) || event.kind === 'corrupted') return true
  if (scriptEntries.length > 0) return scriptEntries.some((entry) => !harmless.has(entry))
  if (event.kind === 'crash') return event.detail !== 'exited' && event.detail !== 'removed'
  // A connection that a node closes loses data without any fault.
  return event.kind === 'lost' && origin?.to !== null
}

/** Whether a fault hit a step's own message. Its other entries concern what it sends or sets. */
export function isHit(step: Step, harmless: ReadonlySet<string>): boolean {
  const scriptEntries = step.scriptEntries.filter((entry) => entry === step.origin?.pin)
  return isFaulty({ ...step, scriptEntries }, harmless)
}

/** Whether the network has delivered a step's message before. */
export function isDuplicate({ origin, firstDelivery }: Step): boolean {
  return origin !== undefined && firstDelivery?.origin === origin
}

/** Remembers which step last wrote each field of each node. */
export class WriterIndex {
  private readonly writers = new Map<string, Step>()
  /** The last writer of anything inside a field. */
  private readonly innerWriters = new Map<string, Step>()

  add(step: Step): void {
    for (const changed of listChangedPaths(step)) {
      const [path, ...enclosing] = listEnclosingPaths(changed)
      this.writers.set(`${step.event.node} ${path}`, step)
      for (const outer of enclosing) this.innerWriters.set(`${step.event.node} ${outer}`, step)
    }
  }

  find(node: string | null, path: string): Step | undefined {
    let latest = this.innerWriters.get(`${node} ${path}`)
    for (const outer of listEnclosingPaths(path)) {
      const writer = this.writers.get(`${node} ${outer}`)
      if (writer !== undefined && writer.event.index > (latest?.event.index ?? -1)) latest = writer
    }
    return latest
  }
}
