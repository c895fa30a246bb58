import type { Random } from '../../../simulator/kernel/random.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import type { NodeFactory, NodeSpec } from '../../../simulator/node/definition.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { CommitRequest, CommitResponse } from '../atomic-commit.ts'
import { createThinkTimeSampler, type PaceOptions, readThinkTime, workloadShape } from './pace.ts'
import type { WorkloadInput } from './workload.ts'

/** A generator of distributed transactions. */
export interface TransactionWorkload<Input = unknown> {
  readonly name: string
  /** Generates a client's next transaction. `number` counts that client's transactions from 1. */
  next(random: Random, client: NodeId, number: number): Input
  /** Splits a transaction into each participant's operations (its work). */
  work(input: Input): Readonly<Record<NodeId, unknown>>
  /** Combines the participants' reads into the transaction's output. */
  output(input: Input, results: Readonly<Record<NodeId, unknown>>): unknown
}

/** The options of {@link transactionClient}. */
export interface TransactionClientOptions<W extends TransactionWorkload = TransactionWorkload>
  extends PaceOptions {
  /** The coordinators. Each transaction goes to a random one. */
  readonly coordinators: readonly NodeId[]
  readonly workload: W
  /**
   * The number of transactions.
   * @defaultValue 10
   */
  readonly operations?: number
  /**
   * How long to wait for the outcome before leaving it indeterminate, in µs.
   * @defaultValue 1 s
   */
  readonly timeout?: Micros
}

/** A planned transaction, with the think time before it (`after`) in µs. */
export interface TransactionClientOperation<Input = unknown> {
  readonly after: Micros
  readonly coordinator: NodeId
  readonly input: Input
}

/** The state of a transaction client. */
export interface TransactionClient {
  /** The number of its latest request. */
  request: number
  committed: number
  aborted: number
  /** The number of transactions with an unknown outcome. */
  open: number
}

/** The type of `transactionClient`. A client's inputs have the type of its workload's. */
export interface TransactionClientFactory
  extends Pick<NodeFactory<TransactionClient, never>, 'kind' | 'stateType' | 'definition'> {
  <W extends TransactionWorkload>(
    options: TransactionClientOptions<W>,
  ): NodeSpec<TransactionClient, TransactionClientOperation<WorkloadInput<W>>>
}

const definition = defineProgram<
  TransactionClient,
  CommitRequest | CommitResponse,
  TransactionClientOptions
>('transaction-client', {
  client: true,
  steady: true,
  persistent: ['request'],
  initial: () => ({ request: 0, committed: 0, aborted: 0, open: 0 }),
  operations(options, random, { self }) {
    const { workload, coordinators, operations = 10 } = options
    const drawThinkTime = createThinkTimeSampler(
      options.rate === undefined ? { thinkTime: [0, ms(100)], ...options } : options,
    )
    return Array.from(
      { length: operations },
      (_, index): TransactionClientOperation => ({
        after: drawThinkTime(random),
        coordinator: random.pick(coordinators),
        input: workload.next(random, self, index + 1),
      }),
    )
  },
  *run(state, ctx) {
    const { workload, timeout = seconds(1) } = ctx.options
    for (const planned of ctx.operations as readonly TransactionClientOperation[]) {
      yield* ctx.sleep(readThinkTime(planned, ctx.self))
      const { coordinator, input } = planned
      // Records the invocation in the history; `complete` or `fail` records its outcome.
      const operation = ctx.invoke(input)
      const request = ++state.request
      const response = yield* ctx.call(
        coordinator,
        { type: 'begin', request, work: workload.work(input) },
        timeout,
      )
      if (response?.type !== 'outcome') state.open++
      else if (response.decision === 'abort') {
        state.aborted++
        ctx.fail(operation, 'aborted')
      } else {
        state.committed++
        ctx.complete(operation, workload.output(input, response.results))
      }
    }
  },
})

/**
 * A client that runs transactions one at a time, without retries. An abort is recorded as a failed
 * operation.
 */
export const transactionClient: TransactionClientFactory = withOptionChecks(
  definition,
  'transactionClient()',
  {
    coordinators: is.nameList(),
    ...workloadShape,
    timeout: is.time(),
  },
  ['coordinators', 'workload'],
) as TransactionClientFactory
