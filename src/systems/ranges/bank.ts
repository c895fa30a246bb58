import { impossible, type Model } from '../../checkers/linearizability/model.ts'
import type { Property } from '../../checkers/property.ts'
import { equal } from '../../data/equal.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Wait } from '../../node/context.ts'
import { defineProgram } from '../../node/define-node.ts'
import * as is from '../../options/checks.ts'
import { type Balances, type BankInput, bank } from '../../problems/machines/bank.ts'
import { everyOperationOf } from '../../workloads/client-progress.ts'
import { bankWorkload } from '../../workloads/mixes.ts'
import { type PaceOptions, paceShape, pauseDrawer } from '../../workloads/pace.ts'
import { selectRules } from './bugs.ts'
import { newRouter, perform, type Router, type RoutingCtx, type RoutingOptions } from './client.ts'
import type { RangesMessage } from './messages.ts'

export interface RangeBankOptions extends RoutingOptions, PaceOptions {
  /** What each account holds at first; accounts are keys, and may lie in several ranges. */
  readonly accounts: Readonly<Balances>
  /** How many transfers and reads of all balances; 10 unless told. */
  readonly operations?: number
}

type Ctx = RoutingCtx<RangeBankOptions>

const definition = defineProgram<Router, RangesMessage, RangeBankOptions>('range-bank', {
  client: true,
  initial: ({ driver }) => newRouter(driver),
  operations(options, random, { self }) {
    const workload = bankWorkload(Object.keys(options.accounts))
    const pause = pauseDrawer(options)
    return Array.from({ length: options.operations ?? 10 }, (_, place) => ({
      after: pause(random),
      input: workload.next(random, self, place + 1),
    }))
  },
  *run(state, ctx) {
    const operations = ctx.operations as readonly { after: Micros; input: BankInput }[]
    state.planned = operations.length
    for (const { after, input } of operations) {
      yield* ctx.sleep(after)
      const operation = ctx.invoke(input)
      ctx.complete(operation, yield* transact(state, ctx, input))
      state.over++
    }
  },
})

const checkOptions = is.options<RangeBankOptions>(
  {
    accounts: is.record(is.signedInteger()),
    driver: is.name(),
    operations: is.integer(undefined, 0),
    timeout: is.time(),
    ...paceShape,
    bug: (bug) => selectRules(bug as string),
  },
  ['accounts', 'driver'],
)

/**
 * Moves money between accounts in several ranges, by two-phase commit: an account that it has locked has voted yes, and the client
 * is the coordinator. Each range keeps its vote in its log, so that no crash of a store loses one; and the client never fails.
 */
export const rangeBank = configured(definition, (options: RangeBankOptions) =>
  checkOptions(options, 'rangeBank()'),
)

function* transact(state: Router, ctx: Ctx, input: BankInput): Wait<unknown> {
  const { accounts } = ctx.options
  // In one order for all, so that nobody waits in a circle.
  const keys = input.f === 'read' ? Object.keys(accounts).sort() : [input.from, input.to].sort()
  for (;;) {
    const transaction = `${ctx.self}.${state.sequence}`
    const balances = yield* prepared(state, ctx, keys, transaction)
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

/** Phase 1: what the accounts hold, once all are locked; `null` when one has refused, and the others are free again. */
function* prepared(
  state: Router,
  ctx: Ctx,
  keys: readonly string[],
  transaction: string,
): Wait<Balances | null> {
  const balances: Balances = {}
  for (const key of keys) {
    const vote = (yield* perform(state, ctx, { f: 'prepare', key, transaction })) as readonly number[] | null
    if (vote === null) {
      for (const locked of Object.keys(balances))
        yield* perform(state, ctx, { f: 'abort', key: locked, transaction })
      return null
    }
    balances[key] = vote[0] ?? ctx.options.accounts[key]!
  }
  return balances
}

/** The accounts as one bank, of which every transfer and every read of all balances takes effect at once: for `linearizable`. */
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
    isRead: ({ f }) => f === 'read',
  }
}

/** Once the stores are whole again, every transfer and every read of the balances returns. */
export const everyTransferReturns = (options: { readonly within?: Micros } = {}): Property =>
  everyOperationOf(rangeBank, options)
