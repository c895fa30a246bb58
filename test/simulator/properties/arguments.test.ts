import { describe, expect, it } from 'vitest'
import {
  always,
  alwaysStep,
  alwaysWithMemory,
  cluster,
  defineNode,
  each,
  eventually,
  ms,
  scenario,
  simulate,
  sometimes,
  verify,
} from '../../../src/engine.ts'

const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(ms(1), 'tick'),
  timeout: {
    tick: (state) => {
      state.count++
    },
  },
})

const createScenario = (...holds) =>
  scenario({ title: 'Counters', nodes: cluster(2, counter()), until: ms(10), holds, verify: {} })

describe.each([
  ['nothing', () => {}],
  ['a number', () => 1],
  ['a promise', async () => false],
])('a predicate that returns %s', (_what, predicate) => {
  it.each([
    ['always', always('safe', counter, predicate)],
    ['each', always('safe', counter, each(predicate))],
    ['alwaysStep', alwaysStep('safe', counter, ({ count }) => count, predicate)],
    ['alwaysWithMemory', alwaysWithMemory('safe', counter, () => ({}), predicate)],
  ])('is refused in %s, by a run and by verify', (_name, property) => {
    const refusal = expect.objectContaining({
      code: 'invalid-value',
      message: expect.stringContaining("'safe'"),
    })
    expect(() => simulate(createScenario(property), { seed: 1 })).toThrow(refusal)
    expect(() => verify(createScenario(property))).toThrow(refusal)
  })
})

it.each([undefined, null])(
  'a goal that returns %s is not met, and the violation says so',
  (result) => {
    const model = createScenario(eventually('done', counter, () => result))
    expect(simulate(model, { seed: 1 }).violations[0].message).toContain('the predicate returned')
    expect(verify(model).verdict).toBe('violated')
  },
)

it.each([
  ['a kind', () => always('safe', () => true)],
  ['a predicate', () => eventually('done', counter)],
  ['a name', () => always(counter, () => true)],
  ['the kind of its predicate', () => sometimes('seen', () => true)],
  ['a view', () => alwaysStep('safe', counter, () => true)],
])('a property without %s is refused', (_what, create) => {
  expect(create).toThrow(
    expect.objectContaining({ code: expect.stringMatching(/invalid-value|missing-option/) }),
  )
})

it('verify lists the properties that it checked, even if there are none', () => {
  expect(verify(createScenario())).toMatchObject({ verdict: 'verified', properties: [] })
  expect(verify(createScenario(always('safe', counter, () => true))).properties).toEqual(['safe'])
})

it('a view that is an iterator, or prints a record without its fields, is refused', () => {
  const store = defineNode('store', { initial: () => ({ entries: new Map([['x', 1]]) }) })
  const run = (view) =>
    simulate(
      scenario({
        title: 'keys',
        nodes: { n1: store() },
        until: 1000,
        holds: [alwaysStep('keys stay', store, view, () => true)],
      }),
      { seed: 1 },
    )
  expect(() => run(({ entries }) => entries.keys())).toThrow('got an iterator')
  expect(() => run((state) => [state].join())).toThrow('tell records apart')
  expect(run(({ entries }) => entries).verdict).toBe('passed')
})
