import {
  findCurrentNode,
  type Incarnation,
  wakeUpTimer,
} from '../../../../real-code/inline/node/incarnation.ts'
import { runAsOperation } from '../../../../real-code/inline/run/async-sources.ts'
import type { NodeHandle, Sim } from '../../../../real-code/inline/sim-interface.ts'
import { appendTo } from '../../../../simulator/data/collections.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import { shortJson } from '../../../../simulator/trace/short-json.ts'
import { type OpenRequest, OpenRequests } from '../hanging-requests.ts'
import { declareReplicas, isProgrammingError, refuseSharedMemory } from '../replica-nodes.ts'
import { formatChangeCall } from './membership/change-text.ts'
import { type Change, type ChangeCall, Members } from './membership/members.ts'
import { formatCall, isAcknowledged, type Moment, type Request } from './request.ts'
import type { RunSettings } from './settings.ts'
import type { KeyChoice, RequestKind } from './steps.ts'
import { Traffic } from './traffic.ts'

const sharedKey = 'x'
const falseResult = 'the result false'

/** What the calls for requests and for changes have in common. */
type Call = Pick<Request, 'server' | 'operation' | 'error' | 'reply'>

/** One call of the adapter's `members`. */
export interface MembersCall extends Call {
  /** Its result, sorted. */
  names?: readonly string[]
}

export interface OpenCall extends OpenRequest {
  readonly operation: number
  /** For example: a get of k1. */
  readonly subject: string
  /** For a write: the read that has shown its effect. */
  read?: Request
}

/** Waits until the condition holds, for at most `limit` µs. */
export type Wait = (condition: () => boolean, limit: Micros) => Promise<void>

/**
 * Makes the requests of one run through the adapter, and records them. It never cancels one, since
 * a late reply is the most likely to be wrong.
 */
export class Client {
  readonly node: Incarnation = findCurrentNode()!
  readonly traffic = new Traffic()
  readonly members: Members
  readonly requests: Request[] = []
  readonly requestsByKey = new Map<string, Request[]>()
  readonly membersCalls: MembersCall[] = []
  readonly openCalls: OpenRequests<OpenCall>
  /** Called when a request has returned. */
  onReturn: (request: Request) => void = () => {}
  private readonly settings: RunSettings
  private readonly handles: ReadonlyMap<string, NodeHandle<unknown>>
  private readonly writesByValue = new Map<string, Request>()
  private readonly keys = { shared: sharedKey, acknowledged: sharedKey, attempted: sharedKey }
  /** What each key was last seen to hold, which a `cas` expects. */
  private readonly latestValues = new Map<string, string>()
  private nextKeyNumber = 1
  private position = 0
  private isClosed = false
  /** Evaluates the condition of the current `waitUntil`. */
  private recheck = () => {}

  constructor(sim: Sim, settings: RunSettings) {
    const { adapter, nodes, spares, delayMax } = settings
    this.settings = settings
    this.members = new Members(nodes)
    this.openCalls = new OpenRequests(settings.tolerates)
    const getProgram = (self: string, known: readonly string[]) =>
      adapter.program?.({ nodes: known, self })
    const replicas = declareReplicas(sim, 'key-value', adapter, nodes, delayMax, getProgram, spares)
    this.handles = replicas.handles
  }

  get now(): Micros {
    return this.node.instance.environment.now
  }

  isUp(server: string): boolean {
    return this.handles.get(server)!.value !== undefined
  }

  chooseKey(choice: KeyChoice): string {
    if (choice !== 'fresh') return this.keys[choice]
    const key = `k${this.nextKeyNumber}`
    // Under a modular hash, consecutive keys could miss the owner at each server in turn.
    this.nextKeyNumber += Math.random() < 0.5 ? 1 : 2
    return key
  }

  /** Whether the key was last seen to hold a value. */
  hasValue(key: string): boolean {
    return this.latestValues.has(key)
  }

  /**
   * Starts a request. A `cas` or `delete` becomes a `put` if the adapter has none, or no value is
   * known. A step selects its servers in advance, so the server may have been removed by now. The
   * request then fails without being sent or recorded.
   */
  send(wanted: RequestKind, server: string, key: string): Request {
    if (!this.members.serving.includes(server))
      return { kind: wanted, server, key, operation: -1, invoked: this.markMoment(), error: '' }
    const needsValue = wanted === 'cas' || wanted === 'delete'
    const kind =
      needsValue && !(this.settings.adapter[wanted] && this.hasValue(key)) ? 'put' : wanted
    const from = kind === 'cas' ? this.latestValues.get(key) : undefined
    const value = kind === 'put' || kind === 'cas' ? `v${this.writesByValue.size + 1}` : undefined
    const written = value !== undefined && { value: from === undefined ? value : [from, value] }
    const request: Request = {
      kind,
      server,
      key,
      ...(from !== undefined && { from }),
      ...(value !== undefined && { value }),
      operation: this.node.instance.ctx.invoke({ f: kind, key, ...written, at: server }),
      invoked: this.markMoment(),
    }
    this.requests.push(request)
    appendTo(this.requestsByKey, key, request)
    if (value !== undefined) this.writesByValue.set(value, request)
    if (kind === 'put') this.keys.attempted = key
    this.execute(request)
    return request
  }

  /** Calls the adapter for a change. `outcome` resolves with whether the call has returned. */
  sendChange(
    change: Change,
    server: string,
    isConclusive: boolean,
  ): { call: ChangeCall; outcome: Promise<boolean> } {
    const { method, name } = change
    const operation = this.node.instance.ctx.invoke({ f: method, key: name, at: server })
    const call = { server, operation, invokedAt: this.now, isConclusive }
    return { call, outcome: this.executeChange(change, call) }
  }

  /** Calls the adapter's `members`, and adds the call to `membersCalls`. */
  async requestMembers(server: string): Promise<void> {
    const { ctx } = this.node.instance
    const text = `members(${server})`
    const call: MembersCall = { server, operation: ctx.invoke({ f: 'members', at: server }) }
    this.membersCalls.push(call)
    const [outcome] = await this.startOperation(
      call,
      'a request for the members',
      async (target) => {
        const result: unknown = await this.settings.adapter.members!(target)
        // The server may change its own list later.
        return Symbol.iterator in Object(result) && typeof result !== 'string'
          ? [...(result as unknown[])]
          : result
      },
    )
    if (this.isClosed) return
    if (outcome.status === 'rejected') {
      call.error = describeError(outcome.reason)
      this.rejectProgrammingError(text, outcome.reason, call)
    } else if (
      Array.isArray(outcome.value) &&
      outcome.value.every((it) => typeof it === 'string')
    ) {
      call.names = outcome.value.toSorted()
      ctx.complete(call.operation, call.names)
    } else throw this.refuseResult(text, 'return a list of names, or to throw', outcome.value, call)
    this.noteError(call)
    this.recheck()
  }

  /** The condition is evaluated when a request ends, and at `notify`. */
  readonly waitUntil: Wait = (condition, limit) => {
    if (condition()) return Promise.resolve()
    return new Promise((resolve) => {
      const cancel = this.node.setTimer(wakeUpTimer, Math.max(0, Math.ceil(limit)), () => {
        this.node.describer?.setEventCause(`${this.node.name} continues`, null)
        resolve()
      })
      this.recheck = () => {
        if (!condition()) return
        cancel()
        resolve()
      }
    })
  }

  sleep(duration: Micros): Promise<void> {
    return this.waitUntil(() => false, duration)
  }

  /** May be called in an event of any node. */
  notify(): void {
    this.node.wake(() => this.recheck())
  }

  /** Ends the history. The open requests are part of it, so they are no work that a run must finish. */
  close(): void {
    this.isClosed = true
    this.node.continuations!.clear()
  }

  /** Ends the test with a usage error. */
  refuse(lines: readonly string[], cause?: unknown): UsageError {
    const error = new UsageError(lines.filter(Boolean).join('\n'))
    return this.node.run.refuse(Object.assign(error, cause !== undefined && { cause }))
  }

  private markMoment(): Moment {
    return { at: this.now, position: this.position++ }
  }

  private async execute(request: Request): Promise<void> {
    const { kind, server, key, value, operation } = request
    const { ctx } = this.node.instance
    const { position } = this.traffic
    const [outcome] = await this.startOperation(request, `a ${kind} of ${key}`, (target) =>
      this.callAdapter(target, request),
    )
    if (this.isClosed) return
    request.reply = this.traffic.quoteReply(server, position, outcome.status === 'rejected')
    const hasResult = kind === 'get' || kind === 'cas'
    if (outcome.status === 'rejected') {
      request.error = describeError(outcome.reason)
      this.rejectProgrammingError(formatCall(request), outcome.reason, request)
    } else if (!hasResult && outcome.value === false) request.error = falseResult
    else {
      request.result = this.readResult(request, outcome.value)
      request.returned = this.markMoment()
      ctx.complete(operation, hasResult ? request.result : undefined)
      if (isAcknowledged(request)) this.keys.acknowledged = key
      const seen = isAcknowledged(request) ? value : request.result
      if (typeof seen === 'string') this.latestValues.set(key, seen)
      else if (kind === 'delete') this.latestValues.delete(key)
      this.onReturn(request)
    }
    this.noteError(request)
    this.recheck()
  }

  private async executeChange(change: Change, call: ChangeCall): Promise<boolean> {
    const { method, name } = change
    const text = formatChangeCall(change, call.server)
    const members = this.members.listAfter(change)
    const [outcome] = await this.startOperation(call, `${method} of ${name}`, (target) =>
      this.settings.adapter[method]!(target, name, members),
    )
    if (this.isClosed) return false
    if (outcome.status === 'rejected') {
      call.error = describeError(outcome.reason)
      this.rejectProgrammingError(text, outcome.reason, call)
    } else if (outcome.value === false) call.error = falseResult
    else {
      this.rejectReturnedRefusal(text, outcome.value, call)
      this.node.instance.ctx.complete(call.operation)
    }
    this.noteError(call)
    return call.error === undefined
  }

  private callAdapter(target: unknown, { kind, key, from, value }: Request): unknown {
    const { adapter } = this.settings
    if (kind === 'get') return adapter.get(target, key)
    if (kind === 'delete') return adapter.delete!(target, key)
    return kind === 'put'
      ? adapter.put(target, key, value!)
      : adapter.cas!(target, key, from!, value!)
  }

  /** Runs `call` on the client for a program, and otherwise on the server. */
  private startOperation(
    { server, operation }: Call,
    subject: string,
    call: (target: unknown) => unknown,
  ): Promise<[PromiseSettledResult<unknown>]> {
    const start = async () => {
      if (this.settings.adapter.program !== undefined) return call(server)
      if (!this.isUp(server)) throw new Error(`${server} is down, or its start has not returned`)
      return this.handles.get(server)!.run((target) => {
        const { describer } = findCurrentNode()!
        describer?.setEventCause(`${server} handles ${subject}`, null)
        describer?.addOperationNote({ index: operation, type: 'task' })
        return call(target)
      })
    }
    this.node.describer?.addOperationNote({ index: operation, type: 'start' })
    const open = { server, operation, subject }
    this.openCalls.add(open)
    const result = runAsOperation(operation, start)
    const close = () => this.openCalls.delete(open)
    result.then(close, close)
    return Promise.allSettled([result])
  }

  private noteError({ operation, error }: Call): void {
    if (error !== undefined)
      this.node.describer?.addOperationNote({ index: operation, type: 'error', text: error })
  }

  private rejectProgrammingError(text: string, error: unknown, call: Call): void {
    if (!isProgrammingError(error)) return
    // With `start`, the store's own code runs within the call.
    if (this.settings.adapter.start !== undefined && !this.settings.isAdapterCheck) throw error
    const problem = `The adapter's ${text} ran into a programming error: ${call.error}`
    throw this.refuse([problem, this.describeReply(call)], error)
  }

  private rejectReturnedRefusal(text: string, result: unknown, call: Call): void {
    // Clients such as axios have the body in `data`.
    if (isRefusal(result) || isRefusal(Object(result).data))
      throw this.refuseResult(text, 'throw or return false if the server refuses', result, call)
  }

  private refuseResult(text: string, expected: string, result: unknown, call: Call): UsageError {
    return this.refuse([
      `Expected the adapter's ${text} to ${expected}, got ${describeResult(result)}.`,
      this.describeReply(call),
    ])
  }

  private readResult(request: Request, result: unknown): string | null | boolean {
    const { kind, server } = request
    const refuse = (expected: string) =>
      this.refuseResult(formatCall(request), expected, result, request)
    if (kind === 'put' || kind === 'delete') {
      this.rejectReturnedRefusal(formatCall(request), result, request)
      return true
    }
    if (kind === 'cas') {
      if (typeof result !== 'boolean') throw refuse('return true or false, or to throw')
      return result
    }
    if (result === undefined || result === null) return null
    const write = this.writesByValue.get(result as string)
    // Later on, a damaged string is more likely the work of the store.
    if (typeof result !== 'string' || (write === undefined && this.settings.isAdapterCheck))
      throw refuse('return the very string that put got, or null for a missing key, or to throw')
    if (write !== undefined && this.settings.adapter.start !== undefined)
      refuseSharedMemory(server, result, { node: write.server, at: write.invoked.at })
    return result
  }

  private describeReply({ server, reply }: Call): string {
    return reply === undefined ? this.traffic.describeLastReply() : `${server} answered: ${reply}`
  }
}

/** Whether a result says that it is a failure, as the `Response` for an error status does. */
function isRefusal(result: unknown): boolean {
  const { ok, success, error } = Object(result)
  return ok === false || success === false || Boolean(error) || result instanceof Error
}

function describeResult(result: unknown): string {
  const { status, headers } = Object(result)
  return status && headers ? `a response with the status ${status}` : shortJson(result)
}

export function describeError(error: unknown): string {
  const { message, cause } = Object(error)
  if (message === undefined) return shortJson(error)
  const text = String(message).split('\n', 1)[0]
  return `"${text}${cause?.message && cause.message !== text ? `: ${cause.message}` : ''}"`
}
