// The timeouts of Node's `fetch`, in virtual time. Those of undici share one timer among all nodes
// and runs, so they are turned off, and these follow its `setupConnectTimeout` and `onParserTimeout`.

import type { Socket } from 'node:net'
import {
  CONNECT_TIMEOUT_MS,
  createUndiciError,
  RESPONSE_TIMEOUT_MS,
} from '../../programs/http/undici-errors.ts'
import { formatTime, ms } from '../../simulator/kernel/time.ts'
import { getDeadlines } from '../run/deadlines.ts'
import type { Incarnation } from '../run/incarnation.ts'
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
  /** In ms. */
  private readonly limits: Readonly<Record<'headers' | 'body', number>>
  private awaited: 'headers' | 'body' | null = null
  private abort!: Controller['abort']
  /** The server is not late while the body is not read. */
  private isPaused = false

  constructor(node: Incarnation, limits: ResponseTimer['limits']) {
    this.node = node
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
    if (limit > 0) getDeadlines(this.node).set(this.expire, ms(limit))
    else getDeadlines(this.node).clear(this.expire)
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

/** `call` calls the handler's own method with `args`, which may be changed first. */
type Hook = (timer: ResponseTimer, args: never, call: () => unknown) => unknown

const stop: Hook = (timer, _, call) => {
  timer.stop()
  return call()
}

const noteUpload: Hook = (timer, _, call) => {
  timer.refresh()
  return call()
}

const noteData: Hook = (timer, _, call) => {
  const result = call()
  timer.refresh(result === false)
  return result
}

/** A handler has either the methods of `onConnect`, or, as in undici 8, those of `onRequestStart`. */
const hooks: Readonly<Record<string | symbol, Hook>> = {
  onBodySent: noteUpload,
  onRequestSent: noteUpload,

  onConnect(timer, [abort]: [Controller['abort']], call) {
    timer.start(abort)
    return call()
  },
  onHeaders(timer, args: [status: number, headers: unknown, resume: () => void], call) {
    timer.noteHeaders(args[0])
    args[2] = timer.wrapResume(args[2])
    return noteData(timer, args as never, call)
  },
  onData: noteData,
  onComplete: stop,
  onError: stop,
  onUpgrade: stop,

  onRequestStart(timer, [controller]: [Controller], call) {
    controller.resume = timer.wrapResume(controller.resume.bind(controller))
    timer.start((error) => controller.abort(error))
    return call()
  },
  onResponseStart(timer, [controller, status]: [Controller, number], call) {
    timer.noteHeaders(status)
    call()
    timer.refresh(controller.paused)
  },
  onResponseData(timer, [controller]: [Controller], call) {
    call()
    timer.refresh(controller.paused)
  },
  onResponseEnd: stop,
  onResponseError: stop,
  onRequestUpgrade: stop,
}

/** Returns the arguments of `dispatch` for a request whose timeouts are virtual. */
export function watchRequest(
  node: Incarnation,
  defaults: TimeoutOptions,
  request: TimeoutOptions,
  handler: object,
): [request: object, handler: object] {
  const timer = new ResponseTimer(node, {
    headers: request.headersTimeout ?? defaults.headersTimeout ?? RESPONSE_TIMEOUT_MS,
    body: request.bodyTimeout ?? defaults.bodyTimeout ?? RESPONSE_TIMEOUT_MS,
  })
  const watched = new Proxy(handler, {
    get(_, name) {
      const member = Reflect.get(handler, name)
      const hook = Object.hasOwn(hooks, name) ? hooks[name] : undefined
      if (typeof member !== 'function' && hook !== noteUpload) return member
      return (...args: unknown[]) => {
        const call = () => member?.apply(handler, args)
        return hook === undefined ? call() : hook(timer, args as never, call)
      }
    },
  })
  return [{ ...request, headersTimeout: 0, bodyTimeout: 0 }, watched]
}
