import type { Micros } from '../../../simulator/kernel/time.ts'
import type { AnyMessage, NodeId, ProgramContext, Wait } from '../../../simulator/node/context.ts'
import { operationIndexes } from '../../../simulator/node/generator/unstarted-waits.ts'
import type { WaitContext } from '../../../simulator/node/generator/waits.ts'
import { serviceWatcher } from '../../../simulator/node/service.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { LogRequest, LogResponse } from '../replicated-log.ts'
import { checkStateMachine, type StateMachine } from '../state-machine.ts'
import { LogCaller } from './log-caller.ts'

/** The options of {@link logSession}. */
export interface LogSessionOptions<Command, Output, Message extends AnyMessage = AnyMessage> {
  /** The servers of the group. */
  readonly servers: readonly NodeId[]
  /** The state machine that they run. It gives commands and outputs their types. */
  readonly machine: StateMachine<unknown, Command, Output>
  /**
   * Puts a request into a message of your own, for a server that passes it on to one of its `parts`.
   * @defaultValue the request itself
   */
  readonly wrap?: (request: LogRequest) => Message
  /**
   * How long to wait for a response before trying the next server, in µs.
   * @defaultValue 300 ms, and 300 ms more for each 100 timeouts of one request
   */
  readonly timeout?: Micros
}

/** A generator's client of one replicated log. Both methods retry until they have an output. */
export interface LogSession<Command, Output> {
  /**
   * Has the machine `apply` a command exactly once, and returns its output.
   * @throws Error if the servers have evicted the session, so the command may or may not have taken
   *   effect. The next command opens a new session.
   */
  command(command: Command): Wait<Output>
  /** Has the machine `read` its latest state, without an entry in the log. */
  query(command: Command): Wait<Output>
}

const checkOptions = is.options<LogSessionOptions<unknown, unknown>>(
  { servers: is.nameList(), machine: checkStateMachine, wrap: is.callback(), timeout: is.time() },
  ['servers', 'machine'],
)

/**
 * Lets a generator send commands and queries to a replicated log, such as a Raft or Multi-Paxos
 * group. It finds the leader and retries as `logClient` does, but records nothing in the history.
 *
 * A crash of the generator's node ends the session. The command that was in flight may still take
 * effect, even after those of the next session.
 * @throws UsageError for invalid options, or for the context of a handler.
 * @example
 * *run(state, ctx) {
 *   const store = logSession(ctx, { servers: ['n1', 'n2', 'n3'], machine: keyValueStore })
 *   yield* store.command({ f: 'put', key: 'x', value: 1 })
 * }
 */
export function logSession<Command, Output, const Message extends AnyMessage, Options, Operation>(
  ctx: ProgramContext<Message, Options, Operation>,
  options: LogSessionOptions<Command, Output, Message>,
): LogSession<Command, Output> {
  const waits = ctx as unknown as WaitContext
  is.ensure(
    typeof waits?.trackWait === 'function',
    'Expected logSession(ctx, options) with the ctx of a generator, as defineProgram passes it to run.',
  )
  const { servers } = checkOptions(options, 'logSession()')
  const caller = new LogCaller({ favourite: servers[0]!, session: null, sequence: 0 }, ctx, options)

  function* submit(waitId: number, command: Command): Wait<Output> {
    waits.startWait(waitId)
    serviceWatcher?.beginSessionCall({ type: 'command', input: command, servers })
    yield* caller.ensureSession()
    return finishCall(yield* caller.command(command, Infinity)) as Output
  }
  function* read(waitId: number, command: Command): Wait<Output> {
    waits.startWait(waitId)
    serviceWatcher?.beginSessionCall({ type: 'query', input: command, servers })
    return finishCall(yield* caller.query(command, Infinity)) as Output
  }
  return {
    command: (command) => submit(waits.trackWait(operationIndexes.command), command),
    query: (command) => read(waits.trackWait(operationIndexes.query), command),
  }
}

/** Returns the output. */
function finishCall(response: LogResponse | null): unknown {
  serviceWatcher?.endSessionCall()
  if (response?.type === 'result') return response.output
  throw new Error(
    `Expected the log to reply with 'result', got '${response?.type}'. The command may or may not have taken effect.`,
  )
}
