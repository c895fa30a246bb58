import {
  at,
  cluster,
  constant,
  crash,
  defineNode,
  defineVariant,
  delayMessages,
  logClient,
  ms,
  partition,
  raft,
  readsAreConfirmed,
  type Scenario,
  scenario,
  simulate,
  traceProperty,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'

const node = defineNode<object, { type: 'ping' }>('node', {
  initial: () => ({}),
  boot(_state, ctx) {
    if (ctx.self === 'n1') ctx.after(ms(1), 'send')
  },
  timeout: { send: (_state, ctx) => ctx.send('n2', { type: 'ping' }) },
  on: { ping() {} },
})

const createScenario = (onDeliver, faults: Scenario['faults'] = []) =>
  scenario({
    title: 'One ping',
    nodes: cluster(2, node()),
    network: { latency: constant(ms(2)) },
    faults,
    until: ms(20),
    holds: [traceProperty('deliveries', { memory: () => ({}), onDeliver })],
    verify: { timeouts: 1 },
  })

describe('onDeliver', () => {
  it.each([
    ['a message when it arrives', [], [3]],
    ['a late copy again', [at(0, delayMessages({ by: ms(5), duplicate: true }))], [3, 8]],
    ['no message that a partition loses', [at(0, partition([['n1'], ['n2']]))], []],
    ['no message to a crashed node', [at(ms(2), crash('n2'))], []],
  ])('gets %s', (_name, faults, times) => {
    const seen: unknown[] = []
    simulate(
      createScenario((_memory, delivery) => seen.push(delivery) > 0, faults),
      { seed: 1 },
    )
    expect(seen).toEqual(
      times.map((time) => ({ from: 'n1', to: 'n2', at: ms(time), message: { type: 'ping' } })),
    )
  })

  it('blames the recipient', () => {
    expect(
      simulate(
        createScenario(() => false),
        { seed: 1 },
      ).violations,
    ).toMatchObject([{ node: 'n2', at: ms(3), message: 'n2 received ping from n1' }])
  })

  it('is refused by verify', () => {
    expect(() => verify(createScenario(() => true))).toThrow('no property over messages')
  })
})

describe.each(['shared', 'copied'] as const)('readsAreConfirmed, with %s messages', (messages) => {
  // It answers a read at its next heartbeat, by when the confirmations are sent but still in flight.
  const impatient = defineVariant(raft, {
    timeout: {
      heartbeat(server, ctx, _key, next) {
        next()
        if (server.role.type !== 'leader') return
        for (const { caller } of server.role.reads.splice(0))
          ctx.replyTo(caller, { type: 'result', output: null })
      },
    },
  })
  const run = (kind: typeof raft) =>
    simulate(
      scenario({
        title: 'Reads with slow confirmations',
        nodes: { ...cluster(3, kind()), c1: logClient({ servers: ['n1', 'n2', 'n3'] }) },
        network: { latency: constant(1) },
        faults: [at(0, delayMessages({ type: 'appendEntriesResponse', by: ms(60) }))],
        until: ms(2_000),
        holds: [readsAreConfirmed],
      }),
      { seed: 1, messages },
    )

  it('holds for a leader that waits for the confirmations', () => {
    expect(run(raft).properties.find(({ name }) => name === readsAreConfirmed.name)).toMatchObject({
      violated: false,
      exercised: expect.toSatisfy((count) => count > 0),
    })
  })

  it('does not count confirmations that are in flight', () => {
    expect(run(impatient).violations[0]?.property).toBe(readsAreConfirmed.name)
  })
})
