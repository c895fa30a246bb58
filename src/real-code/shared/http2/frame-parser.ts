import {
  frameHeaderLength,
  type Http2Frame,
  measureFrame,
  preface,
  readFrame,
  startsWithSettings,
} from '../../../simulator/trace/wire/http2.ts'
import { UnreadBytes } from '../../../simulator/trace/wire/unread-bytes.ts'
import { createHttp2Error } from './errors.ts'
import { type Http2Host, runAfterJobs } from './host.ts'

interface FrameListener {
  /** Returns the further steps of handling the frame. */
  onFrame(frame: Http2Frame): readonly (() => void)[]
  /** Called if the peer does not speak HTTP/2. */
  onError(error: Error): void
}

/**
 * Divides a socket's data into frames. Node.js runs the ticks and promise callbacks after each call
 * from its native parser, so that a listener which `response` adds gets the data of the same packet.
 * Likewise, these run here after each step.
 */
export class FrameParser {
  private readonly host: Http2Host
  private readonly listener: FrameListener
  private readonly steps: (() => void)[] = []
  private readonly unread = new UnreadBytes()
  private expected: 'preface' | 'settings' | 'any' | 'nothing'
  private isBusy = false

  constructor(host: Http2Host, isServer: boolean, listener: FrameListener) {
    this.host = host
    this.listener = listener
    this.expected = isServer ? 'preface' : 'settings'
  }

  push(bytes: string): void {
    if (this.expected === 'nothing') return
    this.unread.append(bytes)
    if (!this.isBusy) this.proceed()
  }

  stop(): void {
    this.expected = 'nothing'
  }

  private proceed(): void {
    const step = this.expected === 'nothing' ? undefined : (this.steps.shift() ?? this.takeFrame())
    this.isBusy = step !== undefined
    if (step === undefined) return
    try {
      step()
    } finally {
      // A listener may throw, and a listener on `process` may let the process go on.
      runAfterJobs(this.host, () => this.proceed())
    }
  }

  /** Returns the step that handles the next frame; `undefined` if that has not arrived. */
  private takeFrame(): (() => void) | undefined {
    const input = this.unread.peek()
    if (input === null) return undefined
    if (this.expected === 'preface') {
      if (!preface.startsWith(input.slice(0, preface.length)))
        return () => this.fail('Received bad client magic byte string')
      if (input.length < preface.length) return undefined
      this.unread.take(preface.length)
      this.expected = 'settings'
      return this.takeFrame()
    }
    if (this.expected === 'settings' && input.length >= frameHeaderLength) {
      if (!startsWithSettings(input)) return () => this.fail('Protocol error')
      this.expected = 'any'
    }
    const frame = readFrame(input)
    if (frame === null) {
      this.unread.waitFor(measureFrame(input))
      return undefined
    }
    this.unread.take(frame.length)
    return () => this.steps.push(...this.listener.onFrame(frame))
  }

  private fail(message: string): void {
    this.stop()
    this.listener.onError(createHttp2Error('ERROR', message))
  }
}
