import {
  type Balances,
  type BankInput,
  bankWorkload,
  defineNode,
  defineProgram,
  type LogRequest,
  logSession,
  type Micros,
  ms,
  type ProgramContext,
  parts,
  type TwoPhaseCommitMessage,
} from 'lightcone'
import { raft } from 'lightcone/raft'
import type { Bug } from './planted-bugs.ts'
import { shardMachine } from './shard-machine.ts'
import {
  accounts,
  findOwner,
  firstShards,
  listHosts,
  mapMachine,
  mapServers,
  newShard,
  openingBalances,
} from './shard-map.ts'

type Message = { type: 'route'; request: LogRequest } | TwoPhaseCommitMessage

interface ShardOptions {
  shard: string
  bug: Bug
}

const groups = parts('shard', raft, {
  options({ bug }: ShardOptions, shard) {
    const own = Object.entries(openingBalances).filter(
      ([account]) => findOwner(firstShards, account) === shard,
    )
    return { members: listHosts(shard), machine: shardMachine(Object.fromEntries(own), bug) }
  },
})

/** Holds one replica of one shard. */
export const host = defineNode<object, Message, ShardOptions>('host', {
  initial: () => ({}),
  parts: [groups],
  boot(state, ctx) {
    if (!groups.at(state, ctx.options.shard)) groups.add(state, ctx, ctx.options.shard)
  },
  on: { route: (state, { request }, ctx) => groups.pass(state, ctx, ctx.options.shard, request) },
})

const openShard = (ctx: ProgramContext<Message>, shard: string) =>
  logSession(ctx, {
    servers: listHosts(shard),
    machine: shardMachine(),
    wrap: (request) => ({ type: 'route', request }),
  })

const openMap = (ctx: ProgramContext<Message>) =>
  logSession(ctx, { servers: mapServers, machine: mapMachine })

/** A shard's participant in two-phase commit. It stores nothing: each step is in the shard's log. */
export const gateway = defineProgram<object, Message, ShardOptions>('gateway', {
  initial: () => ({}),
  *run(_state, ctx) {
    const { bug } = ctx.options
    const shard = openShard(ctx, ctx.options.shard)
    for (;;) {
      const message = (yield* ctx.receive(ms(300)))?.message
      if (message === undefined) {
        const { inDoubt = [] } = yield* shard.query({ type: 'inDoubt' })
        if (bug !== 'no-recovery')
          for (const transaction of inDoubt) ctx.send('coord', { type: 'decisionReq', transaction })
      } else if (message.type === 'voteReq') {
        const { transaction } = message
        const changes = message.work as Balances
        const { ok, balances } = yield* shard.command({ type: 'prepare', transaction, changes })
        ctx.send(
          'coord',
          ok ? { type: 'yes', transaction, result: balances } : { type: 'no', transaction },
        )
      } else if (message.type === 'commit') {
        const { transaction } = message
        if (bug === 'early-ack') ctx.send('coord', { type: 'ack', transaction })
        yield* shard.command({ type: 'commit', transaction })
        if (bug !== 'early-ack') ctx.send('coord', { type: 'ack', transaction })
      } else if (message.type === 'abort')
        yield* shard.command({ type: 'abort', transaction: message.transaction })
    }
  },
})

/** Adds a shard, and moves its accounts to it. After a crash, it starts from the beginning. */
export const mover = defineProgram<{ isDone: boolean }, Message>('mover', {
  initial: () => ({ isDone: false }),
  persistent: ['isDone'],
  *run(state, ctx) {
    if (state.isDone) return
    yield* ctx.sleep([ms(300), ms(900)])
    const shards = yield* openMap(ctx).command({ type: 'add', shard: newShard })
    const moving = accounts.filter((account) => findOwner(shards, account) === newShard)
    const target = openShard(ctx, newShard)
    for (const shard of firstShards) {
      const source = openShard(ctx, shard)
      const release = () => source.command({ type: 'release', accounts: moving })
      let released = yield* release()
      for (; !released.ok; released = yield* release()) yield* ctx.sleep(ms(30))
      yield* target.command({ type: 'install', balances: released.balances! })
      yield* source.command({ type: 'forget' })
    }
    state.isDone = true
  },
})

const workload = bankWorkload(accounts, 8)

/** Runs each transfer, and each read of all balances, as one transaction. */
export const customer = defineProgram<
  { isDone: boolean },
  Message,
  object,
  { after: Micros; input: BankInput }
>('customer', {
  client: true,
  initial: () => ({ isDone: false }),
  operations: (_options, random, { self }) =>
    Array.from({ length: 8 }, (_, index) => ({
      after: random.int(0, ms(400)),
      input: workload.next(random, self, index + 1),
    })),
  *run(state, ctx) {
    const map = openMap(ctx)
    let shards: string[] | null = null
    for (const [index, { after, input }] of ctx.operations.entries()) {
      yield* ctx.sleep(after)
      shards ??= yield* map.query({ type: 'get' })
      const operation = ctx.invoke(input)
      const request = { type: 'begin', request: index + 1, work: splitWork(input, shards) } as const
      const outcome = yield* ctx.call('coord', request, { reply: 'outcome', timeout: ms(1_000) })
      if (outcome?.decision === 'commit') {
        ctx.note(shards.includes(newShard) ? 'commits in the new map' : 'commits in the old map')
        const balances = Object.assign({}, ...Object.values(outcome.results))
        ctx.complete(operation, input.f === 'read' ? balances : true)
      } else {
        if (outcome !== null) ctx.fail(operation)
        // The map may be out of date.
        shards = null
      }
    }
    state.isDone = true
  },
})

/** Returns the changes for each gateway. A read changes every account by 0. */
function splitWork(input: BankInput, shards: readonly string[]): Record<string, Balances> {
  const changes =
    input.f === 'read'
      ? Object.fromEntries(accounts.map((account) => [account, 0]))
      : { [input.from]: -input.amount, [input.to]: input.amount }
  const work: Record<string, Balances> = {}
  for (const [account, change] of Object.entries(changes)) {
    const gatewayId = `gw${findOwner(shards, account)}`
    work[gatewayId] = { ...work[gatewayId], [account]: change }
  }
  return work
}
