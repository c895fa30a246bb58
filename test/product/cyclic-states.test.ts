import { always, defineNode, explain, ms, planOf, scenario } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { describeStateChanges, detailedStyle } from '../../src/simulator/trace/state-changes.ts'

const createNodes = (length: number) => Array.from({ length }, () => ({ count: 0 }))

/** Each has a field `count`, which a cycle leads back to. */
const graphs = {
  'a record that refers to itself'() {
    const [core] = createNodes(1)
    return Object.assign(core, { owner: core })
  },
  'an instance that refers to itself': () =>
    new (class {
      count = 0
      owner = this
    })(),
  'fields named like nested protocols'() {
    const [core] = createNodes(1)
    return Object.assign(core, { parts: { a: { b: { state: core } } } })
  },
  'a tree with references to parents'() {
    const [core] = createNodes(1)
    return Object.assign(core, { children: [{ parent: core }, { parent: core }] })
  },
  'a doubly linked ring'() {
    const ring = createNodes(40)
    for (const [index, node] of ring.entries())
      Object.assign(node, { next: ring[(index + 1) % ring.length], previous: ring.at(index - 1) })
    return ring[0]
  },
}

function explainCounter(initial, getCore) {
  const counter = defineNode('counter', {
    initial,
    boot: (_state, ctx) => ctx.after(ms(1), 'add'),
    timeout: {
      add(state) {
        getCore(state).count++
      },
    },
  })
  const holds = [always('zero', counter, ([state]) => getCore(state).count === 0)]
  const counting = scenario({ title: 'A counter', nodes: { n1: counter() }, until: ms(5), holds })
  return explain(counting, planOf(counting, 1), 'zero').overview
}

describe.each(Object.entries(graphs))('a report on %s', (_, create) => {
  it.each([
    ['the state', create, (state) => state, 'count'],
    ['a field of the state', () => ({ core: create() }), ({ core }) => core, 'core.count'],
  ])('prints the change of %s once', (_, initial, getCore, path) => {
    const { steps } = explainCounter(initial, getCore)
    expect(steps.at(-1).clauses.slice(1)).toEqual([`${path}: 0 → 1`])
  })
})

it('a change at the far side of a ring is still printed', () => {
  const [before, after] = [0, 1].map(graphs['a doubly linked ring'])
  let far = after
  for (let distance = 0; distance < 20; distance++) far = far.next
  far.count++
  expect(describeStateChanges(before, after, detailedStyle)).not.toEqual([])
})

it.each([
  ['a list', (items) => items],
  ['a set', (items) => new Set(items)],
])('the items of %s do not change with the owner that they refer to', (_, collect) => {
  const createOwner = (count, ids) => {
    const owner = { count }
    return Object.assign(owner, { items: collect(ids.map((id) => ({ id, owner }))) })
  }
  const describeChange = (ids) => describeStateChanges(createOwner(0, [1]), createOwner(1, ids))
  expect(describeChange([1])).toEqual(['count: 0 → 1'])
  expect(describeChange([1, 2])).toEqual(['count: 0 → 1', expect.stringMatching(/^items \+ .*2/)])
})
