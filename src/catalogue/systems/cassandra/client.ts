import { pickSuccessor } from '../../../protocols/problems/server-rotation.ts'
import {
  type ClientProgress,
  createOperationsReturnProperty,
} from '../../../protocols/problems/workloads/client-progress.ts'
import { registerWorkload } from '../../../protocols/problems/workloads/mixes.ts'
import {
  type PaceOptions,
  type PlannedOperation,
  planOperations,
  workloadShape,
} from '../../../protocols/problems/workloads/pace.ts'
import { scheduleNextOperation } from '../../../protocols/problems/workloads/register-client.ts'
import type { Workload } from '../../../protocols/problems/workloads/workload.ts'
import type { ReadWrite, Transaction } from '../../../simulator/checkers/isolation/transaction.ts'
import type { CasRegisterInput } from '../../../simulator/checkers/models/cas-register.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { Disconnected } from '../../../simulator/node/connection.ts'
import type { Caller, Connection, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { EventuallyOptions } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { type CassandraBug, selectRules } from './bugs.ts'
import { type Consistency, checkConsistency } from './consistency.ts'
import type { Statement, StatementResponse } from './messages.ts'
import { nextTimestamp } from './rows.ts'

/** A client operation: a read, write or compare-and-set, or a sequence of reads and writes. */
export type CassandraInput = CasRegisterInput | Transaction<ReadWrite>

/** Options of `cassandraClient`. */
export interface CassandraClientOptions extends PaceOptions {
  /** Coordinators to contact. The client moves to the next one when a request fails. */
  readonly servers: readonly NodeId[]
  /**
   * Consistency level of all statements.
   * @defaultValue `'QUORUM'`
   */
  readonly consistency?: Consistency
  /**
   * Consistency level of reads.
   * @defaultValue `consistency`
   */
  readonly reads?: Consistency
  /**
   * Run reads and writes as lightweight transactions, as compare-and-sets always are.
   * @defaultValue false
   */
  readonly serial?: boolean
  /**
   * Attempts per statement, each at the next node. Compare-and-sets are never retried.
   * @defaultValue 1
   */
  readonly attempts?: number
  /**
   * Generates the operations.
   * @defaultValue `registerWorkload()`
   */
  readonly workload?: Workload<CassandraInput>
  /**
   * Number of operations.
   * @defaultValue 10
   */
  readonly operations?: number
  /**
   * Response timeout in µs.
   * @defaultValue 3 s
   */
  readonly timeout?: Micros
  /** A deliberate bug to enable, by its name in `cassandraBugs`. */
  readonly bug?: CassandraBug
}

/**
 * State of a Cassandra client. From `ClientProgress`: `favourite` is the current coordinator,
 * `over` the number of finished operations, and `planned` their total.
 */
export interface CassandraClient extends ClientProgress {
  connection: Connection | null
  /** Timestamp of the client's latest write, for last-write-wins ordering. */
  lastTimestamp: Micros
  current: {
    /** The operation's id in the history. */
    readonly operation: number
    readonly input: CassandraInput
    /** Results of the statements completed so far. */
    readonly outputs: unknown[]
    /** The statement awaiting a response; `attempts` counts how often it was sent. */
    statement: Statement | null
    attempts: number
  } | null
  /**
   * The statements of the parent node, if this client is embedded in one. The first is in flight,
   * and has been sent `attempts` times.
   */
  requests?: { readonly statement: Statement; readonly caller: Caller; attempts: number }[]
}

type Message = Statement | StatementResponse | Disconnected
type Ctx = Context<Message, CassandraClientOptions, 'next' | 'timeout'>

/** The only column that the client reads and writes. */
const column = 'value'

const definition = defineNode<
  CassandraClient,
  Message,
  CassandraClientOptions,
  'next' | 'timeout',
  never,
  PlannedOperation<CassandraInput>
>('cassandra-client', {
  client: true,
  initial(options) {
    return {
      // The current coordinator.
      favourite: options.servers[0]!,
      // Numbers of finished operations, and of all operations.
      over: 0,
      planned: options.operations ?? 10,
      connection: null,
      lastTimestamp: 0,
      current: null,
    }
  },
  operations: (options, random, { self }) =>
    planOperations<CassandraInput>(options, options.workload ?? registerWorkload(), random, self),
  boot(state, ctx) {
    state.planned = ctx.operations.length
    // Clients start at different nodes, as they would behind a load balancer.
    state.favourite = ctx.random.pick(ctx.options.servers)
    scheduleNextOperation(state, ctx)
  },
  on: {
    select: enqueueStatement,
    update: enqueueStatement,
    delete: enqueueStatement,
    selected: handleResponse,
    written: handleResponse,
    compared: handleResponse,
    unavailable: handleResponse,
    timedOut: handleResponse,
    disconnected(state, _message, ctx) {
      if (ctx.connection === state.connection) retryOrAbandon(state, ctx)
    },
  },
  timeout: {
    next(state, ctx) {
      const { input } = ctx.operations[state.over]!
      state.current = {
        operation: ctx.invoke(input),
        input,
        outputs: [],
        statement: null,
        attempts: 0,
      }
      sendStatement(state, ctx)
    },
    timeout: retryOrAbandon,
  },
  // These timers run on the monotonic clock.
  steady: ['next', 'timeout'],
})

const checkOptions = is.options<CassandraClientOptions>(
  {
    servers: is.nameList(),
    consistency: checkConsistency,
    reads: checkConsistency,
    serial: is.boolean(),
    attempts: is.integer(),
    ...workloadShape,
    timeout: is.time(),
    bug: (bug) => selectRules(bug as string),
  },
  ['servers'],
)

/**
 * A sequential Cassandra client. Like real drivers, it assigns write timestamps itself. An
 * operation that gets no response may or may not have taken effect.
 *
 * As a node it runs its workload. Embedded in another node as a part, it runs the statements of
 * that parent, one at a time, and gives each one response.
 * @throws UsageError if an option is invalid.
 */
export const cassandraClient = withParsedOptions(definition, (options: CassandraClientOptions) =>
  checkOptions(options, 'cassandraClient()'),
)

/**
 * Liveness: once the cluster has healed, every client operation returns or is abandoned. `within`
 * is the time allowed for that, in µs.
 */
export const everyCassandraOperationReturns = (options: EventuallyOptions = {}): Property =>
  createOperationsReturnProperty(cassandraClient, options)

type Step =
  ReadWrite | readonly [f: 'cas', key: string, value: readonly [from: unknown, to: unknown]]

/** Splits an operation into one step per statement. */
function toSteps(input: CassandraInput): readonly Step[] {
  if (input.f === 'txn') return input.value
  const key = String(input.key ?? 'register')
  if (input.f === 'read') return [['r', key, null]]
  return [input.f === 'cas' ? ['cas', key, input.value] : ['w', key, input.value as ReadWrite[2]]]
}

function toStatement(step: Step, state: CassandraClient, ctx: Ctx): Statement {
  const { consistency = 'QUORUM', reads = consistency, serial = false } = ctx.options
  const key = String(step[1])
  if (step[0] === 'r') return { type: 'select', key, consistency: serial ? 'SERIAL' : reads }
  if (step[0] === 'cas') {
    const [from, to] = step[2]
    return { type: 'update', key, set: { [column]: to }, if: { [column]: from }, consistency }
  }
  const set = { [column]: step[2] }
  if (serial) return { type: 'update', key, set, if: {}, consistency }
  return { type: 'update', key, set, consistency, timestamp: nextTimestamp(state, ctx) }
}

/** A retried write keeps its client-assigned timestamp, which makes it idempotent. */
const isIdempotent = (statement: Statement) =>
  statement.type !== 'update' || statement.if === undefined

/** Queues a statement of the parent node. */
function enqueueStatement(state: CassandraClient, statement: Statement, ctx: Ctx): void {
  is.ensure(
    state.planned === 0,
    `Expected statements for ${ctx.self} only if it is a part or has operations: 0.`,
  )
  const needsTimestamp =
    statement.type !== 'select' && statement.timestamp === undefined && isIdempotent(statement)
  state.requests ??= []
  state.requests.push({
    statement: needsTimestamp ? { ...statement, timestamp: nextTimestamp(state, ctx) } : statement,
    caller: ctx.caller,
    attempts: 0,
  })
  if (state.requests.length === 1) sendStatement(state, ctx)
}

/** Sends the current operation's next statement, or the parent's first, to the coordinator. */
function sendStatement(state: CassandraClient, ctx: Ctx): void {
  const { current } = state
  if (current !== null)
    current.statement ??= toStatement(toSteps(current.input)[current.outputs.length]!, state, ctx)
  const pending = current ?? state.requests![0]!
  pending.attempts++
  state.connection ??= ctx.connect(state.favourite)
  ctx.after(ctx.options.timeout ?? seconds(3), 'timeout')
  ctx.send(state.connection, pending.statement!)
}

function handleResponse(state: CassandraClient, response: StatementResponse, ctx: Ctx): void {
  const pending = state.current ?? state.requests?.[0]
  if (pending === undefined || ctx.connection !== state.connection) return
  if (response.type === 'timedOut') retryOrAbandon(state, ctx)
  else if (response.type === 'unavailable') {
    switchCoordinator(state, ctx)
    // An earlier attempt at a write may have taken effect, whatever this coordinator says.
    const isInDoubt = pending.attempts > 1 && pending.statement!.type !== 'select'
    abandon(state, isInDoubt ? 'timedOut' : 'unavailable', ctx)
  } else if (state.current === null) answerParent(state, response, ctx)
  else if (response.type === 'selected') completeStep(state, response.columns[column] ?? null, ctx)
  else completeStep(state, response.type === 'compared' ? response.isApplied : null, ctx)
}

function answerParent(state: CassandraClient, response: StatementResponse, ctx: Ctx): void {
  ctx.replyTo(state.requests!.shift()!.caller, response)
  if (state.requests!.length > 0) sendStatement(state, ctx)
  else ctx.cancel('timeout')
}

function completeStep(state: CassandraClient, output: unknown, ctx: Ctx): void {
  const current = state.current!
  const { operation, input, outputs } = current
  outputs.push(output)
  current.statement = null
  current.attempts = 0
  const steps = toSteps(input)
  if (outputs.length < steps.length) {
    sendStatement(state, ctx)
    return
  }
  if (input.f === 'txn')
    ctx.complete(
      operation,
      steps.map(([f, key, value], index) => [f, key, f === 'r' ? outputs[index] : value]),
    )
  else ctx.complete(operation, outputs[0])
  endOperation(state, ctx)
}

/** Handles an attempt with an unknown outcome. */
function retryOrAbandon(state: CassandraClient, ctx: Ctx): void {
  switchCoordinator(state, ctx)
  const pending = state.current ?? state.requests?.[0]
  if (pending === undefined) return
  const { attempts = 1, bug } = ctx.options
  // `mayRepeat` allows only idempotent statements, unless a deliberate bug overrides it.
  if (pending.attempts < attempts && selectRules(bug).mayRepeat(isIdempotent(pending.statement!)))
    sendStatement(state, ctx)
  else abandon(state, 'timedOut', ctx)
}

/**
 * Gives up a statement that had no effect (`unavailable`) or an unknown one (`timedOut`). Its
 * operation fails only if none of its writes can have happened, and otherwise stays open.
 */
function abandon(state: CassandraClient, type: 'unavailable' | 'timedOut', ctx: Ctx): void {
  const { current } = state
  if (current === null) {
    answerParent(state, { type }, ctx)
    return
  }
  const steps = toSteps(current.input)
  const mayHaveRun = type === 'unavailable' ? steps.slice(0, current.outputs.length) : steps
  if (mayHaveRun.every(([f]) => f === 'r'))
    ctx.fail(current.operation, type === 'unavailable' ? type : 'timed out')
  endOperation(state, ctx)
}

function switchCoordinator(state: CassandraClient, ctx: Ctx): void {
  const { servers } = ctx.options
  if (state.connection !== null) ctx.close(state.connection)
  state.connection = null
  state.favourite = pickSuccessor(servers, state.favourite)
}

function endOperation(state: CassandraClient, ctx: Ctx): void {
  state.current = null
  state.over++
  ctx.cancel('timeout')
  scheduleNextOperation(state, ctx)
}
