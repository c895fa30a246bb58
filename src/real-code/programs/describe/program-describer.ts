// Describes a Node.js program's events as calls and requests. A describer exists only in a run that
// `explain` annotates. The runtime reports to it, and it never calls back into the program or draws
// a random number, so it cannot change the run.

import { formatTime, type Micros } from '../../../simulator/kernel/time.ts'
import type {
  EventDescriber,
  EventDescription,
  Handles,
  Notice,
  RequestPosition,
  Wait,
} from '../../../simulator/node/event-describer.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import type { Packet } from '../../../simulator/node/packet.ts'
import { isControlPacket } from '../../../simulator/trace/http2-text.ts'
import { locateRequests } from '../../shared/describe/connection-log.ts'
import {
  type Action,
  EventNotes,
  type EventRef,
  formatAction,
} from '../../shared/describe/event-notes.ts'
import { formatCallSite, nameConcurrentCall, type Origin } from '../../shared/describe/origin.ts'
import {
  describeSocketTimeout,
  formatData,
  SocketActivity,
} from '../../shared/describe/socket-activity.ts'
import { TimerActivity, type TimerEnding } from '../../shared/describe/timer-activity.ts'
import { formatFiredTimer } from '../../shared/describe/timer-text.ts'
import { beginFiring, endFiring } from '../../shared/describe/unused-timeouts.ts'
import type { ProjectImage } from '../loader/project-image.ts'
import { AsyncCalls } from './async-calls.ts'
import { FakeActivity } from './fake-activity.ts'
import { FileActivity } from './file-activity.ts'
import { IdlePolls } from './idle-polls.ts'

/** Receives the events of one `Timeout`. */
export interface TimerTracker {
  noteSet(): void
  noteCancelled(): void
  noteFired(earliness: Micros): void
}

interface FileEvent {
  readonly index: number
  readonly description: EventDescription
  readonly cause: Action | undefined
  readonly actions: readonly Action[]
}

const describers = new WeakMap<object, ProgramDescriber>()

/** Returns a node's describer; `null` in an ordinary run. */
export function findDescriber(instance: NodeInstance): ProgramDescriber | null {
  return describers.get(instance) ?? null
}

export function createProgramDescriber(instance: NodeInstance): ProgramDescriber {
  const describer = new ProgramDescriber(instance)
  describers.set(instance, describer)
  return describer
}

/** Describes the events of one node, through all of its processes. */
export class ProgramDescriber implements EventDescriber {
  readonly notes = new EventNotes()
  readonly fakes = new FakeActivity(this.notes)
  readonly files: FileActivity
  readonly sockets: SocketActivity
  /** The async calls of the node's latest process. */
  calls: AsyncCalls | null = null
  private readonly instance: NodeInstance
  /** The code that first called `lightcone/probe` in this event, for example to expose state. */
  private probeOrigin: Origin | undefined
  /** The events in which something went wrong, such as a broken connection or a lost write. */
  private readonly anomalies: EventRef[] = []
  /** One for each process. */
  private readonly timers: TimerActivity[] = []
  private readonly polls = new IdlePolls()
  /** The events with `fs` calls, which are summarized after the run. */
  private readonly fileEvents: FileEvent[] = []
  private isRunning = false

  constructor(instance: NodeInstance) {
    this.instance = instance
    this.files = new FileActivity(this.notes, () =>
      Math.max(instance.busyUntil, instance.environment.now),
    )
    this.sockets = new SocketActivity(this.notes, instance, () => this.calls!)
  }

  /** Starts to track the async calls of a new process. */
  noteProcessStart(image: ProjectImage): AsyncCalls {
    this.forgetProcess()
    this.isRunning = true
    this.timers.push(new TimerActivity(() => this.instance.environment.now))
    this.calls = new AsyncCalls(image, () => ({
      since: this.instance.environment.now,
      event: this.notes.current,
    }))
    this.notes.origins = this.calls
    return this.calls
  }

  /** Adds no text, because the trace already records the exit. */
  noteProcessEnd(isFailure: boolean): void {
    this.notes.isNotable = true
    this.notes.isAnomaly ||= isFailure
    this.forgetProcess()
  }

  /** Follows the timer that the running code creates. */
  trackTimer(name: string, delay: Micros, callback: object): TimerTracker {
    const origin = this.notes.captureOrigin()
    const site = origin?.packageSite ?? origin?.site
    let end: TimerEnding | undefined
    return {
      noteSet: () => {
        end?.('cancelled')
        end = this.timers.at(-1)!.add(name, delay, site ? formatCallSite(site) : 'Node.js')
      },
      noteCancelled: () => end?.('cancelled'),
      noteFired: (earliness) => {
        const firing = beginFiring(callback)
        end?.(firing)
        const early = earliness > 0 ? `, ${formatTime(earliness)} early` : ''
        this.notes.addCause({
          text: formatFiredTimer(name, `${delay / 1_000} ms`, callback) + early,
          label: name,
          origin,
          isTimer: true,
          firing,
        })
      },
    }
  }

  /** Notes that a socket was closed when it had been silent for `delay` ms. */
  noteSocketTimeout(delay: number): void {
    this.notes.addEffect({ text: describeSocketTimeout(delay) })
    this.notes.isAnomaly = true
  }

  /** Notes a call of `lightcone/probe` that properties can see. */
  noteProbeCall(): void {
    this.notes.isNotable = true
    this.probeOrigin ??= this.notes.captureOrigin()
  }

  describe({
    index,
    at,
    kind,
    peer,
    detail,
  }: Parameters<EventDescriber['describe']>[0]): EventDescription {
    endFiring()
    if (kind === 'lost') return this.describeLoss(Object(detail).message, peer)
    if (kind === 'crash') {
      for (const text of this.files.takeInterrupted(at)) this.notes.addEffect({ text })
      this.forgetProcess()
    }
    this.files.writes.endEvent(at)
    const isUnusedTimeout = this.notes.omitUnusedTimeouts()
    this.notes.mergeEqualTimers()
    const { causes, effects, started, isNotable, isAnomaly, isRefusal, current } = this.notes
    const isLifecycle = kind === 'boot' || kind === 'crash'
    const cause = isLifecycle ? undefined : causes.shift()
    const origin = cause?.origin ?? this.probeOrigin
    if (cause?.isTimer) effects.push(...started)
    const actions = [...causes, ...effects]
    const isIdlePoll = this.polls.fold(cause, actions, at)
    const isRoutine =
      isIdlePoll ||
      (!isLifecycle && !isNotable && effects.length === 0 && isRuntimeEvent(kind, detail))
    current.index = index
    if (isAnomaly) this.anomalies.push(current)
    this.notes.clear()
    this.probeOrigin = undefined
    const fallback = detail === 'restart' ? 'is restarted by its supervisor' : 'continues'
    const text = cause?.text ?? (kind === 'timeout' ? fallback : undefined)
    const description = {
      ...(text && {
        text: this.formatTrigger(text, cause?.origin),
        label: cause?.label ?? toLabel(text),
      }),
      ...describeSource(origin),
      ...describeEffects(actions),
      isRoutine,
      isUnusedTimeout,
      isIo: cause !== undefined && cause.isTimer !== true,
      isSignal: cause?.isSignal === true,
      isAnomaly,
      isRefusal,
      isUnresolved: () => this.listUnresolvedEvents().includes(current),
    }
    if ([cause, ...actions].some((action) => action?.isFileCall))
      this.fileEvents.push({ index, description, cause, actions })
    return description
  }

  listRevisions(): [number, EventDescription][] {
    return this.fileEvents.map((event) => [event.index, this.summarizeWrites(event)])
  }

  private summarizeWrites({ description, cause, actions }: FileEvent): EventDescription {
    const { writes } = this.files
    const effects = writes.summarize(actions)
    const revised = { ...description, ...describeEffects(effects) }
    if (!cause?.isFileCall) return revised
    const [summary] = writes.summarize([cause])
    // The event keeps its text, which is printed if it has a log line or changes the state.
    if (summary === undefined) return { ...revised, isRoutine: effects.length === 0 }
    const { text, origin } = summary
    return { ...revised, text: this.formatTrigger(text, origin), ...describeSource(origin) }
  }

  describeDeliveryAt(recipient: string, message: unknown): EventDescription | undefined {
    const packet = message as Packet
    if (['ACCEPT', 'WINDOW', 'KEEPALIVE'].includes(packet.type)) return { isRoutine: true }
    if (packet.type !== 'DATA') return undefined
    if (isControlPacket(packet)) return { isRoutine: true }
    const text = `gets ${formatData(packet)} from ${this.instance.id}`
    return { text: `${recipient} ${text}`, label: toLabel(text) }
  }

  listPending(): Wait[] {
    if (!this.isRunning) return []
    return [
      ...(this.calls?.listPendingAwaits() ?? []),
      ...[...this.sockets.listUnanswered(), ...this.files.listInProgress()].map((text) => ({
        text,
      })),
    ]
  }

  listHandles(): Handles {
    const timers = this.isRunning ? this.timers.at(-1) : undefined
    return {
      connections: this.sockets.listConnections(),
      timers: timers?.listPending() ?? [],
      endedTimers: timers?.listEnded() ?? [],
    }
  }

  listNotices(): Notice[] {
    return [
      ...this.files.listProbes(),
      ...this.polls.notices,
      ...this.timers.flatMap((activity) => activity.listCancellations()),
    ]
  }

  locateSend(): string | null {
    return this.fakes.locateSend()
  }

  locateRequests(connection: string, requests: readonly RequestPosition[]): (string | null)[] {
    return locateRequests(this.instance.environment, connection, requests)
  }

  /** Lists the events that began a stuck `await`, and the first anomaly since. */
  private listUnresolvedEvents(): (EventRef | undefined)[] {
    const start = this.calls?.findStuckAwait() as EventRef | undefined
    if (start === undefined || !this.instance.up) return []
    return [start, this.anomalies.find(({ index }) => index >= start.index)]
  }

  /** Formats a cause with its subject: `n1 [worker#2]: mkdir('a') completes via mkdirp/index.js:9`. */
  private formatTrigger(text: string, origin: Origin | undefined): string {
    const call = origin && nameConcurrentCall(origin)
    const subject = `${this.instance.id}${call ? ` [${call}]` : ''}${/^[\w$#.]+\(/.test(text) ? ':' : ''}`
    return `${subject} ${text}${origin?.site && origin.packageSite ? ` via ${formatCallSite(origin.packageSite)}` : ''}`
  }

  private forgetProcess(): void {
    this.isRunning = false
    this.sockets.clear()
    this.polls.reset()
    this.files.forgetProcess()
  }

  private describeLoss(packet: Packet | null, peer: string | null): EventDescription {
    if (packet === null || !isRuntimeEvent('deliver', packet)) return {}
    const { id } = this.instance
    if (packet.type === 'DATA' || packet.type === 'UDP')
      return { text: `${id} never gets ${formatData(packet)} from ${peer}` }
    if (packet.type === 'SYN') return { text: `${id} never gets a connection from ${peer}` }
    return { isRoutine: true }
  }
}

function describeSource(origin: Origin | undefined): EventDescription {
  const site = origin?.site ?? origin?.packageSite
  return site ? { source: formatCallSite(site) } : {}
}

function describeEffects(actions: readonly Action[]): EventDescription {
  const changes = actions.filter(({ brief }) => brief !== undefined)
  return {
    effects: actions.map(formatAction),
    fileChanges: new Map(changes.map((action) => [formatAction(action), action.brief!])),
    removesFile: actions.some(({ isRemoval }) => isRemoval),
    localEffects: actions.filter(({ isTraffic }) => !isTraffic).map(formatAction),
  }
}

/** Whether an event is one of the runtime's own, as opposed to a signal or an adapter's message. */
function isRuntimeEvent(kind: string, detail: unknown): boolean {
  if (kind === 'timeout') return detail !== 'restart' && detail !== 'signal'
  return /^(SYN|ACCEPT|DATA|WINDOW|KEEPALIVE|FIN|RST|UDP|disconnected)$/.test(Object(detail).type)
}

/** Shortens a cause to its call or its first words, such as `rename` or `PUT /next`. */
function toLabel(text: string): string {
  return (
    /^\w+(?=\()/.exec(text)?.[0] ??
    text
      .replace(/^(?:gets|has) | from \S+$/g, '')
      .split(' ', 2)
      .join(' ')
      .slice(0, 30)
  )
}
