// The requests of a replicated log's client: finding the leader, retrying, and the session that
// makes a retry safe (Ongaro 2014, §6.2 and §6.3).

import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { AnyMessage, NodeId, ProgramContext, Wait } from '../../../simulator/node/context.ts'
import type { LogRequest, LogResponse } from '../replicated-log.ts'
import {
  getGrowingTimeout,
  pickNextServer,
  resetRotation,
  type ServerRotation,
} from '../server-rotation.ts'

export interface LogCallerState {
  /** The server that gets the next request. */
  favourite: NodeId
  session: string | null
  /** The sequence number of the session's latest command. */
  sequence: number
}

interface LogCallerOptions {
  readonly servers: readonly NodeId[]
  readonly timeout?: Micros
  readonly wrap?: (request: LogRequest) => AnyMessage
}

type Ctx = Pick<ProgramContext, 'sleep' | 'steadyNow'> & {
  call(to: NodeId, message: never, timeout: Micros): Wait<unknown>
}

/** Sends one request at a time. A request returns `null` once the client's clock reaches `deadline`. */
export class LogCaller {
  private readonly state: LogCallerState
  private readonly ctx: Ctx
  private readonly options: LogCallerOptions
  /** It outlives a request that is given up, or the next one would repeat the same attempts. */
  private readonly rotation: ServerRotation = {}

  constructor(state: LogCallerState, ctx: Ctx, options: LogCallerOptions) {
    this.state = state
    this.ctx = ctx
    this.options = options
  }

  /** Opens a session, unless one is open. */
  *ensureSession(): Wait<void> {
    const { state } = this
    while (state.session === null) {
      const response = yield* this.callWithRetries({ type: 'register' }, Infinity)
      if (response?.type !== 'registered') continue
      state.session = response.session
      state.sequence = 0
    }
  }

  /** Call `ensureSession` first. */
  *command(command: unknown, deadline: Micros): Wait<LogResponse | null> {
    const { state } = this
    const response = yield* this.callWithRetries(
      { type: 'command', session: state.session!, sequence: ++state.sequence, command },
      deadline,
    )
    if (response !== null && response.type !== 'result') state.session = null
    return response
  }

  query(command: unknown, deadline: Micros): Wait<LogResponse | null> {
    return this.callWithRetries({ type: 'query', command }, deadline)
  }

  /** Follows leader hints, and otherwise tries each server in turn. */
  private *callWithRetries(request: LogRequest, deadline: Micros): Wait<LogResponse | null> {
    const { state, ctx, rotation, options } = this
    const message = (options.wrap ? options.wrap(request) : request) as never
    for (let timeouts = 0; ctx.steadyNow < deadline;) {
      const { servers, timeout = getGrowingTimeout(timeouts) } = options
      const response = (yield* ctx.call(state.favourite, message, timeout)) as LogResponse | null
      if (response === null) timeouts++
      else if (isResponseTo(request, response)) {
        resetRotation(rotation)
        return response
      }
      const hint = response?.type === 'notLeader' ? response.leader : null
      if (hint !== null && hint !== state.favourite) state.favourite = hint
      else {
        state.favourite = pickNextServer(rotation, servers, state.favourite, ctx)
        if (response !== null) yield* ctx.sleep(ms(10))
      }
    }
    return null
  }
}

/**
 * Returns whether `response` completes the request. `registered` matches only a `register` request.
 */
function isResponseTo({ type }: LogRequest, response: LogResponse): boolean {
  return response.type !== 'notLeader' && (response.type === 'registered') === (type === 'register')
}
