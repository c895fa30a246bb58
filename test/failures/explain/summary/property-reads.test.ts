import {
  always,
  alwaysWithMemory,
  cluster,
  defineNode,
  explain,
  ms,
  planOf,
  scenario,
} from 'lightcone'
import { expect, it } from 'vitest'

/** Each node takes its value in turn. */
function describeReads(values: unknown[], createProperty): string {
  const replica = defineNode('replica', {
    initial: () => ({ data: null }),
    boot: (_state, ctx) => ctx.after(ms(1), 'load'),
    timeout: {
      load(state, ctx) {
        state.data = structuredClone(values[Number(ctx.self[1]) - 1])
      },
    },
  })
  const world = scenario({
    title: 'Replicas',
    nodes: cluster(values.length, replica()),
    until: ms(5),
    holds: [createProperty(replica)],
  })
  return explain(world, planOf(world, 1), 'agree').overview.ending[0]
}

const serialize = (data) => JSON.stringify(Symbol.iterator in data ? [...data] : data)
const agree = (replica) =>
  always(
    'agree',
    replica,
    ([a, b]) => !a.data || !b.data || serialize(a.data) === serialize(b.data),
  )
const numbers = Array.from({ length: 300 }, (_, index) => index)
const toPairs = (list) => list.map((value, index) => [`k${index}`, value])

it.each([
  ['a list', (list) => list, 'data[250]'],
  ['a log', (list) => list.map((term) => ({ term })), 'data[250].term'],
  ['a record', (list) => Object.fromEntries(toPairs(list)), 'data.k250'],
  ['a map', (list) => new Map(toPairs(list)), 'data.k250'],
])('the entry that differs is named in %s', { tags: 'slow' }, (_, create, path) => {
  const [first, second] = describeReads([numbers, numbers.with(250, -1)].map(create), agree).split(
    '; n2',
  )
  expect(first).toContain(`${path}: 250`)
  expect(second).toContain(`${path}: -1`)
})

it('an item that one set lacks is named', () => {
  const sets = [numbers, numbers.toSpliced(40, 1)].map((list) => new Set(list))
  expect(describeReads(sets, agree)).toMatch(/n1 \{data.40: true.*n2 \{data.40: undefined/)
})

it('a cycle is followed once, and what lies behind it is not reported as missing', () => {
  const cyclic = new Map<string, unknown>([['count', 1]])
  cyclic.set('owner', cyclic)
  const acyclic = new Map([...cyclic, ['owner', new Map([['count', 2]])]])
  const text = describeReads([cyclic, acyclic], (replica) =>
    always('agree', replica, ([a, b]) => !a.data || !b.data),
  )
  expect(text).not.toContain('data.owner.')
})

it('a difference that the predicate did not read is not named', () => {
  const logs = [numbers, numbers.with(9, -1)].map((list, by) => list.map((term) => ({ by, term })))
  const text = describeReads(logs, (replica) =>
    always(
      'agree',
      replica,
      ([a, b]) => !b.data || a.data.every(({ term }, index) => term === b.data[index].term),
    ),
  )
  expect(text).toContain('data[9].term: -1')
  expect(text).not.toContain('by')
})

it('the entry of a memory that a node contradicts is named', () => {
  const text = describeReads([7, 7], (replica) =>
    alwaysWithMemory(
      'agree',
      replica,
      () => ({ owners: { 1: 'n9' } }),
      ({ owners }, { data }, { id }) => {
        if (data !== null) owners[data] ??= id
        return data === null || owners[data] === id
      },
    ),
  )
  expect(text).toBe('The property read n2 {data: 7}; its memory {owners.7: "n1"}.')
})
