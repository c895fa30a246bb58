// The timeouts of Node's `fetch`, in virtual time. Those of undici share one timer among all nodes
// and runs, so they are turned off, and these follow its `setupConnectTimeout` and `onParserTimeout`.

import type { Socket } from 'node:net'
import { formatTime, ms } from '../../../simulator/kernel/time.ts'
import {
  CONNECT_TIMEOUT_MS,
  createUndiciError,
  RESPONSE_TIMEOUT_MS,
} from '../../shared/http/undici-errors.ts'
import { getDeadlines } from '../node/deadlines.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { socketObserver } from './net.ts'

/** Options of a dispatcher or of one request, in ms. 0 stands for no limit. */
export interface TimeoutOptions {
  readonly headersTimeout?: number | null
  readonly bodyTimeout?: number | null
  readonly connectTimeout?: number | null
  readonly connect?: { readonly timeout?: number | null } | null
}

export const noTimeouts = { headersTimeout: 0, bodyTimeout: 0, connectTimeout: 0 }

function describeTimeout({ name, describer }: Incarnation, awaited: string, limit: number): void {
  describer?.setEventCause(
    `${name}: fetch gives up after waiting ${formatTime(ms(limit))} for ${awaited}`,
    null,
  )
  describer?.markAsAnomaly()
}

/** Returns the options for a node's own copy of a dispatcher. */
export function withVirtualTimeouts(node: Incarnation, options: TimeoutOptions): object {
  const { connect } = options
  // A function that connects has its own timeout.
  if (typeof connect === 'function') return { ...options, ...noTimeouts }
  const limit = connect?.timeout ?? options.connectTimeout ?? CONNECT_TIMEOUT_MS
  const observe = (socket: Socket, address: string) => {
    const deadlines = getDeadlines(node)
    const giveUp = () => {
      describeTimeout(node, `a connection to ${address}`, limit)
      const message = `Connect Timeout Error (attempted address: ${address}, timeout: ${limit}ms)`
      socket.destroy(createUndiciError('CONNECT_TIMEOUT', message))
    }
    const clear = () => deadlines.clear(giveUp)
    socket.once('connect', clear).once('close', clear)
    if (limit > 0) deadlines.set(giveUp, ms(limit))
  }
  const connectOptions = { ...connect, timeout: 0, [socketObserver]: observe }
  return { ...options, ...noTimeouts, connect: connectOptions }
}

/** What undici gives to the handlers that have `onRequestStart`. */
interface Controller {
  readonly paused: boolean
  abort(error: Error): void
  resume(): void
}

/** The timeout of one request: first for the headers of its response, then for each part of the body. */
class ResponseTimer {
  private readonly node: Incarnation
  private readonly deadlines: ReturnType<typeof getDeadlines>
  /** In ms. */
  private readonly limits: Readonly<Record<'headers' | 'body', number>>
  private awaited: 'headers' | 'body' | null = null
  private abort!: Controller['abort']
  /** The server is not late while the body is not read. */
  private isPaused = false

  constructor(node: Incarnation, limits: ResponseTimer['limits']) {
    this.node = node
    this.deadlines = getDeadlines(node)
    this.limits = limits
  }

  start(abort: Controller['abort']): void {
    this.abort = abort
    this.awaited = 'headers'
    this.refresh()
  }

  noteHeaders(status: number): void {
    if (status >= 200 && this.awaited !== null) this.awaited = 'body'
  }

  refresh(isPaused = this.isPaused): void {
    this.isPaused = isPaused
    const limit = this.awaited === null || isPaused ? 0 : this.limits[this.awaited]
    if (limit > 0) this.deadlines.set(this.expire, ms(limit))
    else this.deadlines.clear(this.expire)
  }

  wrapResume(resume: () => void): () => void {
    return () => {
      if (this.isPaused) this.refresh(false)
      resume()
    }
  }

  stop(): void {
    this.awaited = null
    this.refresh()
  }

  private readonly expire = (): void => {
    const awaited = this.awaited!
    describeTimeout(this.node, `the ${awaited} of a response`, this.limits[awaited])
    this.abort(createUndiciError(awaited === 'body' ? 'BODY_TIMEOUT' : 'HEADERS_TIMEOUT'))
  }
}

/** A handler has the methods of `onConnect`, those of `onRequestStart` as in undici 8, or both. */
type Handler = Partial<Record<keyof TimedHandler, (...args: unknown[]) => unknown>>

/** Passes each call of undici on to a request's handler, and its progress to the timer. */
class TimedHandler {
  readonly #handler: Handler
  readonly #timer: ResponseTimer

  constructor(handler: Handler, timer: ResponseTimer) {
    this.#handler = handler
    this.#timer = timer
    // undici selects the set of methods by this one.
    if (!handler.onRequestStart) (this as Handler).onRequestStart = undefined as never
  }

  onBodySent(...args: unknown[]): unknown {
    this.#timer.refresh()
    return this.#handler.onBodySent?.(...args)
  }

  onRequestSent(): unknown {
    this.#timer.refresh()
    return this.#handler.onRequestSent?.()
  }

  onResponseStarted(): unknown {
    return this.#handler.onResponseStarted?.()
  }

  onConnect(abort: Controller['abort'], context: unknown): unknown {
    this.#timer.start(abort)
    return this.#handler.onConnect?.(abort, context)
  }

  onHeaders(status: number, headers: unknown, resume: () => void, text: unknown): unknown {
    this.#timer.noteHeaders(status)
    const result = this.#handler.onHeaders?.(status, headers, this.#timer.wrapResume(resume), text)
    this.#timer.refresh(result === false)
    return result
  }

  onData(chunk: unknown): unknown {
    const result = this.#handler.onData?.(chunk)
    this.#timer.refresh(result === false)
    return result
  }

  onComplete(trailers: unknown): unknown {
    return this.#stop().onComplete?.(trailers)
  }

  onError(error: unknown): unknown {
    return this.#stop().onError!(error)
  }

  onUpgrade(...args: unknown[]): unknown {
    return this.#stop().onUpgrade?.(...args)
  }

  onRequestStart(controller: Controller, context: unknown): unknown {
    controller.resume = this.#timer.wrapResume(controller.resume.bind(controller))
    this.#timer.start((error) => controller.abort(error))
    return this.#handler.onRequestStart!(controller, context)
  }

  onResponseStart(controller: Controller, status: number, ...rest: unknown[]): void {
    this.#timer.noteHeaders(status)
    this.#handler.onResponseStart?.(controller, status, ...rest)
    this.#timer.refresh(controller.paused)
  }

  onResponseData(controller: Controller, chunk: unknown): void {
    this.#handler.onResponseData?.(controller, chunk)
    this.#timer.refresh(controller.paused)
  }

  onResponseEnd(...args: unknown[]): unknown {
    return this.#stop().onResponseEnd?.(...args)
  }

  onResponseError(...args: unknown[]): unknown {
    return this.#stop().onResponseError!(...args)
  }

  onRequestUpgrade(...args: unknown[]): unknown {
    return this.#stop().onRequestUpgrade?.(...args)
  }

  #stop(): Handler {
    this.#timer.stop()
    return this.#handler
  }
}

/** Returns the arguments of `dispatch` for a request whose timeouts are virtual. */
export function watchRequest(
  node: Incarnation,
  defaults: TimeoutOptions,
  request: TimeoutOptions,
  handler: object,
): [request: object, handler: object] {
  const { headersTimeout, bodyTimeout } = request
  const timer = new ResponseTimer(node, {
    headers: headersTimeout ?? defaults.headersTimeout ?? RESPONSE_TIMEOUT_MS,
    body: bodyTimeout ?? defaults.bodyTimeout ?? RESPONSE_TIMEOUT_MS,
  })
  return [
    headersTimeout || bodyTimeout ? { ...request, headersTimeout: 0, bodyTimeout: 0 } : request,
    new TimedHandler(handler, timer),
  ]
}
