import { cluster, defineNode, defineVariant, ms, part, scenario } from 'lightcone'
import { afterAll, expect, it } from 'vitest'
import userRaft from '../../../../bench/peers/lightcone/user-raft.mjs'
import raftSwarm from '../../../../scenarios/raft/swarm-test.ts'
import { listSeeds, runCampaign } from '../../../../src/search/campaign/campaign.ts'
import { SharingError } from '../../../../src/simulator/simulation/isolation/object-contents.ts'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { listKeys } from '../../kernel/emitted-diagnostics.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

/** The fields of a node. n1 sends its data to n2, and calls `change` in one run of twenty. */
function createFields(create, change, pack = (data) => data) {
  return {
    initial: () => ({ data: create() }),
    boot(state, ctx) {
      if (ctx.self !== 'n1') return
      ctx.send('n2', { type: 'sync', data: pack(state.data) })
      if (ctx.random.chance(1, 20)) ctx.after(50_000, 'late')
    },
    on: {
      sync(state, { data }) {
        state.data = data
      },
    },
    timeout: {
      late(state) {
        change(state.data)
      },
    },
  }
}

const replicate = (kind) => scenario({ title: 'Sync', nodes: cluster(2, kind()), until: ms(100) })
const createReplica = (...args) => defineNode('replica', createFields(...args))

function runSeeds(subject, policy = {}) {
  const { batch } = runCampaign(subject, {
    seeds: listSeeds(1, 60),
    firstGuidedRun: null,
    ...policy,
  })
  return listKeys(batch.diagnostics)
}

it.for([
  ['an array', () => [], (log) => log.push(1)],
  ['a record', () => ({ version: 1 }), (config) => config.version++],
  ['a renamed field', () => ({ a: 1 }), (data) => delete Object.assign(data, { b: 1 }).a],
  ['a shortened array', () => [undefined], (log) => log.pop()],
  [
    'a value in a map',
    () => new Map([[1, []]]),
    (map) => map.get(1).push(1),
    (map) => new Map(map),
  ],
  ['a typed array', () => new Uint8Array(2), (bytes) => bytes[1]++],
  ['a map', () => new Map(), (map) => map.set(1, 1)],
  ['an entry of a copied array', () => [{ n: 1 }], ([entry]) => entry.n++, (log) => [...log]],
  ['a field of a frozen record', () => Object.freeze({ log: [] }), ({ log }) => log.push(1)],
])('a rare mutation of %s that two nodes hold is refused', ([, ...args]) => {
  const subject = replicate(createReplica(...args))
  expect(runSeeds(subject, { checksOnlySample: true })).toEqual([])
  expect(() => runSeeds(subject)).toThrow(SharingError)
})

it('an object that parts share is found too', () => {
  const parts = [
    part(
      'replica',
      createReplica(
        () => [],
        (log) => log.push(1),
      ),
    ),
  ]
  const host = defineNode('host', { initial: () => ({}), parts })
  expect(() => runSeeds(replicate(host))).toThrow(SharingError)
})

const sharing = createReplica(
  () => [],
  () => {},
)

it('a rare mutation that is undone later in a short run is refused', () => {
  const undoing = defineVariant(sharing, {
    timeout: {
      late({ data }, ctx) {
        if (data.pop()) return
        data.push(1)
        ctx.after(ms(1), 'late')
      },
    },
  })
  expect(() => runSeeds(replicate(undoing))).toThrow(SharingError)
})

it('a rare mutation of a message in flight is refused if nodes share an object', () => {
  const mutating = defineVariant(sharing, {
    timeout: {
      late(_state, ctx) {
        const message = { type: 'sync', data: 1 }
        ctx.send('n2', message)
        message.data++
      },
    },
  })
  expect(() => runSeeds(replicate(mutating))).toThrow(SharingError)
})

it('a shared object that never changes causes no warning, and only the first run is repeated', () => {
  let boots = 0
  const counting = defineVariant(sharing, {
    boot(_state, _ctx, next) {
      boots++
      next()
    },
  })
  expect(runSeeds(replicate(counting))).toEqual([])
  expect(boots).toBe(2 * (60 + 2))
})

const unsent = []

it.for([
  [
    'no message carried the shared object',
    (state) => {
      state.data = unsent
    },
  ],
  [
    'a node also mutates a message that it alone holds',
    (state, message) => {
      state.data = message.data
      message.isSeen = true
    },
  ],
])('a warning says that all runs are checked if %s', ([, sync]) => {
  const variant = defineVariant(sharing, {
    boot(state, _ctx, next) {
      next()
      sync(state, { data: state.data })
    },
    on: { sync },
  })
  expect(runSeeds(replicate(variant))).toEqual(['shared-object:replica'])
})

it("a user's Raft whose followers push the entries that they receive gets no warning", {
  tags: 'slow',
}, () => {
  expect(runSeeds(userRaft, { seeds: [1, 2] })).toEqual([])
})

const constant = { mode: 'idle' }

it.for([
  ['a copy', () => [], structuredClone],
  ['a frozen object', () => Object.freeze([1])],
  ['a constant of the initial state', () => constant],
])('%s causes no further checks', ([, create, pack]) => {
  expect(runSeeds(replicate(createReplica(create, () => {}, pack)))).toEqual([])
})

it("the entries that lightcone's Raft shares cause no further checks", () => {
  expect(runSeeds(raftSwarm, { seeds: [1] })).toEqual([])
})

it('run refuses the same seed with any number of threads', { tags: 'slow' }, async () => {
  command.write(
    'sync.js',
    `import { cluster, defineNode, scenario } from 'lightcone'
${createFields}
const replica = defineNode('replica', createFields(() => [], (log) => log.push(1)))
export default scenario({ title: 'Sync', nodes: cluster(2, replica()), until: 100_000 })`,
  )
  const run = (jobs) => command.run(['run', 'sync.js', '--seeds', '60', '--json', '--jobs', jobs])
  const { code, out } = await run('1')
  expect([code, JSON.parse(out).error.message]).toEqual([
    1,
    expect.stringContaining('share no memory'),
  ])
  expect((await run('2')).out).toBe(out)
})
