// Only the compiler reads this file, in `typescript.test.ts`. It also declares the exports.
import * as fc from 'fast-check'
import {
  at,
  cluster,
  crash,
  defineNode,
  defineProgram,
  defineVariant,
  force,
  keyValueClient,
  later,
  logClient,
  ms,
  type NodeSpec,
  participant,
  type RaftServer,
  type Run,
  raft,
  type Scenario,
  scenario,
  simulate,
  transactionClient,
  transferTransactions,
  type Workload,
  withParameters,
  write,
} from 'lightcone'
import { postgres } from 'lightcone/databases'
import { external } from 'lightcone/external'
import {
  check,
  drawnOperations,
  keyValueOperations,
  operations,
  plans,
  registerOperations,
  transactionOperations,
  transferInputs,
} from 'lightcone/fast-check'
import { program } from 'lightcone/host'
import { zookeeperCluster } from 'lightcone/zookeeper'
import { expectTypeOf } from 'vitest'

const basics = { title: 'Types', until: ms(1) }
const servers = ['n1', 'n2', 'n3']
const seed = { seed: 1 }

// An interface of the same file needs no export.
interface Counter {
  total: number
}
const counter = defineNode<Counter, never>('counter', { initial: () => ({ total: 0 }) })

// The states of a run

export const fixed = scenario({
  ...basics,
  nodes: { ...cluster(3, raft()), counter: counter(), spare: later(counter()) },
  faults: [{ when: ({ n1, counter }) => n1.currentTerm > counter.total, fault: crash('n1') }],
})
export const run = simulate(fixed, seed)
export const { states } = run
expectTypeOf(states.n1).toEqualTypeOf<RaftServer>()
expectTypeOf(states.spare).toEqualTypeOf<Counter>()
expectTypeOf(states[servers[0]!]).toBeUnknown()
expectTypeOf(states.counter as { total: number }).toEqualTypeOf<Counter>()
// @ts-expect-error: A state has no such field.
expectTypeOf(states.n1.term)
expectTypeOf(simulate({ ...fixed, until: 1 }, seed).states.counter).toEqualTypeOf<Counter>()
expectTypeOf(fixed).toExtend<Scenario>()
expectTypeOf(run).toExtend<Run>()
expectTypeOf(simulate(fixed as Scenario, seed).states.n1).toBeUnknown()

check(fixed, { assert: ({ states }) => states.counter.total >= 0 })
check(fixed, { assert: (run: Run) => run.verdict === 'passed' })
// @ts-expect-error: A state has no such field.
check(fixed, { assert: ({ states }) => states.counter.sum >= 0 })

const either = scenario({ ...basics, nodes: { a: servers.length > 1 ? raft() : counter() } })
expectTypeOf(simulate(either, seed).states.a).toEqualTypeOf<RaftServer | Counter>()

// Parameters, and clusters of any size

export const anySize = scenario({ size: 3 }, ({ size }) => ({
  ...basics,
  nodes: { ...cluster(size, raft()), ...cluster(size, counter(), 'c'), last: counter() },
  clocks: { n2: {} },
  faults: [at(0, crash('n1')), { when: (all) => all.n1 !== undefined, fault: crash('n2') }],
}))
export const larger = withParameters(anySize, { size: 5 })
for (const { states } of [simulate(anySize, seed), simulate(larger, seed)]) {
  expectTypeOf(states.last).toEqualTypeOf<Counter>()
  expectTypeOf(states.n1!).toEqualTypeOf<RaftServer>()
  expectTypeOf(states.c4!).toEqualTypeOf<Counter>()
}

export const annotated = scenario({ size: 3 }, ({ size }: { size: number }) => ({
  ...basics,
  nodes: { ...cluster(size, raft()), counter: counter() },
  faults: [{ when: ({ n1, counter }) => n1!.currentTerm > counter.total, fault: crash('n1') }],
}))

export const withoutCallbacks = scenario({ size: 3 }, ({ size }) => ({
  ...basics,
  nodes: { ...cluster(size, raft()), counter: counter() },
  faults: [at(0, crash('n1')), at(0, crash('any other id'))],
}))

scenario({
  ...basics,
  nodes: { ...cluster(servers.length > 3 ? 5 : 3, raft()), counter: counter() },
  faults: [at(0, crash('n5'))],
})

expectTypeOf(Object.values(cluster(servers.length, counter()))).toExtend<NodeSpec<Counter>[]>()

scenario({
  ...basics,
  nodes: { ...cluster(3, raft()), counter: counter() },
  // @ts-expect-error: The ids of a fixed cluster are checked.
  faults: [at(0, crash('n4'))],
})
scenario({ until: 1 }, ({ until }) => ({
  title: 'Types',
  until,
  nodes: cluster(3, raft()),
  // @ts-expect-error: They are checked in a scenario with parameters too.
  faults: [at(0, crash('n4'))],
}))

export const system = scenario({
  ...basics,
  nodes: { ...zookeeperCluster().nodes, counter: counter() },
})
expectTypeOf(simulate(system, seed).states.counter).toEqualTypeOf<Counter>()

export const otherKinds = scenario({
  ...basics,
  nodes: {
    variant: defineVariant(raft, {})(),
    child: external(['python3'])(),
    server: program('./server.ts'),
    database: await postgres(),
  },
})

// Operations

type Command = { type: 'buy'; count: number }
declare const workload: Workload<Command>

const ownProgram = defineProgram<object, never, object, Command>('own', {
  initial: () => ({}),
  operations: () => [],
  *run() {},
})
const ownNode = defineNode<object, never, object, never, never, Command>('own', {
  initial: () => ({}),
  operations: () => [],
})

export const shop = scenario({
  ...basics,
  nodes: {
    log: logClient({ servers, workload }),
    ...cluster(servers.length, logClient({ servers, workload }), 'c'),
    untyped: logClient({ servers }),
    store: keyValueClient({ servers }),
    bank: transactionClient({
      coordinators: servers,
      workload: transferTransactions({ n1: ['a', 'b'] }),
    }),
    own: ownProgram(),
    variant: defineVariant(ownNode, {})(),
  },
})

const type = fc.constant('buy' as const)
const command = fc.record({ type, count: fc.nat() })
const misnamed = fc.record({ type, amount: fc.nat() })

plans(shop, {
  operations: {
    log: operations(command),
    c1: operations(command),
    untyped: keyValueOperations('untyped'),
    store: registerOperations('store'),
    bank: transactionOperations(servers, transferInputs(['a', 'b'])),
    own: fc.array(command),
    variant: fc.array(command),
  },
})
plans(shop, { operations: { log: drawnOperations(shop, 'log') } })
plans(shop, { operations: Object.fromEntries(servers.map((id) => [id, operations(command)])) })
plans(shop as Scenario, { operations: { log: operations(misnamed) } })
// @ts-expect-error: A field is misnamed.
plans(shop, { operations: { log: operations(misnamed) } })
// @ts-expect-error: A field is misnamed, for a client in a cluster of any size.
plans(shop, { operations: { c1: operations(misnamed) } })
// @ts-expect-error: The operations are for another machine.
plans(shop, { operations: { log: keyValueOperations('log') } })
// @ts-expect-error: The commands have no pauses.
plans(shop, { operations: { log: fc.array(command) } })
// @ts-expect-error: The commands have no pauses, whatever their type.
plans(shop, { operations: { untyped: fc.array(command) } })
// @ts-expect-error: The operations are not those of a register.
plans(shop, { operations: { store: operations(command) } })
// @ts-expect-error: The transactions are not transfers.
plans(shop, { operations: { bank: transactionOperations(servers, command) } })
// @ts-expect-error: A field is misnamed, for the user's own client.
plans(shop, { operations: { own: fc.array(misnamed) } })
// @ts-expect-error: A variant takes the operations of its base.
plans(shop, { operations: { variant: fc.array(misnamed) } })

/** A function that is generic in a node passes its type on. */
export const buildShop = <Client extends ReturnType<typeof logClient>>(client: Client) =>
  scenario({ ...basics, nodes: { ...cluster(3, raft()), client } })
const built = buildShop(logClient({ servers, workload }))
plans(built, { operations: { client: operations(command) } })
// @ts-expect-error: A field is misnamed.
plans(built, { operations: { client: operations(misnamed) } })

// Timers and fsync completions

type Deposit = { type: 'deposit'; amount: number }

defineNode<Counter, Deposit>('two type arguments', {
  initial: () => ({ total: 0 }),
  boot: (_state, ctx) => ctx.after(ms(1), 'attempt'),
  timeout: {
    attempt(state, ctx) {
      ctx.send('bank', { type: 'deposit', amount: state.total })
      // @ts-expect-error: Messages are still checked.
      ctx.send('bank', { type: 'deposit' })
    },
  },
  disk: { synced: (state) => expectTypeOf(state).toEqualTypeOf<Counter>() },
})
defineNode<Counter, Deposit, object, 'attempt'>('four type arguments', {
  initial: () => ({ total: 0 }),
  // @ts-expect-error: The timer is not listed.
  boot: (_state, ctx) => ctx.after(ms(1), 'atempt'),
  timeout: { attempt() {} },
})
defineNode('no type argument', {
  initial: () => ({ total: 0 }),
  // @ts-expect-error: The timer has no handler.
  boot: (_state, ctx) => ctx.after(ms(1), 'atempt'),
  timeout: { attempt() {} },
})

// The log of two-phase commit

defineVariant(participant, {
  timeout: {
    decision(state, _ctx, transaction) {
      write(state, { type: 'abort', transaction })
      force(state, { type: 'abort', transaction })
    },
  },
})
