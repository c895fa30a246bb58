// Carries the calls of one fake over the engine's connections, as a driver's pool does: a call takes
// an idle connection of its node, or opens one. So a call runs at most once, needs no timeout, and
// fails exactly if its connection is lost. Both ends learn of a loss, each in an event of its own.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { seconds } from '../../../simulator/kernel/time.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { type Incarnation, wakeUpTimer } from '../node/incarnation.ts'
import { formatContents } from '../report/node-describer.ts'
import { bindAsyncContext } from '../run/ownership.ts'
import { type CapturedStack, createRejection } from '../stack-frames.ts'
import type { LoggedMessage } from './call-log.ts'
import { createReply } from './call-messages.ts'

/** What a crashed caller has already sent may still arrive during this time. */
const crashDetectionTime = seconds(1)

export interface Request {
  readonly message: AnyMessage
  readonly origin: CapturedStack | null
  /** Runs on the fake's node. */
  readonly execute: () => Promise<unknown>
  /** One of these two runs on the caller's node. */
  readonly onReply?: () => void
  readonly onLoss?: () => void
  /** `abort` rejects the call. The request stays in flight, and its reply counts as lost. */
  readonly onStart?: (abort: (error: unknown) => void) => void
}

interface PendingCall {
  readonly request: Request
  /** That of the request, in its caller's async context. */
  readonly execute: () => Promise<unknown>
  readonly resolve: (value: unknown) => void
  readonly reject: (error: unknown) => void
  /** Set once the method has ended. */
  settle: (() => void) | null
  isAborted: boolean
}

export interface PooledConnection {
  readonly caller: Incarnation
  readonly calls: Map<number, PendingCall>
  /** Run on the fake's node if the connection is lost. While there are any, it is not idle. */
  readonly cleanups: Set<() => void>
  /** Its name in the engine; `null` until its first request is sent. */
  name: string | null
  isLost: boolean
}

export class ConnectionPool {
  /** The fake's node; `undefined` until it has started. */
  server: Incarnation | undefined
  private readonly serverName: string
  private readonly createCustomError: (() => unknown) | undefined
  private readonly open = new Map<Incarnation, Set<PooledConnection>>()
  private readonly byName = new Map<string, PooledConnection>()
  private readonly log: LoggedMessage[]
  private wasServerUp = false

  constructor(
    serverName: string,
    createCustomError: (() => unknown) | undefined,
    log: LoggedMessage[],
  ) {
    this.log = log
    this.serverName = serverName
    this.createCustomError = createCustomError
  }

  /**
   * Returns an idle connection, which stays so until it has a call or a cleanup.
   * @param state One that is `unopened` is lost only with its caller.
   */
  acquire(caller: Incarnation, state: 'any' | 'unopened' = 'any'): PooledConnection {
    const own = getOrCreate(this.open, caller, () => new Set())
    for (const idle of own)
      if (idle.calls.size + idle.cleanups.size === 0 && (state === 'any' || idle.name === null))
        return idle
    const connection: PooledConnection = {
      caller,
      calls: new Map(),
      cleanups: new Set(),
      name: null,
      isLost: false,
    }
    own.add(connection)
    return connection
  }

  call(connection: PooledConnection, request: Request): Promise<unknown> {
    const { caller } = connection
    const { message, origin, execute } = request
    if (connection.isLost) {
      request.onLoss?.()
      return Promise.reject(this.createError(message.type, origin))
    }
    return new Promise((resolve, reject) => {
      if (caller.run.purpose === 'discovery' || caller.hasExited) return
      const id = caller.run.allocateCallId(caller.name)
      connection.calls.set(id, {
        request,
        execute: bindAsyncContext(execute),
        resolve,
        reject,
        settle: null,
        isAborted: false,
      })
      request.onStart?.((error) => this.abort(connection, id, error))
      this.record(caller, 'request', message.type, message)
      caller.refCount++
      caller.runInOwnEvent(() => this.send(connection, id, request))
    })
  }

  /** Runs `cleanup` at once if the connection or its caller is already gone. */
  addCleanup(connection: PooledConnection, cleanup: () => void): void {
    if (connection.isLost || !connection.caller.isAlive) cleanup()
    else connection.cleanups.add(cleanup)
  }

  createError(callName: string, origin: CapturedStack | null = null): unknown {
    if (this.createCustomError !== undefined) return this.createCustomError()
    const text = `The connection to ${this.serverName} failed during ${callName}`
    return Object.assign(createRejection('ConnectionError', text, origin), { code: 'ECONNRESET' })
  }

  /** Handles a message at either end. Returns false if it is not on one of these connections. */
  receive(node: Incarnation, message: AnyMessage): boolean {
    const { connection: name, caller, from } = node.instance.ctx
    const connection = this.byName.get(name)
    if (connection === undefined) return false
    // A program's node outlives a process that has exited.
    if (node !== this.server && node !== connection.caller) return true
    const id = Math.abs(caller.call)
    // Only the notice of a disconnection has no id.
    if (id === 0) {
      this.endAt(node, connection)
      this.lose(connection)
      return true
    }
    const call = connection.calls.get(id)
    const isReply = caller.call < 0
    const isDiscarded = !isReply && connection.isLost
    node.describer?.setEventCause(
      `${node.name} ${isDiscarded ? 'never gets' : 'gets'} ${isReply ? 'the reply ' : ''}${formatContents(message)} from ${from}`,
      isReply ? (call?.request.origin ?? null) : null,
    )
    if (isDiscarded) node.describer?.markAsDiscarded()
    if (isDiscarded || call === undefined) return true
    if (isReply) connection.calls.delete(id)
    if (isReply && call.isAborted) call.request.onLoss?.()
    else if (isReply) {
      node.refCount--
      call.request.onReply?.()
      call.settle!()
    } else this.execute(node, connection, call)
    return true
  }

  /** Call it after every event. */
  detectCrashes(): void {
    const { server, wasServerUp } = this
    if (server === undefined) return
    this.wasServerUp = server.isAlive
    for (const [caller, connections] of this.open) {
      if (!caller.isAlive) this.open.delete(caller)
      const hasCrashed = (wasServerUp && !server.isAlive) || (caller.isDurable && !caller.isAlive)
      for (const connection of connections)
        if (hasCrashed && connection.name !== null) this.lose(connection)
        else if (!caller.isAlive && connection.cleanups.size > 0)
          server.setTimer(wakeUpTimer, crashDetectionTime, () => this.lose(connection))
    }
  }

  record(
    { run }: Incarnation,
    kind: LoggedMessage['kind'],
    call: string,
    message: AnyMessage,
  ): void {
    this.log.push({ kind, at: run.environment.now, fake: this.serverName, call, message })
  }

  private abort({ caller, calls }: PooledConnection, id: number, error: unknown): void {
    const call = calls.get(id)
    if (call === undefined) return
    const { message } = call.request
    call.isAborted = true
    caller.runInOwnEvent(() => {
      caller.refCount--
      caller.describer?.addEffect(`\`${message.type}\` is aborted`)
      call.reject(error)
    })
  }

  private send(connection: PooledConnection, id: number, { message, origin }: Request): void {
    if (connection.isLost) return
    const { instance, describer } = connection.caller
    const { environment, ctx } = instance
    connection.name ??= ctx.connect(this.serverName)
    this.byName.set(connection.name, connection)
    const address = environment.resolveAddress(instance, connection.name)
    if (describer) describer.sendOrigin = origin
    environment.send(instance, address, message.type, message, id)
    describer?.addSend('calls', this.serverName, message)
    if (describer) describer.sendOrigin = null
  }

  private execute(server: Incarnation, connection: PooledConnection, call: PendingCall): void {
    const { caller: address } = server.instance.ctx
    const reply = (value: unknown, isThrown: boolean) => {
      const message = createReply(value, isThrown)
      this.record(server, 'reply', call.request.message.type, message)
      call.settle = () => (isThrown ? call.reject(value) : call.resolve(value))
      server.runInOwnEvent(() => {
        server.instance.ctx.replyTo(address, message)
        server.describer?.addSend('replies to', connection.caller.name, message)
      })
    }
    call.execute().then(
      (value) => reply(value, false),
      (error) => reply(error, true),
    )
  }

  private lose(connection: PooledConnection): void {
    this.discard(connection)
    const { caller, calls, cleanups } = connection
    const server = this.server!
    if (calls.size > 0) caller.wake(() => this.endAt(caller, connection))
    if (cleanups.size > 0) server.wake(() => this.endAt(server, connection))
  }

  private discard(connection: PooledConnection): void {
    connection.isLost = true
    this.open.get(connection.caller)?.delete(connection)
  }

  /** Handles the loss of a connection at one of its ends. A repetition does nothing. */
  private endAt(node: Incarnation, connection: PooledConnection): void {
    const { caller, calls, cleanups, name } = connection
    const isCaller = node === caller
    const peer = isCaller ? this.serverName : caller.name
    this.discard(connection)
    if (name !== null) node.instance.ctx.close(name)
    node.describer?.setEventCause(`${node.name} loses a connection to ${peer}`, null)
    if ((isCaller ? calls : cleanups).size === 0) node.describer?.markAsWakeUp()
    else node.describer?.markAsAnomaly()
    if (isCaller)
      for (const [id, { request, reject, isAborted }] of calls) {
        const { message, origin, onLoss } = request
        calls.delete(id)
        onLoss?.()
        if (isAborted) continue
        caller.refCount--
        node.describer?.addEffect(`\`${message.type}\` fails`)
        reject(this.createError(message.type, origin))
      }
    else
      for (const cleanup of cleanups) {
        cleanups.delete(cleanup)
        cleanup()
      }
  }
}
