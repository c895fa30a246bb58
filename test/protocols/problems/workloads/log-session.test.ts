import { describe, expect, it } from 'vitest'
import {
  at,
  chaos,
  cluster,
  crash,
  defineNode,
  defineProgram,
  logSession,
  ms,
  parts,
  percent,
  scenario,
  seconds,
} from '../../../../src/engine.ts'
import { multiPaxos } from '../../../../src/protocols/paxos/multi/multi-paxos.ts'
import { raft } from '../../../../src/protocols/raft/raft.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'

const servers = ['n1', 'n2', 'n3']
const machine = {
  name: 'counter',
  initial: () => ({ count: 0 }),
  apply: (state, amount) => (state.count += amount),
  read: ({ count }) => count,
}
const groups = parts('group', raft, { initial: ['a', 'b'], options: () => ({ machine }) })
const host = defineNode('host', {
  initial: () => ({}),
  parts: [groups],
  on: { route: (state, { request }, ctx) => groups.pass(state, ctx, 'b', request) },
})

/** Runs a generator against three servers, and returns what it has pushed to `outputs`. */
function runClient(server, run, fields = {}, seed = 1) {
  const client = defineProgram('client', { client: true, initial: () => ({ outputs: [] }), run })
  const nodes = { ...cluster(3, server), client: client() }
  const simulation = new Simulation(
    scenario({ title: 'A counter', nodes, until: seconds(20), ...fields }),
    { seed },
  )
  const [violation] = simulation.run().violations
  if (violation) throw new Error(violation.message)
  return { outputs: simulation.states.client.outputs }
}

describe.each([
  ['Raft', raft({ machine }), {}],
  ['Multi-Paxos', multiPaxos({ machine }), {}],
  ['Raft in parts', host(), { wrap: (request) => ({ type: 'route', request }) }],
])('%s', (_name, server, options) => {
  it.each([1, 2, 3])('applies each command once, whatever is lost or repeated (%i)', (seed) => {
    const { outputs } = runClient(
      server,
      function* (state, ctx) {
        const counter = logSession(ctx, { servers, machine, ...options })
        for (const amount of [1, 10, 100]) state.outputs.push(yield* counter.command(amount))
        state.outputs.push(yield* counter.query(0))
      },
      {
        network: { loss: percent(15), duplication: percent(15) },
        faults: [chaos(), at(ms(5), crash('n1', { lasts: ms(900) }))],
        healAt: seconds(2),
        until: seconds(7),
      },
      seed,
    )
    expect(outputs).toEqual([1, 11, 111, 111])
  })
})

it('throws if its session has expired, and then opens another', () => {
  const forgetful = defineNode('forgetful', {
    initial: () => ({ sessions: 0 }),
    on: {
      register: (state, _message, ctx) =>
        ctx.reply({ type: 'registered', session: `s${++state.sessions}` }),
      command: (_state, { session, sequence }, ctx) =>
        ctx.reply(
          session === 's1'
            ? { type: 'sessionExpired' }
            : { type: 'result', output: [session, sequence] },
        ),
    },
  })
  const { outputs } = runClient(forgetful(), function* (state, ctx) {
    const counter = logSession(ctx, { servers, machine })
    try {
      yield* counter.command(1)
    } catch (error) {
      state.outputs.push(error.message)
    }
    state.outputs.push(yield* counter.command(1))
  })
  expect(outputs).toEqual([expect.stringContaining('may or may not have taken effect'), ['s2', 1]])
})

it.each(['command', 'query'])('refuses a %s without yield*', (method) => {
  const run = () =>
    runClient(raft({ machine }), function* (_state, ctx) {
      logSession(ctx, { servers, machine })[method](1)
      yield* ctx.sleep(ms(1))
    })
  expect(run).toThrow(`write yield* session.${method}(…)`)
})

it.each([
  [{ machine }, /servers/],
  [{ servers: [], machine }, /servers/],
  [{ servers }, /machine/],
  [{ servers, machine, route: () => null }, /route/],
])('refuses invalid options (%#)', (options, message) => {
  const run = () =>
    runClient(raft({ machine }), function* (_state, ctx) {
      yield* logSession(ctx, options).query(0)
    })
  expect(run).toThrow(message)
})

it("refuses a handler's context", () => {
  const eager = defineNode('eager', {
    initial: () => ({}),
    boot(_state, ctx) {
      logSession(ctx, { servers, machine }).command(1)
    },
  })
  const run = () => runClient(eager(), function* () {})
  expect(run).toThrow(/defineProgram/)
  expect(() => logSession({ servers, machine })).toThrow(/the ctx of a generator/)
})
