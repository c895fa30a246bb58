import { always, alwaysStep, defineNode, each, part, scenario, simulate, verify } from 'lightcone'
import { expect, it } from 'vitest'

const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  boot: (_, ctx) => ctx.after(1, 'tick'),
  timeout: {
    tick(state) {
      state.count++
    },
  },
})

const host = defineNode('host', {
  initial: () => ({}),
  parts: [part('inner', counter, { options: () => ({ limit: 0 }) })],
})

const isWithinLimit = ({ state, isThere, kind, options }) =>
  !isThere || kind !== 'counter' || !(state.count > options?.limit)

it.for([
  [
    'always',
    always(
      'p',
      counter,
      each((_, node) => isWithinLimit(node)),
    ),
  ],
  [
    'alwaysStep',
    alwaysStep(
      'p',
      counter,
      ({ count }) => count,
      (_, __, node) => isWithinLimit(node),
    ),
  ],
])('a predicate sees the same node in a run and in a search: %s', ([, property]) => {
  for (const a of [counter({ limit: 0 }), host()]) {
    const holds = [property]
    const subject = scenario({ title: 'Limit', nodes: { a }, until: 10, holds, verify: {} })
    expect(simulate(subject, { seed: 1 }).violations).toHaveLength(1)
    expect(verify(subject).verdict).toBe('violated')
  }
})

const readsFromNode = always('p', counter, (_, nodes) => !nodes.some((node) => node.count > 0))
const stepReadsFromNode = alwaysStep(
  'p',
  counter,
  ({ count }) => count,
  (_, __, node) => !(node.count > 0),
)

it.for([
  ['always', counter, readsFromNode],
  ['alwaysStep', counter, stepReadsFromNode],
  ['always on a part', host, readsFromNode],
  ['alwaysStep on a part', host, stepReadsFromNode],
])('a field of the state that is read from the node is refused: %s', ([, node, property]) => {
  const subject = scenario({
    title: 'Limit',
    nodes: { a: node() },
    until: 10,
    holds: [property],
    verify: {},
  })
  expect(() => simulate(subject, { seed: 1 })).toThrow('node.state.count')
  expect(() => verify(subject)).toThrow('node.state.count')
})
