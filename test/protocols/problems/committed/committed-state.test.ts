import { describe, expect, it } from 'vitest'
import {
  always,
  alwaysStep,
  alwaysWithMemory,
  at,
  cluster,
  committedState,
  crash,
  defineNode,
  defineProgram,
  each,
  eventually,
  eventuallyAlways,
  keyValueStore,
  logSession,
  ms,
  part,
  parts,
  scenario,
  seconds,
  simulate,
  sometimes,
  verify,
} from '../../../../src/engine.ts'
import { describeCause } from '../../../../src/failures/explain/states-read.ts'
import { multiPaxos } from '../../../../src/protocols/paxos/multi/multi-paxos.ts'
import { raft } from '../../../../src/protocols/raft/raft.ts'

const servers = ['n1', 'n2', 'n3']
const machine = {
  name: 'counter',
  initial: () => ({ count: 0 }),
  apply: (state, amount) => (state.count += amount),
  read: ({ count }) => count,
}

/** Adds 1 three times to each of its groups. */
const client = defineProgram('client', {
  client: true,
  initial: () => ({ acknowledged: 0 }),
  *run(state, ctx) {
    const sessions = (ctx.options.groups ?? [null]).map((group) =>
      logSession(ctx, {
        servers,
        machine,
        wrap: (request) => (group === null ? request : { type: 'route', group, request }),
      }),
    )
    for (let round = 0; round < 3; round++)
      for (const session of sessions) {
        yield* session.command(1)
        state.acknowledged++
        yield* ctx.sleep(ms(300))
      }
  },
})

const allCrash = servers.map((id) => at(ms(700), crash(id, { lasts: ms(50) })))
const create = (server, fields, clientOptions = {}) =>
  scenario({
    title: 'A counter',
    nodes: { ...cluster(3, server), client: client(clientOptions) },
    faults: allCrash,
    healAt: seconds(1),
    until: seconds(5),
    ...fields,
  })
const listViolated = (...args) =>
  simulate(create(...args), { seed: 1 }).violations.map(({ property }) => property)

/** Records what a property sees of the groups, whenever that changes. */
function observe(kind, server, clientOptions) {
  const seen = []
  const record = always('records', kind, (_states, nodes) => {
    seen.push(nodes.map(({ id, state }) => `${id}=${state.count}`).join(' '))
    return true
  })
  const { properties } = simulate(create(server, { holds: [record] }, clientOptions), { seed: 1 })
  return { seen: seen.filter((it, index) => it !== seen[index - 1]), properties }
}

describe.each([
  ['raft', raft],
  ['multi-paxos', multiPaxos],
])('%s', (name, protocol) => {
  const counter = committedState(protocol, machine)
  const server = protocol({ machine })
  const count = ({ count }) => count

  it('shows each committed state in order, although all replicas crash', () => {
    expect(observe(counter, server).seen).toEqual([0, 1, 2, 3].map((it) => `${name}=${it}`))
  })

  it('has every acknowledged command, which the newest replica may lack', () => {
    const holds = [
      always(
        'committed',
        { counter, client },
        (it) => it.counter[0].count >= it.client[0].acknowledged,
      ),
      always('newest', { protocol, client }, (it) =>
        it.protocol.some(({ replica }) => replica.machine.count >= it.client[0].acknowledged),
      ),
    ]
    expect(listViolated(server, { holds })).toEqual(['newest'])
  })

  it.each([
    ['always', (last) => always('p', counter, ([it]) => it.count <= last)],
    [
      'always of each',
      (last) =>
        always(
          'p',
          counter,
          each((it) => it.count <= last),
        ),
    ],
    ['alwaysStep', (last) => alwaysStep('p', counter, count, (a, b) => a <= b && b <= last)],
    [
      'alwaysStep of several kinds',
      (last) =>
        alwaysStep(
          'p',
          { counter, client },
          (it) => it.counter[0].count,
          (a, b) => a <= b && b <= last,
        ),
    ],
    [
      'alwaysWithMemory',
      (last) =>
        alwaysWithMemory(
          'p',
          counter,
          () => ({}),
          (_memory, it) => it.count <= last,
        ),
    ],
    ['eventually', (last) => eventually('p', counter, ([it]) => it.count === 6 - last)],
    ['eventuallyAlways', (last) => eventuallyAlways('p', counter, ([it]) => it.count === last)],
  ])('works in %s', (_constructor, createProperty) => {
    expect(listViolated(server, { holds: [createProperty(3)] })).toEqual([])
    expect(listViolated(server, { holds: [createProperty(2)] })).toEqual(['p'])
  })

  it('is what the report of a bare false shows', () => {
    const failing = create(server, { holds: [always('p', counter, ([it]) => it.count < 2)] })
    const { plan, violations } = simulate(failing, { seed: 1 })
    expect(describeCause(failing, plan, violations[0])).toBe(
      `The predicate returned false for:\n  ${name}  {count: 2}`,
    )
  })

  it('works in sometimes', () => {
    const reaches = [3, 4].map((it) =>
      sometimes(`is ${it}`, counter, ([{ count }]) => count === it),
    )
    const { properties } = simulate(create(server, { reaches }), { seed: 1 })
    expect(properties.filter(({ type }) => type === 'sometimes')).toMatchObject([
      { exercised: 1 },
      { exercised: 0 },
    ])
  })
})

describe('in parts', () => {
  const counters = committedState(raft, machine)
  const groups = parts('group', raft, { options: () => ({ machine }) })
  const other = part('other', raft, { options: () => ({ machine: keyValueStore }) })
  const host = defineNode('host', {
    initial: () => ({ isStarted: false }),
    persistent: ['isStarted'],
    parts: [groups, other],
    boot(state, ctx) {
      if (!state.isStarted) for (const id of ctx.options.first) groups.add(state, ctx, id)
      state.isStarted = true
      if (ctx.options.replaces) ctx.after(seconds(3), 'replace')
    },
    on: { route: (state, { group, request }, ctx) => groups.pass(state, ctx, group, request) },
    timeout: {
      replace(state, ctx) {
        groups.remove(state, ctx, 'a')
        groups.add(state, ctx, 'c')
      },
    },
  })

  it('shows one node for each group of the machine, once all have booted', () => {
    const { seen } = observe(counters, host({ first: ['a', 'b'] }), { groups: ['a', 'b'] })
    expect(seen).toEqual(
      ['00', '10', '11', '21', '22', '32', '33'].map(([a, b]) => `a=${a} b=${b}`),
    )
  })

  it('shows a group from its first replica to its last', () => {
    const { seen } = observe(counters, host({ first: ['a'], replaces: true }), { groups: ['a'] })
    expect(seen).toEqual(['a=0', 'a=1', 'a=2', 'a=3', 'a=3 c=0', 'c=0'])
  })

  it('checks nothing if no group of the machine is ever created', () => {
    const holds = [always('p', { counters, host }, () => true)]
    const { properties } = simulate(create(host({ first: [] }), { holds }, { groups: [] }), {
      seed: 1,
    })
    expect(properties.find(({ name }) => name === 'p').exercised).toBe(0)
  })

  it('refuses a property that also reads parts', () => {
    const holds = [always('p', { counters, raft }, () => true)]
    expect(() => create(host({ first: [] }), { holds })).toThrow(/only whole nodes/)
  })
})

describe('refuses', () => {
  const counter = committedState(raft, machine)
  const holds = [always('p', counter, () => true)]

  it('a scenario in which no replica runs the machine', () => {
    expect(() => create(raft(), { holds })).toThrow(/with the machine 'counter'/)
  })

  it('separate groups of plain nodes', () => {
    const nodes = { a: raft({ machine, members: ['a'] }), b: raft({ machine, members: ['b'] }) }
    expect(() => create(raft(), { nodes, faults: [], holds })).toThrow(/a and b have disjoint/)
  })

  it("a read of a group's clock", () => {
    const holds = [always('p', counter, (_states, [group]) => group.now > 0)]
    expect(() => listViolated(raft({ machine }), { holds })).toThrow(/not of the group raft/)
  })

  it('model checking', () => {
    expect(() => verify(create(raft({ machine }), { holds, verify: {} }))).toThrow(/committedState/)
  })

  it('arguments in the wrong order, and a machine without a name', () => {
    expect(() => committedState(machine, raft)).toThrow(/a kind of node first/)
    expect(() => committedState(raft, { ...machine, name: undefined })).toThrow(/name/)
  })
})
