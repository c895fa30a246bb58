import {
  always,
  cluster,
  defineNode,
  defineProgram,
  ms,
  scenario,
  seconds,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { Shards, verifyWithShards } from '../shards/in-process.ts'

/** Two nodes join a registry in either order, and a generator then asks for the record of them. */
function createModel(fields) {
  const member = defineNode('member', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.send('registry', { type: 'join' }),
  })
  const registry = defineNode('registry', {
    initial: () => ({ members: {} }),
    on: {
      join: (state, _message, ctx) => {
        state.members[ctx.from] = 1
      },
      list: ({ members }, _message, ctx) => ctx.reply({ type: 'listed', members: { ...members } }),
    },
  })
  const { forbidden = 'nothing', ...routine } = fields
  const reader = defineProgram('reader', {
    initial: () => ({ kept: {}, first: '', rounds: 0 }),
    ...routine,
  })
  return scenario({
    title: 'A registry',
    nodes: { registry: registry(), ...cluster(2, member()), reader: reader() },
    until: seconds(1),
    holds: [always('allowed', reader, ([{ first }]) => first !== forbidden)],
    verify: {},
  })
}

function* list(ctx) {
  return (yield* ctx.call('registry', { type: 'list' })).members
}

const joinKeys = (record) => Object.keys(record).join()

describe('the order of keys in the inputs of a generator', { tags: 'slow' }, () => {
  it.each([
    ['ignores them', () => {}],
    [
      'keeps the last',
      (state, members) => {
        state.kept = members
      },
    ],
    [
      'sorts the last',
      (state, members, round) => {
        state.first = round < 7 ? '' : Object.keys(members).sort().join()
      },
    ],
  ])('needs no second search if it %s', (_name, use) => {
    let searches = 0
    const model = createModel({
      *run(state, ctx) {
        for (let round = 0; round < 8; round++) use(state, yield* list(ctx), round)
      },
    })
    const progress = ({ depth }) => {
      searches += Number(depth === 1)
    }
    expect(verify(model, { progress })).not.toHaveProperty('repeated')
    expect(searches).toBe(1)
  })

  const readers = {
    'reads it steps later': {
      *run(state, ctx) {
        const members = yield* list(ctx)
        yield* ctx.sleep(ms(1))
        state.first = joinKeys(members)
      },
    },
    'reads it at once, and shows that later': {
      *run(state, ctx) {
        const keys = joinKeys(yield* list(ctx))
        yield* ctx.sleep(ms(1))
        state.first = keys
      },
    },
    'reads it in a later round': {
      *loop(state, ctx) {
        const { kept } = state
        state.kept = {}
        yield* ctx.sleep(ms(1))
        if (state.rounds === 0) state.kept = yield* list(ctx)
        else state.first = joinKeys(kept)
        return ++state.rounds < 2
      },
    },
  }

  it.each(Object.keys(readers))('hides no violation if it %s', (name) => {
    for (const forbidden of ['n1,n2', 'n2,n1']) {
      const model = createModel({ ...readers[name], forbidden })
      expect(verify(model).verdict).toBe('violated')
      expect(verifyWithShards(2, model).verdict).toBe('violated')
      for (const depth of [3, 4, 5]) {
        const first = new Shards(1, model, { depth }, {}, [])
        first.run(first.levels.rounds())
        const parts = [structuredClone(first.run(first.levels.snapshot()))]
        const second = new Shards(1, model, {}, {}, parts, structuredClone(first.levels.save()))
        second.run(second.levels.rounds())
        expect(second.conclude().verdict).toBe('violated')
      }
    }
  })

  it.each(['n1,n2', 'n2,n1'])('finds %s among more orders than the audit combines', (forbidden) => {
    const model = createModel({
      forbidden,
      *run(state, ctx) {
        const records = []
        for (let round = 0; round < 8; round++) records.push(yield* list(ctx))
        state.first = records.map(joinKeys)[0]
      },
    })
    expect(verify(model).verdict).toBe('violated')
  })

  it('leaves a stopped search its counts', () => {
    let states = 0
    const result = verify(createModel(readers['reads it steps later']), {
      progress: (progress) => {
        states = Math.max(states, progress.states)
      },
      stop: () => (states > 25 ? 'time' : null),
    })
    expect(result).toMatchObject({ verdict: 'undecided', states })
  })
})
