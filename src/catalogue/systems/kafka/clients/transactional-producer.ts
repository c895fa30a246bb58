import { numberedIds } from '../../../../protocols/problems/node-lists.ts'
import {
  createThinkTimeSampler,
  type PaceOptions,
  paceShape,
} from '../../../../protocols/problems/workloads/pace.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import * as is from '../../../../simulator/options/checks.ts'
import { withoutUndefined } from '../../../../simulator/options/defaults.ts'
import { checkName } from '../partitions.ts'
import type { KafkaClientOptions } from './calls.ts'
import { commonClientShape, defineClient } from './client.ts'
import { choosePartition, defaultSenderSettings } from './sender.ts'
import {
  beginTransaction,
  createTransactionalState,
  endTransaction,
  handleTransactionResponse,
  initTransactions,
  type TransactionalSender,
  type TransactionSettings,
} from './transaction.ts'

/** Options of `kafkaTransactionalProducer`. */
export interface KafkaTransactionalProducerOptions extends KafkaClientOptions, PaceOptions {
  readonly topic: string
  /** A later producer with the same id fences this one. */
  readonly transactionalId: string
  /**
   * Number of sequential transactions.
   * @defaultValue 5
   */
  readonly transactions?: number
  /**
   * Records per transaction, partitioned round-robin.
   * @defaultValue 2
   */
  readonly size?: number
  /**
   * How long a transaction stays open after its last write, in µs.
   * @defaultValue 0
   */
  readonly openFor?: Micros
  /** Abort every n-th transaction. By default none is aborted. */
  readonly abortEvery?: number
}

/** State of a transactional producer. */
export interface KafkaTransactionalProducer extends TransactionalSender {
  /** Number of transactions started so far. */
  begun: number
  /** The producer has ended all its transactions or was fenced. */
  isThrough: boolean
}

/** One operation of a transactional producer. */
export interface PlannedTransaction {
  /** Delay before the transaction starts, in µs. */
  readonly pause: Micros
  readonly values: readonly string[]
  /** Whether to commit rather than abort. */
  readonly commits: boolean
}

/** A producer that writes to several partitions atomically. */
export const kafkaTransactionalProducer = defineClient<
  KafkaTransactionalProducer,
  KafkaTransactionalProducerOptions,
  KafkaTransactionalProducerOptions & TransactionSettings,
  PlannedTransaction
>('kafka-transactional-producer', {
  settings(options) {
    const parsed = withoutUndefined(
      is.options<typeof options>(
        {
          topic: checkName,
          transactionalId: checkName,
          transactions: is.size(),
          size: is.size(),
          openFor: is.time({ min: 0 }),
          abortEvery: is.integer(),
          ...paceShape,
          ...commonClientShape,
        },
        ['topic', 'transactionalId'],
      )(options, 'kafkaTransactionalProducer()'),
    )
    // Called only to validate the pacing options.
    createThinkTimeSampler(parsed)
    return { ...defaultSenderSettings, ...parsed }
  },
  initial: () => ({ ...createTransactionalState(), begun: 0, isThrough: false }),
  persistent: ['begun'],
  // Generates the workload before the run; handlers read it as `ctx.operations`.
  operations(
    { transactions = 5, size = 2, abortEvery, ...pace },
    random,
    { self },
  ): PlannedTransaction[] {
    const pause = createThinkTimeSampler(pace)
    return Array.from({ length: transactions }, (_, txnIndex) => ({
      pause: pause(random),
      values: numberedIds(`${self}.${txnIndex + 1}.`, size),
      commits: abortEvery === undefined || (txnIndex + 1) % abortEvery !== 0,
    }))
  },
  ready: initTransactions,
  // Handles a broker's response. Once initialized, and after each transaction, schedules the next.
  answered(state, pending, response, ctx) {
    if (handleTransactionResponse(state, pending, response, ctx) === null) return
    const next = ctx.operations[state.begun] as PlannedTransaction | undefined
    if (next === undefined || state.isFenced) state.isThrough = true
    else ctx.after(next.pause, 'next')
  },
  timeout: {
    next(state, ctx) {
      const { values, commits } = ctx.operations[state.begun++] as PlannedTransaction
      const sends = values.map((value) => ({
        partition: choosePartition(state, ctx.options.topic, null, ctx),
        record: { key: null, value, timestamp: ctx.now },
      }))
      beginTransaction(state, { sends, consumed: null, commits }, ctx)
    },
    endTransaction,
  },
})
