import { formatOrigin, type Origin } from './origin.ts'
import type { TimerFiring } from './unused-timeouts.ts'

/** Refers to an event. `index`, its position in the run's event log, is set once it has ended. */
export interface EventRef {
  index: number
}

/** Something that a program did or that happened to it, and the code that is responsible. */
export interface Action {
  readonly text: string
  readonly origin?: Origin | undefined
  /** Its kind, if `text` does not start with that. */
  readonly label?: string
  /** For a change of files: `text` without the data. */
  readonly brief?: string | undefined
  /** Whether it has removed a file or a directory. */
  readonly isRemoval?: boolean
  readonly isTimer?: boolean
  readonly firing?: TimerFiring
  readonly isSignal?: boolean
  readonly isFileCall?: boolean
  /** Whether it opens a connection or sends data. */
  readonly isTraffic?: boolean
  /** For a statement that has found and changed nothing, its SQL without the parameters. */
  readonly idleSql?: string | undefined
}

export function formatAction({ text, origin }: Action): string {
  const location = origin === undefined ? '' : formatOrigin(origin)
  return location === '' ? text : `${text} (${location})`
}

/** Collects what happens during one event of a node that runs a Node.js program. */
export class EventNotes {
  /** Knows which code of the node's latest process is running. */
  origins: { captureOrigin(isBlocking: boolean): Origin } | null = null
  /** What woke the program, such as a request or a finished `fs` call. */
  causes: Action[] = []
  /** What the program did in response. */
  effects: Action[] = []
  /** The asynchronous `fs` calls that it started. */
  started: Action[] = []
  /** Whether the explanation must show the event even if it has no effects. */
  isNotable = false
  /** Whether something went wrong, such as a broken connection or a lost write. */
  isAnomaly = false
  /** Whether another node has refused a connection. */
  isRefusal = false
  /** The reference to this event. */
  current: EventRef = { index: -1 }

  captureOrigin(isBlocking = false): Origin | undefined {
    return this.origins?.captureOrigin(isBlocking)
  }

  /** @param isNotable false for a cause that matters only through its effects, such as a handshake */
  addCause(action: Action, isNotable = true): void {
    if (this.effects.length === 0) this.causes.push(action)
    else if (isNotable) this.effects.push(action)
    this.isNotable ||= isNotable
  }

  addEffect(action: Action): void {
    this.effects.push(action)
  }

  /**
   * Removes the timeouts of finished calls from an event that has another cause. Returns a function
   * that says, once the run is over, whether the event had nothing but such timeouts.
   */
  omitUnusedTimeouts(): () => boolean {
    const isNeeded = ({ firing }: Action) => firing?.isUnusedTimeout !== true
    if (this.causes.some(isNeeded)) {
      this.causes = this.causes.filter(isNeeded)
      this.effects = this.effects.filter(isNeeded)
    }
    const actions = [...this.causes, ...this.effects, ...this.started]
    return () => actions.length > 0 && !actions.some(isNeeded)
  }

  /** Counts, in the event's first cause, the timers of the same line that fired along with it. */
  mergeEqualTimers(): void {
    const [first] = this.causes
    if (!first?.isTimer) return
    const isEqual = (action: Action) => formatAction(action) === formatAction(first)
    const count = [...this.causes, ...this.effects].filter(isEqual).length
    if (count === 1) return
    const merged = { ...first, text: `${first.text} (${count} timers)` }
    this.causes = [merged, ...this.causes.filter((action) => !isEqual(action))]
    this.effects = this.effects.filter((action) => !isEqual(action))
  }

  clear(): void {
    this.causes = []
    this.effects = []
    this.started = []
    this.isNotable = false
    this.isAnomaly = false
    this.isRefusal = false
    this.current = { index: -1 }
  }
}
