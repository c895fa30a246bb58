// A simulated client of a replicated log, which records its operations in the history.

import type { EventuallyOptions } from '../../simulator/checkers/eventually.ts'
import type { Property } from '../../simulator/checkers/property.ts'
import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { NodeId, ProgramContext, Wait } from '../../simulator/node/context.ts'
import { defineProgram } from '../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../simulator/node/parsed-options.ts'
import * as is from '../../simulator/options/checks.ts'
import type { LogRequest, LogResponse } from '../replicated-log.ts'
import {
  getGrowingTimeout,
  pickNextServer,
  resetRotation,
  type ServerRotation,
} from '../server-rotation.ts'
import { type ClientProgress, createOperationsReturnProperty } from './client-progress.ts'
import { keyValueWorkload } from './mixes.ts'
import { type PaceOptions, planOperations, workloadShape } from './pace.ts'
import type { Workload } from './workload.ts'

/** The options of {@link logClient}. */
export interface LogClientOptions extends PaceOptions {
  /** The servers to send requests to. */
  readonly servers: readonly NodeId[]
  /**
   * The operation generator. It must match the servers' state machine.
   * @defaultValue `keyValueWorkload()`
   */
  readonly workload?: Workload
  /**
   * The number of operations.
   * @defaultValue 10
   */
  readonly operations?: number
  /**
   * How long to wait for a response before trying the next server, in µs.
   * @defaultValue 300 ms, and 300 ms more for each 100 timeouts of one request
   */
  readonly timeout?: Micros
  /**
   * How long to retry an operation before leaving it indeterminate and moving on, in µs. By default
   * it retries forever.
   */
  readonly giveUpAfter?: Micros
  /**
   * Whether reads bypass the log (`query`) or go through it (`command`).
   * @defaultValue 'query'
   */
  readonly reads?: 'query' | 'command'
}

/** A planned operation, with the think time before it (`after`) in µs. */
export interface LogClientOperation {
  readonly after: Micros
  readonly input: unknown
}

/** The state of a replicated log client. */
export interface LogClient extends ClientProgress {
  session: string | null
  /** The sequence number of the session's latest command. */
  sequence: number
}

type Message = LogRequest | LogResponse
type Ctx = ProgramContext<Message, LogClientOptions>

const defaultWorkload: Workload = keyValueWorkload()

const definition = defineProgram<LogClient, Message, LogClientOptions>('log-client', {
  client: true,
  steady: true,
  initial: ({ servers }) => ({
    // The server currently used.
    favourite: servers[0] ?? '',
    session: null,
    sequence: 0,
    // The number of finished operations.
    over: 0,
    planned: 0,
  }),
  operations: (options, random, { self }) =>
    planOperations(options, options.workload ?? defaultWorkload, random, self),
  *run(state, ctx) {
    const operations = ctx.operations as readonly LogClientOperation[]
    const { workload = defaultWorkload, giveUpAfter = Infinity, reads = 'query' } = ctx.options
    state.planned = operations.length
    // It outlives an operation that is given up, or the next one would repeat the same attempts.
    const rotation = {}
    for (const { after: thinkTime, input } of operations) {
      yield* ctx.sleep(thinkTime)
      while (state.session === null) yield* openSession(state, rotation, ctx)
      // Records the invocation in the history; `complete` or `fail` records its outcome.
      const operation = ctx.invoke(input)
      const request: LogRequest =
        reads === 'query' && workload.isRead(input)
          ? { type: 'query', command: input }
          : { type: 'command', session: state.session, sequence: ++state.sequence, command: input }
      const deadline = ctx.steadyNow + giveUpAfter
      const response = yield* callWithRetries(state, rotation, ctx, request, deadline)
      state.over++
      if (response?.type === 'result') {
        if (workload.isRefused?.(input, response.output)) ctx.fail(operation, response.output)
        else ctx.complete(operation, response.output)
      }
      // The session expired. An earlier attempt may have taken effect, so the operation stays
      // indeterminate.
      else if (response !== null) state.session = null
    }
  },
})

/**
 * A client for any replicated log, such as Raft or Multi-Paxos. It tries each server in turn until
 * one responds, and uses a session to make retries safe (Ongaro 2014, §6.3). Its operations are
 * recorded in the history.
 * @throws UsageError for invalid options.
 * @example
 * const servers = ['n1', 'n2', 'n3']
 * const nodes = {
 *   ...cluster(3, raft()),
 *   ...cluster(2, logClient({ servers, operations: 20 }), 'c'), // c1 and c2
 * }
 */
export const logClient = withOptionChecks(
  definition,
  'logClient()',
  {
    servers: is.nameList(),
    ...workloadShape,
    timeout: is.time(),
    // `is.limit` also accepts `Infinity`.
    giveUpAfter: is.limit(is.number({ min: 0 })),
    reads: is.oneOf(['query', 'command']),
  },
  ['servers'],
)

function* openSession(state: LogClient, rotation: ServerRotation, ctx: Ctx): Wait<void> {
  const response = yield* callWithRetries(state, rotation, ctx, { type: 'register' }, Infinity)
  if (response?.type !== 'registered') return
  state.session = response.session
  state.sequence = 0
}

/**
 * Sends a request until a server serves it, following leader hints and otherwise trying each server
 * in turn. Returns `null` once the client's clock reaches `deadline`.
 */
function* callWithRetries(
  state: LogClient,
  rotation: ServerRotation,
  ctx: Ctx,
  request: LogRequest,
  deadline: Micros,
): Wait<LogResponse | null> {
  for (let timeouts = 0; ctx.steadyNow < deadline; ) {
    const { servers, timeout = getGrowingTimeout(timeouts) } = ctx.options
    const response = (yield* ctx.call(state.favourite, request, timeout)) as LogResponse | null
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

/**
 * Returns whether `response` completes the request. `registered` matches only a `register` request.
 */
function isResponseTo({ type }: LogRequest, response: LogResponse): boolean {
  return response.type !== 'notLeader' && (response.type === 'registered') === (type === 'register')
}

/** Once faults stop, every operation of a `logClient` returns, within `within` µs if given. */
export function everyOperationReturns(options: EventuallyOptions = {}): Property {
  return createOperationsReturnProperty(logClient, options)
}
