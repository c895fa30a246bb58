import type { ReadWrite, Transaction } from '../../checkers/isolation/transaction.ts'
import type { CasRegisterInput } from '../../checkers/models/cas-register.ts'
import type { Property } from '../../checkers/property.ts'
import { type Micros, seconds } from '../../kernel/time.ts'
import type { Disconnected } from '../../node/connection.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import { withParsedOptions } from '../../node/parsed-options.ts'
import * as is from '../../options/checks.ts'
import {
  type ClientProgress,
  createOperationsReturnProperty,
} from '../../workloads/client-progress.ts'
import { registerWorkload } from '../../workloads/mixes.ts'
import { createThinkTimeSampler, type PaceOptions, paceShape } from '../../workloads/pace.ts'
import type { Workload } from '../../workloads/workload.ts'
import { checkWorkload } from '../../workloads/workload.ts'
import { type CassandraBug, selectRules } from './bugs.ts'
import { type Consistency, checkConsistency } from './consistency.ts'
import type { Statement, StatementResponse } from './messages.ts'

/** A client operation: a read, write or compare-and-set, or a sequence of reads and writes. */
export type CassandraInput = CasRegisterInput | Transaction<ReadWrite>

/** Options of `cassandraClient`. */
export interface CassandraClientOptions extends PaceOptions {
  /** Coordinators to contact. The client moves to the next one when a request fails. */
  readonly nodes: readonly NodeId[]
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
  /** A planted bug, by its name in `cassandraBugs`. */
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
    readonly operation: number
    readonly input: CassandraInput
    /** Results of the statements completed so far. */
    readonly outputs: unknown[]
    /** The statement awaiting a response; `attempts` counts how often it was sent. */
    statement: Statement | null
    attempts: number
  } | null
}

type Message = Statement | StatementResponse | Disconnected
type Ctx = Context<Message, CassandraClientOptions, 'next' | 'timeout'>

interface PlannedOperation {
  readonly after: Micros
  readonly input: CassandraInput
}

/** The only column that the client reads and writes. */
const column = 'value'

const definition = defineNode<CassandraClient, Message, CassandraClientOptions, 'next' | 'timeout'>(
  'cassandra-client',
  {
    client: true,
    initial(options) {
      return {
        favourite: options.nodes[0]!,
        over: 0,
        planned: options.operations ?? 10,
        connection: null,
        lastTimestamp: 0,
        current: null,
      }
    },
    operations(options, random, { self }) {
      const { workload = registerWorkload(), operations = 10 } = options
      const pause = createThinkTimeSampler(options)
      return Array.from({ length: operations }, (_, index): PlannedOperation => {
        const after = pause(random)
        return { after, input: workload.next(random, self, index + 1) }
      })
    },
    boot(state, ctx) {
      state.planned = ctx.operations.length
      // Clients start at different nodes, as they would behind a load balancer.
      state.favourite = ctx.random.pick(ctx.options.nodes)
      scheduleNextOperation(state, ctx)
    },
    on: {
      selected: (state, { columns }, ctx) => completeStep(state, columns[column] ?? null, ctx),
      written: (state, _message, ctx) => completeStep(state, null, ctx),
      compared: (state, { isApplied }, ctx) => completeStep(state, isApplied, ctx),
      unavailable: (state, _message, ctx) => fail(state, 'unavailable', ctx),
      timedOut: (state, _message, ctx) => retryOrAbandon(state, ctx),
      disconnected(state, _message, ctx) {
        if (ctx.connection === state.connection) retryOrAbandon(state, ctx)
      },
    },
    timeout: {
      next(state, ctx) {
        const { input } = ctx.operations[state.over] as PlannedOperation
        state.current = {
          operation: ctx.invoke(input),
          input,
          outputs: [],
          statement: null,
          attempts: 0,
        }
        sendStatement(state, ctx)
      },
      timeout: (state, ctx) => retryOrAbandon(state, ctx),
    },
    steady: ['next', 'timeout'],
  },
)

const checkOptions = is.options<CassandraClientOptions>(
  {
    nodes: is.list(is.name(), { min: 1 }),
    consistency: checkConsistency,
    reads: checkConsistency,
    serial: is.boolean(),
    attempts: is.integer(),
    ...paceShape,
    workload: checkWorkload,
    operations: is.integer(undefined, 0),
    timeout: is.time(),
    bug: (bug) => selectRules(bug as string),
  },
  ['nodes'],
)

/**
 * A sequential Cassandra client. Like real drivers, it assigns write timestamps itself. An
 * operation that gets no response may or may not have taken effect.
 */
export const cassandraClient = withParsedOptions(definition, (options: CassandraClientOptions) =>
  checkOptions(options, 'cassandraClient()'),
)

/** Liveness: once the cluster has healed, every client operation returns or is abandoned. */
export const everyCassandraOperationReturns = (
  options: { readonly within?: Micros } = {},
): Property => createOperationsReturnProperty(cassandraClient, options)

function scheduleNextOperation(state: CassandraClient, ctx: Ctx): void {
  const planned = ctx.operations[state.over] as PlannedOperation | undefined
  if (planned !== undefined) ctx.after(planned.after, 'next')
}

type Step =
  | ReadWrite
  | readonly [f: 'cas', key: string, value: readonly [from: unknown, to: unknown]]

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
  state.lastTimestamp = Math.max(ctx.now, state.lastTimestamp + 1)
  return { type: 'update', key, set, consistency, timestamp: state.lastTimestamp }
}

/** Sends the next statement of the current operation to the current coordinator. */
function sendStatement(state: CassandraClient, ctx: Ctx): void {
  const current = state.current!
  current.statement ??= toStatement(toSteps(current.input)[current.outputs.length]!, state, ctx)
  current.attempts++
  state.connection ??= ctx.connect(state.favourite)
  ctx.after(ctx.options.timeout ?? seconds(3), 'timeout')
  ctx.send(state.connection, current.statement)
}

function completeStep(state: CassandraClient, output: unknown, ctx: Ctx): void {
  const { current } = state
  if (current === null || ctx.connection !== state.connection) return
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

/** Handles a statement that definitely had no effect. */
function fail(state: CassandraClient, reason: string, ctx: Ctx): void {
  const { current } = state
  if (current === null || ctx.connection !== state.connection) return
  const completedSteps = toSteps(current.input).slice(0, current.outputs.length)
  if (completedSteps.every(([f]) => f === 'r')) ctx.fail(current.operation, reason)
  switchCoordinator(state, ctx)
  endOperation(state, ctx)
}

/**
 * Handles a statement with an unknown outcome. If it is not retried, the operation stays open
 * unless it is read-only.
 */
function retryOrAbandon(state: CassandraClient, ctx: Ctx): void {
  const { current } = state
  switchCoordinator(state, ctx)
  if (current === null) return
  const { attempts = 1, bug } = ctx.options
  // A retried write keeps its client-assigned timestamp, which makes it idempotent.
  const isIdempotent = !(current.statement?.type === 'update' && current.statement.if !== undefined)
  if (current.attempts < attempts && selectRules(bug).mayRepeat(isIdempotent)) {
    sendStatement(state, ctx)
    return
  }
  if (toSteps(current.input).every(([f]) => f === 'r')) ctx.fail(current.operation, 'timed out')
  endOperation(state, ctx)
}

function switchCoordinator(state: CassandraClient, ctx: Ctx): void {
  const { nodes } = ctx.options
  if (state.connection !== null) ctx.close(state.connection)
  state.connection = null
  state.favourite = nodes[(nodes.indexOf(state.favourite) + 1) % nodes.length]!
}

function endOperation(state: CassandraClient, ctx: Ctx): void {
  state.current = null
  state.over++
  ctx.cancel('timeout')
  scheduleNextOperation(state, ctx)
}
