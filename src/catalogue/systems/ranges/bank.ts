// A bank whose accounts are keys in a range-sharded store. The client is a generator: `yield*`
// suspends it until a response or a timer arrives.

import { type Balances, type BankInput, bank } from '../../../protocols/problems/machines/bank.ts'
import { createOperationsReturnProperty } from '../../../protocols/problems/workloads/client-progress.ts'
import { bankWorkload } from '../../../protocols/problems/workloads/mixes.ts'
import {
  type PaceOptions,
  type PlannedOperation,
  planOperations,
} from '../../../protocols/problems/workloads/pace.ts'
import { impossible, type Model } from '../../../simulator/checkers/linearizability/model.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { setField } from '../../../simulator/data/kind.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import type { Wait } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { EventuallyOptions } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import {
  clientShape,
  createRouter,
  perform,
  type Router,
  type RoutingCtx,
  type RoutingOptions,
  runOperations,
} from './client.ts'
import type { RangesMessage } from './messages.ts'

/** The options of {@link rangeBank}. */
export interface RangeBankOptions extends RoutingOptions, PaceOptions {
  /** Initial balances. Each account is a key, and accounts may be in different ranges. */
  readonly accounts: Readonly<Balances>
  /**
   * Number of operations (transfers and reads of all balances).
   * @defaultValue 10
   */
  readonly operations?: number
}

type Ctx = RoutingCtx<RangeBankOptions>

const definition = defineProgram<
  Router,
  RangesMessage,
  RangeBankOptions,
  PlannedOperation<BankInput>
>('range-bank', {
  client: true,
  steady: true,
  initial: createRouter,
  operations: (options, random, { self }) =>
    planOperations(options, bankWorkload(Object.keys(options.accounts)), random, self),
  run: (state, ctx) => runOperations(state, ctx, transact),
})

/**
 * A client that transfers money across ranges with two-phase commit. The client is the coordinator
 * and never fails. Locking an account is its yes vote, which the range's log makes durable across
 * store crashes.
 */
export const rangeBank = withOptionChecks(
  definition,
  'rangeBank()',
  {
    accounts: is.record(is.signedInteger()),
    ...clientShape,
  },
  ['accounts', 'driver'],
)

function* transact(state: Router, ctx: Ctx, input: BankInput): Wait<unknown> {
  const { accounts } = ctx.options
  // Lock in sorted order to avoid circular waits.
  const keys = input.f === 'read' ? Object.keys(accounts).sort() : [input.from, input.to].sort()
  for (;;) {
    const transaction = `${ctx.self}.${state.sequence}`
    const balances = yield* prepareAll(state, ctx, keys, transaction)
    if (balances === null) {
      ctx.note('a transaction is aborted')
      yield* ctx.sleep(ctx.random.int(ms(5), ms(40)))
      continue
    }
    const output = bank(balances).apply(balances, input)
    for (const key of keys)
      yield* perform(state, ctx, { f: 'commit', key, transaction, value: [balances[key]!] })
    return output
  }
}

/**
 * Phase 1: locks all accounts and returns their balances. If one votes no, unlocks the others and
 * returns `null`.
 */
function* prepareAll(
  state: Router,
  ctx: Ctx,
  keys: readonly string[],
  transaction: string,
): Wait<Balances | null> {
  const balances: Balances = {}
  for (const key of keys) {
    const vote = (yield* perform(state, ctx, { f: 'prepare', key, transaction })) as
      | readonly number[]
      | null
    if (vote === null) {
      for (const locked of Object.keys(balances))
        yield* perform(state, ctx, { f: 'abort', key: locked, transaction })
      return null
    }
    // A yes vote holds the key's value, if it has been written.
    setField(balances, key, vote[0] ?? ctx.options.accounts[key]!)
  }
  return balances
}

/**
 * A sequential model of the bank for `linearizable`, in which transfers and reads of all balances
 * are atomic.
 */
export function bankModel(accounts: Readonly<Balances>): Model<Balances, BankInput, unknown> {
  const machine = bank(accounts)
  return {
    name: 'bank',
    initial: machine.initial,
    step(balances, input, output) {
      const next = { ...balances }
      const expected = machine.apply(next, input)
      return output === undefined || equal(output, expected) ? next : impossible
    },
    isObservation: ({ f }, output) => f === 'read' || output !== undefined,
    isRead: ({ f }) => f === 'read',
  }
}

/**
 * Liveness: once the stores have healed, every transfer and balance read returns. `within` is the
 * time allowed for that, in µs.
 */
export const everyTransferReturns = (options: EventuallyOptions = {}): Property =>
  createOperationsReturnProperty(rangeBank, options)
