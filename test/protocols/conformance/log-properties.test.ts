import { expect, it } from 'vitest'
import { defineNode, ms, planOf, simulate, withParameters } from '../../../src/engine.ts'
import { replicatedLogSuite } from '../../../src/entries/conformance.ts'
import { raft } from '../../../src/entries/raft.ts'
import { server } from '../../../templates/replicated-log.ts'
import { cases } from '../../cases.ts'
import { rewriteOutputs } from './outputs.ts'
import { findViolation } from './runs.ts'

const withoutFaults = { faults: 'none', servers: 3 }
const findWithOutputs = (options, rewrite) =>
  findViolation(
    replicatedLogSuite((given) => rewriteOutputs(server(given), rewrite), options),
    1,
    withoutFaults,
  )
const admin = ['transferLeadership', 'changeMembership'] as const
const snapshottingRaft = (options) =>
  raft({ ...options, snapshotThreshold: 8, outputsSnapshots: true })
const listUnexercised = (runs) =>
  runs[0].properties
    .map(({ name }) => name)
    .filter(
      (name) =>
        !runs.some((run) => run.properties.some((one) => one.name === name && one.exercised > 0)),
    )

it.each([false, true])(
  'Raft passes and exercises all options, with ordered: %s',
  { tags: 'slow' },
  (ordered) => {
    const swarm = { preVote: [true, false], membershipChange: ['joint', 'single-server'] }
    const suite = replicatedLogSuite(snapshottingRaft, {
      ordered,
      admin,
      catchUp: true,
      snapshots: true,
      indexGaps: true,
      swarm,
      endsEarly: true,
    })
    const runs = Array.from({ length: cases(200, 10) }, (_, seed) =>
      simulate(suite, { seed: seed + 1 }),
    )
    expect(
      runs.filter(({ verdict }) => verdict !== 'passed').map(({ violations }) => violations),
    ).toEqual([])
    expect(listUnexercised(runs)).toEqual([])
  },
)

it('ordered links neither reorder nor duplicate, under any fault', { tags: 'slow' }, () => {
  const counter = defineNode('counter', {
    initial: () => ({ sent: 0, received: {} }),
    persistent: ['sent'],
    boot: (_state, ctx) => ctx.after(ms(200), 'send'),
    timeout: {
      send(state, ctx) {
        for (const _ of [1, 2]) ctx.broadcast({ type: 'count', count: ++state.sent })
        ctx.after(ms(200), 'send')
      },
    },
    on: {
      count({ received }, { count }, { from }) {
        if (count <= received[from]) throw new Error('out of order')
        received[from] = count
      },
    },
  })
  const find = (ordered) =>
    findViolation({ ...replicatedLogSuite(counter, { ordered }), holds: [] }, 10)
  expect([find(false), find(true)]).toEqual(['no-crash', null])
  expect(() => replicatedLogSuite(raft, { ordered: true, tolerates: { delays: true } })).toThrow(
    /reorder/,
  )
})

it('a server that ignores the administrator reaches neither goal', () => {
  const run = simulate(withParameters(replicatedLogSuite(server, { admin }), withoutFaults), {
    seed: 1,
  })
  expect(listUnexercised([run])).toEqual([
    'a leadership transfer is accepted',
    'a membership change is accepted',
  ])
})

const noFaults = {
  loss: false,
  duplicates: false,
  delays: false,
  partitions: false,
  crashes: false,
  pauses: false,
  clockDrift: false,
}

it.each([
  ['a cluster of one server is listed first', { servers: [1, 3] }],
  ['the only fault is a minority that stays down', { tolerates: noFaults }],
])('a membership change is a goal if %s', (_, options) => {
  const suite = replicatedLogSuite(server, { admin, ...options })
  expect(suite.reaches.map(({ name }) => name)).toContain('a membership change is accepted')
  for (let seed = 1; seed <= 10; seed++) expect(() => planOf(suite, seed)).not.toThrow()
})

it('the administrator repeats requests, and sends none after the faults', () => {
  const suite = withParameters(replicatedLogSuite(server, { admin }), withoutFaults)
  const operations = planOf(suite, 1).operations.admin
  const requests = operations.map(({ request }) => JSON.stringify(request))
  const repeated = requests.filter((request, index) => request === requests[index - 1])
  expect(repeated.length).toBeGreaterThan(requests.length / 2)
  expect(new Set(requests).size).toBeGreaterThan(3)
  expect(operations.at(-1).at).toBeLessThan(suite.healAt)
})

it('a stuck follower fails with catchUp, also if runs end early', () => {
  const stall = (value, { self }) => (self === 'n3' && value.index > 5 ? [] : [value])
  expect(findWithOutputs({}, stall)).toBeNull()
  for (const endsEarly of [false, true])
    expect(findWithOutputs({ catchUp: true, endsEarly }, stall)).toBe('every server catches up')
})

it('a follower must apply a request after the faults, however far it came before', () => {
  const { healAt } = replicatedLogSuite(server)
  const stall = (value, { self, now }) => (self === 'n3' && now > healAt ? [] : [value])
  expect(findWithOutputs({ catchUp: true }, stall)).toBe('every server catches up')
})

it.each([{ '': [] }, { '': ['other'] }, ['c1.1'], undefined])(
  'the restored state %j fails',
  (state) => {
    const restore = (value) =>
      value.index === 20 ? [value, { type: 'restored', index: 20, state }] : [value]
    expect(findWithOutputs({}, restore)).toBeNull()
    expect(findWithOutputs({ snapshots: true }, restore)).toBe('snapshots match the applied log')
  },
)

it('indexes may have gaps, but no server may fill one', () => {
  const spread = (value) => [{ ...value, index: value.index * 2 ** 32 }]
  const disagree = (value, { self }) => [
    { ...value, index: 2 * value.index - Number(self === 'n2') },
  ]
  expect(findWithOutputs({}, spread)).toBe('state machine safety')
  expect(findWithOutputs({ indexGaps: true }, spread)).toBeNull()
  expect(findWithOutputs({ indexGaps: true }, disagree)).toBe('state machine safety')
})

it("seeds draw the server's own options", () => {
  const suite = replicatedLogSuite(raft, { swarm: { batch: [1, 2] } })
  const drawn = Array.from({ length: 10 }, (_, seed) => planOf(suite, seed).parameters.batch)
  expect(new Set(drawn)).toEqual(new Set([1, 2]))
  expect(withParameters(suite, { batch: 2 }).nodes.n1.options.batch).toBe(2)
  expect(() => replicatedLogSuite(raft, { swarm: { servers: [3] } })).toThrow(/'servers'/)
})

it('a run ends early with its final checks, whichever properties it has', () => {
  const suite = withParameters(replicatedLogSuite(server, { endsEarly: true }), withoutFaults)
  const { verdict, endedAt } = simulate(suite, { seed: 1 })
  expect([verdict, endedAt < suite.until]).toEqual(['passed', true])
  expect(simulate({ ...suite, holds: [] }, { seed: 1 }).endedAt).toBe(endedAt)
  expect(findWithOutputs({ endsEarly: true }, (value) => [{ ...value, entry: null }])).toBe(
    'responses match the applied log',
  )
})
