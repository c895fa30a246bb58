// A simulated client of a replicated log, which records its operations in the history.

import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import type { NodeFactory, NodeSpec } from '../../../simulator/node/definition.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { EventuallyOptions } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { defaultCommands } from '../default-commands.ts'
import type { LogRequest, LogResponse } from '../replicated-log.ts'
import { type ClientProgress, createOperationsReturnProperty } from './client-progress.ts'
import { LogCaller } from './log-caller.ts'
import { keyValueWorkload } from './mixes.ts'
import { type PaceOptions, planOperations, readThinkTime, workloadShape } from './pace.ts'
import type { Workload, WorkloadInput } from './workload.ts'

/** The options of {@link logClient}. */
export interface LogClientOptions<W extends Workload = Workload> extends PaceOptions {
  /** The servers to send requests to. */
  readonly servers: readonly NodeId[]
  /**
   * The operation generator. It must match the servers' state machine.
   * @defaultValue `keyValueWorkload()`
   */
  readonly workload?: W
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
export interface LogClientOperation<Input = unknown> {
  readonly after: Micros
  readonly input: Input
}

/** The state of a replicated log client. */
export interface LogClient extends ClientProgress {
  session: string | null
  /** The sequence number of the session's latest command. */
  sequence: number
}

/** The type of `logClient`. The inputs of a client's operations have the type of its workload's. */
export interface LogClientFactory
  extends Pick<NodeFactory<LogClient, never>, 'kind' | 'stateType' | 'definition'> {
  <W extends Workload>(
    options: LogClientOptions<W>,
  ): NodeSpec<LogClient, LogClientOperation<WorkloadInput<W>>>
}

type Message = LogRequest | LogResponse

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
  operations(options, random, { self }) {
    const planned = planOperations(options, options.workload ?? defaultWorkload, random, self)
    if (options.workload === undefined)
      for (const { input } of planned) defaultCommands.add(input as object)
    return planned
  },
  *run(state, ctx) {
    const operations = ctx.operations as readonly LogClientOperation[]
    const { workload = defaultWorkload, giveUpAfter = Infinity, reads = 'query' } = ctx.options
    state.planned = operations.length
    const caller = new LogCaller(state, ctx, ctx.options)
    for (const planned of operations) {
      yield* ctx.sleep(readThinkTime(planned, ctx.self))
      const { input } = planned
      yield* caller.ensureSession()
      // Records the invocation in the history; `complete` or `fail` records its outcome.
      const operation = ctx.invoke(input)
      const deadline = ctx.steadyNow + giveUpAfter
      const response = yield* reads === 'query' && workload.isRead(input)
        ? caller.query(input, deadline)
        : caller.command(input, deadline)
      state.over++
      // After a timeout or an expired session, an earlier attempt may have taken effect, so the
      // operation stays indeterminate.
      if (response?.type !== 'result') continue
      if (workload.isRefused?.(input, response.output)) ctx.fail(operation, response.output)
      else ctx.complete(operation, response.output)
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
export const logClient: LogClientFactory = withOptionChecks(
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
) as LogClientFactory

/** Once faults stop, every operation of a `logClient` returns, within `within` µs if given. */
export function everyOperationReturns(options: EventuallyOptions = {}): Property {
  return createOperationsReturnProperty(logClient, options)
}
