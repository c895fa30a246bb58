import type { EventEmitter } from 'node:events'
import type { Http2Host } from './host.ts'

interface Activity {
  isWriteAdvancing(): boolean
  noteActivity(): void
}

/** The timer behind `setTimeout` of a session or a stream. */
export class IdleTimer {
  private readonly host: Http2Host
  private readonly owner: EventEmitter
  private readonly activity: Activity
  private timer: NodeJS.Timeout | undefined

  constructor(host: Http2Host, owner: EventEmitter, activity: Activity) {
    this.host = host
    this.owner = owner
    this.activity = activity
  }

  /** @param delay In ms; 0 stops the timer. */
  set(delay: number, callback?: () => void): void {
    const { host, owner } = this
    this.timer?.close()
    this.timer = delay > 0 ? host.setTimeout(() => this.expire(), delay).unref() : undefined
    if (callback) owner[delay > 0 ? 'once' : 'off']('timeout', callback)
  }

  refresh(): void {
    this.timer?.refresh()
  }

  /** Follows `callTimeout` in Node's `internal/http2/core`. */
  private expire(): void {
    if (this.activity.isWriteAdvancing()) this.activity.noteActivity()
    else this.owner.emit('timeout')
  }
}
