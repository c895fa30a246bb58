import { describe, expect, it } from 'vitest'
import {
  addNode,
  at,
  casRegisterModel,
  casWorkload,
  cluster,
  constant,
  crash,
  defineNode,
  defineProgram,
  delayMessages,
  isolate,
  later,
  linearizable,
  ms,
  pause,
  type Scenario,
  Simulation,
  scenario,
  seconds,
  simulate,
  wipe,
} from '../../../../src/engine.ts'
import {
  cassandra,
  cassandraClient,
  cassandraCluster,
  missedWritesNeverAppear,
  monotonicQuorumReads,
  nodetool,
  quorumReadsSeeQuorumWrites,
} from '../../../../src/entries/cassandra.ts'
import { hashRing } from '../../../../src/protocols/consistent-hashing/placement/hash-ring.ts'

type Message = { readonly type: string; readonly [field: string]: unknown }
type Parts = Partial<Parameters<typeof scenario>[0] & object>

/** Runs a client that sends each message to `n1` and awaits its reply. A number is a pause in µs. */
function runScript(steps: readonly (Message | number)[], { nodes, ...parts }: Parts = {}) {
  const replies: (Message | undefined)[] = []
  const user = defineProgram<object, Message>('user', {
    initial: () => ({}),
    *run(_state, ctx) {
      for (const step of steps)
        if (typeof step === 'number') yield* ctx.sleep(step)
        else replies.push(yield* ctx.call('n1', step, seconds(3)))
    },
  })
  const script = scenario({
    title: 'A script',
    nodes: { ...cassandraCluster().nodes, ...nodes, user: user() },
    until: seconds(8),
    ...parts,
  })
  const { violations, history } = simulate(script, { seed: 1 })
  return { replies, violations, history }
}

/** A node that sends one message to `n1` at a given time. */
const sender = (time: number, message: Message) =>
  defineNode<object, Message, object, 'send'>('sender', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(time, 'send'),
    timeout: { send: (_state, ctx) => ctx.send('n1', message) },
  })()

/** A key from whose token the nodes follow in this order; the first three are its replicas. */
function findKey(order: readonly string[]): string {
  const ring = hashRing(
    order.map((id) => ({ id })),
    { virtualNodes: 16 },
  )
  const keys = Array.from({ length: 1_000 }, (_, index) => `k${index}`)
  return keys.find((key) => `${ring.place(key, order.length)}` === `${order}`)!
}

const consistency = 'QUORUM'
const write = { type: 'update', key: 'k', set: { value: 1 }, consistency }
const backupsDown = [at(1, crash('n2')), at(1, crash('n3'))]

describe('a coordinator', () => {
  it('runs a duplicated statement once, even across a restart', () => {
    const { replies } = runScript(
      [
        write,
        { ...write, set: { value: 2 } },
        seconds(2),
        { type: 'select', key: 'k', consistency },
      ],
      {
        faults: [
          at(0, delayMessages({ type: 'update', count: 1, duplicate: true, by: seconds(1) })),
          at(ms(500), crash('n1', { lasts: ms(10) })),
        ],
      },
    )
    expect(replies.at(-1)).toEqual({ type: 'selected', columns: { value: 2 } })
  })

  it('does not call a write unavailable after it has sent it', () => {
    const members = ['n1', 'n2', 'n3']
    const ring = { epoch: 2, members, keepers: members, moving: null }
    const { replies } = runScript([ms(1), write], {
      nodes: {
        ...cassandraCluster({ gossipEvery: ms(20) }).nodes,
        other: sender(seconds(1), { type: 'ring', ring }),
      },
      faults: backupsDown,
    })
    expect(replies).toEqual([{ type: 'timedOut' }])
  })

  it('does not count the acknowledgement of a node that is no replica', () => {
    const { replies } = runScript([ms(1), write], {
      nodes: { former: sender(ms(500), { type: 'mutated', request: '1.1' }) },
      faults: backupsDown,
    })
    expect(replies).toEqual([{ type: 'timedOut' }])
  })

  it('does not count the acknowledgement of a read repair that a ring change ended', () => {
    const members = ['n1', 'n2', 'n3']
    const ring = { epoch: 2, members, keepers: members, moving: null }
    const select = { type: 'select', key: 'k', consistency }
    const { replies } = runScript([ms(1), { ...write, consistency: 'ONE' }, ms(100), select], {
      nodes: {
        other: sender(ms(300), { type: 'ring', ring }),
        late: sender(seconds(1), { type: 'mutated', request: '1.2' }),
      },
      faults: ['mutation', 'readRepair'].map((type) =>
        at(0, delayMessages({ type, to: ['n2', 'n3'], by: seconds(5) })),
      ),
    })
    expect(replies).toEqual([{ type: 'written' }, { type: 'timedOut' }])
  })

  it('does not let an old back-off restart a transaction after a ring change', () => {
    const { nodes, client } = cassandraCluster()
    const workload = casWorkload({ keys: 1, values: 2 })
    const options = { ...client, serial: true, workload, operations: 8 }
    const joining = scenario({
      title: 'A node joins',
      nodes: {
        ...nodes,
        joiner: later(cassandra({ bootstrap: true })),
        ...cluster(3, cassandraClient({ ...options, thinkTime: [0, ms(30)] }), 'c'),
      },
      faults: [at(ms(100), addNode('joiner'))],
      until: seconds(2),
      holds: [linearizable(casRegisterModel())],
    })
    expect(simulate(joining, { seed: 238 }).violations).toEqual([])
  })

  it('does not take the rejection of a late prepare for that of its proposal', () => {
    const where = ({ ballot, proposal }: Message) =>
      JSON.stringify(ballot ?? proposal).includes('"n1.1"')
    const late = (type: string, to: string[], by: number) =>
      at(0, delayMessages({ type, to, where, by: ms(by), count: 1 }))
    const { nodes } = cassandraCluster({ servers: 4 })
    const key = findKey(['n2', 'n3', 'n4', 'n1'])
    const { replies } = runScript([{ ...write, key, if: { value: null } }], {
      nodes: {
        ...nodes,
        // Its serial read finishes the write that only n3 has accepted.
        reader: cassandraClient({
          servers: ['n3'],
          serial: true,
          operations: 1,
          thinkTime: [ms(50), ms(50)],
          workload: { name: 'read', next: () => ({ f: 'read', key }), isRead: () => true },
        }),
      },
      network: { latency: constant(ms(1)) },
      faults: [
        late('paxosPrepare', ['n3'], 100),
        late('paxosPropose', ['n2', 'n4'], 200),
        late('paxosAccepted', ['n1'], 1_000),
      ],
    })
    expect(replies).toEqual([{ type: 'timedOut' }])
  })

  it('leaves what a quorum read returns during a join on a quorum of the new replicas', () => {
    // The joiner takes the key from n1. The first read asks n1 and n2, the second n3 and the joiner.
    const key = findKey(['joiner', 'n2', 'n3', 'n1'])
    const options = { hintedHandoff: false }
    const reader = cassandraClient({
      servers: ['n3'],
      operations: 1,
      thinkTime: [seconds(3), seconds(3)],
      workload: {
        name: 'reads',
        next: () => ({ f: 'read', key }),
        isRead: () => true,
      },
    })
    const { replies, history } = runScript(
      [ms(500), { ...write, key, consistency: 'ONE' }, { type: 'select', key, consistency }],
      {
        nodes: {
          ...cassandraCluster(options).nodes,
          joiner: later(cassandra({ ...options, bootstrap: true })),
          reader,
        },
        network: { latency: constant(ms(1)) },
        faults: [
          at(1, addNode('joiner')),
          // The write comes after n1 and n2 have streamed, and reaches only them.
          at(0, delayMessages({ type: 'stream', from: ['n3'], by: seconds(1) })),
          at(0, delayMessages({ type: 'mutation', to: ['n3', 'joiner'], by: seconds(9) })),
        ],
      },
    )
    expect(replies[1]).toEqual({ type: 'selected', columns: { value: 1 } })
    expect(history[0]!.output).toBe(1)
  })

  it.each([
    [{ key: 'system.ring' }, 'stores the ring'],
    [{ consistency: 'quorum' }, 'QUORUM'],
    [{ set: undefined }, 'set of'],
  ])('refuses a statement with %j', (fields, text) => {
    const run = () => {
      const [violation] = runScript([{ ...write, ...fields }]).violations
      throw new Error(violation?.message)
    }
    expect(run).toThrow(text)
  })
})

it('an acceptor never rejects a proposal that it has accepted', () => {
  const header = { request: 'r', epoch: 1, key: 'k' }
  const row = { deletion: null, cells: {} }
  const propose = (round: number) => ({
    type: 'paxosPropose',
    ...header,
    proposal: { ballot: { round, proposer: 'a' }, row },
  })
  const rounds = [1, 3, 1, 2, 4, 5, 6, 7, 8, 9, 10, 1]
  const types = runScript(rounds.map(propose)).replies.map((reply) => reply?.type)
  expect(types.slice(2, 4)).toEqual(['paxosAccepted', 'paxosRejected'])
  // It has forgotten whether it accepted the last one, and stays silent.
  expect(types.slice(11)).toEqual([undefined])
})

it.each(['__proto__', 'constructor'])('%s is an ordinary key and column', (key) => {
  const columns = (value: unknown) => Object.fromEntries([[key, value]])
  const update = { type: 'update', key, consistency }
  const select = { type: 'select', key, consistency: 'ALL' }
  const { replies, violations } = runScript(
    [
      { ...update, set: columns(1), if: columns(null) },
      { ...update, set: columns(2) },
      seconds(6),
      select,
      { type: 'delete', key, consistency },
      select,
    ],
    {
      nodes: {
        ...cluster(3, cassandra({ hintedHandoff: false })),
        joiner: later(cassandra({ bootstrap: true })),
        operator: nodetool({
          commands: ['n1', 'n2', 'n3'].map((node) => ({
            after: seconds(1),
            node,
            command: 'repair',
          })),
        }),
      },
      storage: { persist: 100 },
      faults: [
        at(0, isolate('n3', { lasts: ms(500) })),
        at(ms(700), crash('n1', { lasts: 1 })),
        at(seconds(2), addNode('joiner')),
      ],
      holds: cassandraCluster().safety,
    },
  )
  expect(violations).toEqual([])
  expect(replies.map((reply) => JSON.stringify(reply?.columns))).toEqual([
    '{}',
    undefined,
    `{"${key}":2}`,
    undefined,
    '{}',
  ])
})

it('a repair of a single node ends', () => {
  const { replies } = runScript([{ type: 'repair', command: 1 }], {
    nodes: { n2: sender(1, { type: 'echo' }), n3: sender(1, { type: 'echo' }) },
  })
  expect(replies).toEqual([{ type: 'done', command: 1 }])
})

it('a node can be switched off as soon as it reports that it has left', () => {
  const { nodes, liveness } = cassandraCluster({ servers: 4 })
  const operator = nodetool({ commands: [{ after: 0, node: 'n4', command: 'decommission' }] })
  const leaving = scenario({
    title: 'A node leaves',
    nodes: { ...nodes, operator },
    faults: [{ when: (states) => states.operator.done.length > 0, fault: crash('n4') }],
    until: seconds(8),
    holds: liveness,
  })
  const simulation = new Simulation(leaving, { seed: 1 })
  expect(simulation.run().violations).toEqual([])
  expect(simulation.states.n1.ring?.members).toEqual(['n1', 'n2', 'n3'])
})

describe('a client', () => {
  const writes = {
    name: 'writes',
    next: () => ({ f: 'write', key: 'k', value: 1 }) as const,
    isRead: () => false,
  }

  it.each([
    [['timedOut', 'unavailable'], 'indeterminate'],
    [['unavailable'], 'failed'],
  ])('that is answered %j records its write as %s', (types, outcome) => {
    const remaining = [...types]
    const server = defineNode<object, Message>('server', {
      initial: () => ({}),
      on: { update: (_state, _message, ctx) => ctx.reply({ type: remaining.shift()! }) },
    })
    const client = cassandraClient({
      servers: ['n1'],
      workload: writes,
      operations: 1,
      attempts: 2,
    })
    const retries = scenario({
      title: 'Retries',
      nodes: { n1: server(), client },
      until: seconds(2),
    })
    expect(simulate(retries, { seed: 1 }).history).toMatchObject([{ outcome }])
  })

  it('may give up a write that a paused coordinator runs later', () => {
    const { nodes } = cassandraCluster()
    const read = { f: 'read', key: 'k' } as const
    const options = { serial: true, timeout: ms(100), thinkTime: [ms(300), ms(300)] } as const
    const paused = scenario({
      title: 'A paused coordinator',
      nodes: {
        ...nodes,
        writer: cassandraClient({
          ...options,
          servers: ['n1'],
          operations: 2,
          workload: {
            ...writes,
            next: (_random, _client, number) => (number === 1 ? writes.next() : read),
          },
        }),
        reader: cassandraClient({
          ...options,
          servers: ['n2'],
          workload: { ...writes, next: () => read },
        }),
      },
      faults: [at(ms(100), pause('n1', { lasts: ms(1_400) }))],
      until: seconds(4),
      holds: [missedWritesNeverAppear],
    })
    const { violations, history } = simulate(paused, { seed: 1 })
    expect(history.at(-1)?.output).toBe(1)
    expect(violations).toEqual([])
  })
})

describe('the properties', () => {
  const { nodes, client, safety, liveness } = cassandraCluster({ servers: 4, replication: 4 })
  const serial = cassandraClient({ ...client, serial: true })
  const leave = nodetool({ commands: [{ after: 0, node: 'n4', command: 'decommission' }] })

  it('accept repeated values and compare-and-sets', () => {
    const repeated = scenario({
      title: 'Compare-and-sets of small numbers',
      nodes: {
        ...nodes,
        c: cassandraClient({ ...client, serial: true, workload: casWorkload(), operations: 40 }),
      },
      until: seconds(10),
      holds: [...safety, quorumReadsSeeQuorumWrites, monotonicQuorumReads],
    })
    expect(simulate(repeated, { seed: 1 }).violations).toEqual([])
  })

  it.each([
    ['rings agree', { leave }, at(seconds(4), wipe('n2', { lasts: 1 }))],
    ['acceptors keep their promises', { serial }, at(seconds(4), wipe('n2', { lasts: 1 }))],
    ['replicas keep their rows and hints', { serial }, at(seconds(4), wipe('n2', { lasts: 1 }))],
    ['ring changes end', { leave }, at(0, isolate('n2'))],
    ['nodes are seen up and get their hints', { serial }, at(0, isolate('n2'))],
  ])("include '%s', which can fail", (name, clients, fault) => {
    const holds = [...safety, ...liveness].filter((property) => property.name === name)
    const broken = scenario({
      title: name,
      nodes: { ...nodes, ...clients },
      faults: [fault],
      until: seconds(30),
      holds,
    })
    expect(simulate(broken, { seed: 1 }).violations).toMatchObject([{ property: name }])
  })
})

it.each([
  ['replicas store what they acknowledge', 'delivers-hints-as-new-writes'],
  ['replicas store what they acknowledge', 'coordinators-use-their-own-ring'],
  ['ring changes take their steps in order', 'coordinators-use-their-own-ring'],
  ['responses meet their consistency level', 'counts-hints'],
  ['responses meet their consistency level', 'repairs-behind-the-answer'],
  ['transactions follow Paxos', 'overlooks-accepted-proposals'],
])("'%s' detects the bug %s", { tags: 'slow' }, async (name, bug) => {
  const url = new URL(`../../../../scenarios/cassandra/bugs/${bug}.ts`, import.meta.url)
  const module: { default: Scenario } = await import(/* @vite-ignore */ url.href)
  const holds = cassandraCluster().safety.filter((property) => property.name === name)
  const world = { ...module.default, holds, violates: [] }
  const fails = (seed: number) => simulate(world, { seed }).violations[0]?.property === name
  expect([1, 2, 3, 4, 5, 6, 7, 8, 9, 10].some(fails)).toBe(true)
})
