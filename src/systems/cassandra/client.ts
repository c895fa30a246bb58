import type { ReadWrite, Transaction } from '../../checkers/isolation/transaction.ts'
import type { CasRegisterInput } from '../../checkers/models/cas-register.ts'
import type { Property } from '../../checkers/property.ts'
import { type Micros, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Disconnected } from '../../node/connection.ts'
import type { Connection, Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { type ClientProgress, everyOperationOf } from '../../workloads/client-progress.ts'
import { registerWorkload } from '../../workloads/mixes.ts'
import { type PaceOptions, paceShape, pauseDrawer } from '../../workloads/pace.ts'
import type { Workload } from '../../workloads/workload.ts'
import { checkWorkload } from '../../workloads/workload.ts'
import { type CassandraBug, selectRules } from './bugs.ts'
import { type Consistency, checkConsistency } from './consistency.ts'
import type { Answer, Statement } from './messages.ts'

/** What a client can be given to do: reads, writes and compare-and-sets, or several reads and writes after each other. */
export type CassandraInput = CasRegisterInput | Transaction<ReadWrite>

/** How a client of a cluster is set up. */
export interface CassandraClientOptions extends PaceOptions {
  /** The nodes that it asks, one after the other when they don't answer. */
  readonly nodes: readonly NodeId[]
  /** The consistency level of all it does; `QUORUM` unless told. */
  readonly consistency?: Consistency
  /** That of reads, where it is another. */
  readonly reads?: Consistency
  /** Whether reads and writes are lightweight transactions, too, as compare-and-sets always are; not so unless told. */
  readonly serial?: boolean
  /** How often it tries what has no answer, at one node after the other; once unless told. Compare-and-sets are not repeated. */
  readonly attempts?: number
  /** What to do; `registerWorkload()` unless told. */
  readonly workload?: Workload<CassandraInput>
  /** How many operations; 10 unless told. */
  readonly operations?: number
  /** For how long it waits for an answer, µs; 3 s unless told. */
  readonly timeout?: Micros
  /** A planted bug, by its name in `cassandraBugs`. */
  readonly bug?: CassandraBug
}

/** A client, as properties see it. */
export interface CassandraClient extends ClientProgress {
  connection: Connection | null
  /** The time of its latest write, by which the last one wins. */
  lastTimestamp: Micros
  current: {
    readonly operation: number
    readonly input: CassandraInput
    /** What its statements have returned so far. */
    readonly outputs: unknown[]
    /** The statement that is to be answered next, and how often it has been asked. */
    statement: Statement | null
    attempts: number
  } | null
}

type Message = Statement | Answer | Disconnected
type Ctx = Context<Message, CassandraClientOptions, 'next' | 'timeout'>

interface Planned {
  readonly after: Micros
  readonly input: CassandraInput
}

/** The column that it reads and writes. */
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
      const pause = pauseDrawer(options)
      return Array.from({ length: operations }, (_, index): Planned => {
        const after = pause(random)
        return { after, input: workload.next(random, self, index + 1) }
      })
    },
    boot(state, ctx) {
      state.planned = ctx.operations.length
      // Clients begin at different nodes, as behind a load balancer.
      state.favourite = ctx.random.pick(ctx.options.nodes)
      beginNext(state, ctx)
    },
    on: {
      selected: (state, { columns }, ctx) => proceed(state, columns[column] ?? null, ctx),
      written: (state, _message, ctx) => proceed(state, null, ctx),
      compared: (state, { isApplied }, ctx) => proceed(state, isApplied, ctx),
      unavailable: (state, _message, ctx) => fail(state, 'unavailable', ctx),
      timedOut: (state, _message, ctx) => giveUp(state, ctx),
      disconnected(state, _message, ctx) {
        if (ctx.connection === state.connection) giveUp(state, ctx)
      },
    },
    timeout: {
      next(state, ctx) {
        const { input } = ctx.operations[state.over] as Planned
        state.current = { operation: ctx.invoke(input), input, outputs: [], statement: null, attempts: 0 }
        ask(state, ctx)
      },
      timeout: (state, ctx) => giveUp(state, ctx),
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
 * A client with its driver, which does one thing after the other. It gives its writes their times itself, as drivers do; what returns
 * no answer may have taken effect or not.
 */
export const cassandraClient = configured(definition, (options: CassandraClientOptions) =>
  checkOptions(options, 'cassandraClient()'),
)

/** Once the cluster is whole again, every operation of its clients returns or is given up. */
export const everyCassandraOperationReturns = (options: { readonly within?: Micros } = {}): Property =>
  everyOperationOf(cassandraClient, options)

function beginNext(state: CassandraClient, ctx: Ctx): void {
  const planned = ctx.operations[state.over] as Planned | undefined
  if (planned !== undefined) ctx.after(planned.after, 'next')
}

type Step = ReadWrite | readonly [f: 'cas', key: string, value: readonly [from: unknown, to: unknown]]

/** The statements that an input consists of. */
function stepsOf(input: CassandraInput): readonly Step[] {
  if (input.f === 'txn') return input.value
  const key = String(input.key ?? 'register')
  if (input.f === 'read') return [['r', key, null]]
  return [input.f === 'cas' ? ['cas', key, input.value] : ['w', key, input.value as ReadWrite[2]]]
}

function statementOf(step: Step, state: CassandraClient, ctx: Ctx): Statement {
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

/** Has the favourite node do the next step of the current operation. */
function ask(state: CassandraClient, ctx: Ctx): void {
  const current = state.current!
  current.statement ??= statementOf(stepsOf(current.input)[current.outputs.length]!, state, ctx)
  current.attempts++
  state.connection ??= ctx.connect(state.favourite)
  ctx.after(ctx.options.timeout ?? seconds(3), 'timeout')
  ctx.send(state.connection, current.statement)
}

function proceed(state: CassandraClient, output: unknown, ctx: Ctx): void {
  const { current } = state
  if (current === null || ctx.connection !== state.connection) return
  const { operation, input, outputs } = current
  outputs.push(output)
  current.statement = null
  current.attempts = 0
  const steps = stepsOf(input)
  if (outputs.length < steps.length) {
    ask(state, ctx)
    return
  }
  if (input.f === 'txn')
    ctx.complete(
      operation,
      steps.map(([f, key, value], place) => [f, key, f === 'r' ? outputs[place] : value]),
    )
  else ctx.complete(operation, outputs[0])
  end(state, ctx)
}

/** The statement did nothing, for sure. */
function fail(state: CassandraClient, why: string, ctx: Ctx): void {
  const { current } = state
  if (current === null || ctx.connection !== state.connection) return
  const before = stepsOf(current.input).slice(0, current.outputs.length)
  if (before.every(([f]) => f === 'r')) ctx.fail(current.operation, why)
  goElsewhere(state, ctx)
  end(state, ctx)
}

/** Whether the statement takes effect, nobody can tell: the operation stays open, unless it only reads. */
function giveUp(state: CassandraClient, ctx: Ctx): void {
  const { current } = state
  goElsewhere(state, ctx)
  if (current === null) return
  const { attempts = 1, bug } = ctx.options
  // Drivers give each write its time, so that it is the same write when it comes again.
  const isIdempotent = !(current.statement?.type === 'update' && current.statement.if !== undefined)
  if (current.attempts < attempts && selectRules(bug).mayRepeat(isIdempotent)) {
    ask(state, ctx)
    return
  }
  if (stepsOf(current.input).every(([f]) => f === 'r')) ctx.fail(current.operation, 'timed out')
  end(state, ctx)
}

function goElsewhere(state: CassandraClient, ctx: Ctx): void {
  const { nodes } = ctx.options
  if (state.connection !== null) ctx.close(state.connection)
  state.connection = null
  state.favourite = nodes[(nodes.indexOf(state.favourite) + 1) % nodes.length]!
}

function end(state: CassandraClient, ctx: Ctx): void {
  state.current = null
  state.over++
  ctx.cancel('timeout')
  beginNext(state, ctx)
}
