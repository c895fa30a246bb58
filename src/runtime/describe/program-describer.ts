// Explains a Node.js program's events in its own terms. A describer exists only in the run that
// `explain` annotates. The runtime reports to it, and it never calls back into the program or draws
// a random number, so it cannot change the run.

import { formatTime, type Micros } from '../../kernel/time.ts'
import type { EventDescriber, EventDescription } from '../../node/event-describer.ts'
import type { NodeInstance } from '../../node/instance/node-instance.ts'
import { formatTcpData } from '../../trace/packet-text.ts'
import type { ProjectImage } from '../loader/project-image.ts'
import type { Packet } from '../sockets/packets.ts'
import { AsyncCalls, formatOrigin, type Origin } from './async-calls.ts'
import { EventNotes, formatAction } from './event-notes.ts'
import { FileActivity } from './file-activity.ts'
import { SocketActivity } from './socket-activity.ts'

const describers = new WeakMap<object, ProgramDescriber>()

/** Returns a node's describer; `null` in an ordinary run. */
export function findDescriber(instance: NodeInstance): ProgramDescriber | null {
  return describers.get(instance) ?? null
}

/** Describes the events of one node, through all of its processes. */
export class ProgramDescriber implements EventDescriber {
  readonly notes = new EventNotes()
  readonly files = new FileActivity(this.notes, () =>
    Math.max(this.instance.busyUntil, this.instance.environment.now),
  )
  readonly sockets = new SocketActivity(this.notes)
  private readonly instance: NodeInstance
  /** The code that changed the exposed state in this event. */
  private exposer: Origin | undefined

  constructor(instance: NodeInstance) {
    this.instance = instance
    describers.set(instance, this)
  }

  /** Starts to track the async calls of a new process. */
  noteProcessStart(image: ProjectImage): AsyncCalls {
    this.forgetProcess()
    this.notes.calls = new AsyncCalls(image, () => this.instance.environment.now)
    return this.notes.calls
  }

  noteProcessEnd(text: string): void {
    this.notes.addEffect({ text })
    this.forgetProcess()
  }

  /** Returns a function to call whenever the timer that the running code creates has fired. */
  trackTimer(name: string, delay: Micros): (earliness: Micros) => void {
    const origin = this.notes.captureOrigin()
    return (earliness) => {
      const early = earliness > 0 ? ` ${formatTime(earliness)} early` : ''
      this.notes.addCause({ text: `${name}(${delay / 1_000} ms) fires${early}`, origin }, false)
    }
  }

  notePrinted(line: string): void {
    const shown = line.length > 100 ? `${line.slice(0, 100)}…` : line
    this.notes.addEffect({ text: `prints '${shown}'` })
  }

  /** Notes a call of `lightcone/probe` that properties can see. */
  noteProbeCall(): void {
    this.notes.isNotable = true
    this.exposer ??= this.notes.captureOrigin()
  }

  describe({ kind, peer, detail }: Parameters<EventDescriber['describe']>[0]): EventDescription {
    if (kind === 'lost') return this.describeLoss(Object(detail).message, peer)
    const { notes, exposer } = this
    const { id } = this.instance
    if (kind === 'crash') {
      for (const call of this.forgetProcess()) notes.effects.unshift({ text: `interrupts ${call}` })
    }
    const { causes, effects, isNotable } = notes
    notes.clear()
    this.exposer = undefined
    const isLifecycle = kind === 'boot' || kind === 'crash'
    const [cause, ...others] = isLifecycle ? [undefined, ...causes] : causes
    const origin = cause?.origin ?? exposer
    const source = origin && formatOrigin(origin)
    const fallback = detail === 'restart' ? 'is restarted by its supervisor' : 'continues'
    const text = cause?.text ?? (kind === 'timeout' ? fallback : undefined)
    return {
      ...(text && { text: `${id}${/^\w+\(/.test(text) ? ':' : ''} ${text}` }),
      ...(source && { source }),
      effects: [...others, ...effects].map((action) => formatAction(action!)),
      isRoutine: !isLifecycle && !isNotable && effects.length === 0 && isPlumbing(kind, detail),
    }
  }

  listPending(): string[] {
    if (!this.instance.up) return []
    return [
      ...(this.notes.calls?.listPendingAwaits() ?? []),
      ...this.sockets.listUnanswered(),
      ...this.files.listInProgress(),
    ]
  }

  /** Returns the `fs` calls that the end of the process interrupts. */
  private forgetProcess(): string[] {
    this.sockets.clear()
    return this.files.takeInterrupted(this.instance.environment.now)
  }

  private describeLoss(packet: Packet | null, peer: string | null): EventDescription {
    if (packet === null || !isPlumbing('deliver', packet)) return {}
    const { id } = this.instance
    if (packet.type === 'DATA' || packet.type === 'UDP')
      return { text: `${id} never gets ${formatTcpData(packet.bytes)} from ${peer}` }
    if (packet.type === 'SYN') return { text: `${id} never gets a connection from ${peer}` }
    return { isRoutine: true }
  }
}

/** Whether an event is one of the runtime's own, as opposed to a signal or an adapter's message. */
function isPlumbing(kind: string, detail: unknown): boolean {
  if (kind === 'timeout') return detail !== 'restart' && detail !== 'signal'
  return /^(SYN|ACCEPT|DATA|WINDOW|KEEPALIVE|FIN|RST|UDP|disconnected)$/.test(Object(detail).type)
}
