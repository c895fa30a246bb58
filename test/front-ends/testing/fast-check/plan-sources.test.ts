import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { crashes, ms, scenario, withParameters } from '../../../../src/engine.ts'
import { check, plans } from '../../../../src/front-ends/testing/fast-check.ts'
import { readCorpus } from '../../../../src/platform/corpus/corpus.ts'
import deposits from '../../../failures/shrink/retried-deposits.ts'
import { replaySaved } from '../../../platform/corpus/replay-one.ts'
import { createCorpus } from '../temporary-corpus.ts'

const operations = { client: fc.array(fc.integer({ min: 1, max: 1e6 })) }
const saving = { seed: 1, save: true, file: 'deposits' }
const sizes = fc.integer({ min: 2, max: 5 })
const sized = (constraints?) =>
  sizes.chain((size) => plans(withParameters(deposits, { size }), constraints))

/** Calls of `check` are numbered within a run of their file, and a saved plan names that number. */
function startNextRunOfFile(): void {
  const { current } = Reflect.get(globalThis, '__vitest_worker__')
  const { file } = current
  current.file = Object.create(file)
  onTestFinished(() => {
    current.file = file
  })
}

it('generated values shrink together with the faults', { tags: 'slow' }, () => {
  const { corpus, readPlans } = createCorpus()
  const plan = plans(deposits, { operations })
  expect(() => check(deposits, { ...saving, corpus, plan })).toThrow('Keep:   commit')
  expect(readPlans()).toMatchObject([{ operations: { client: [100] }, network: { pins: [{}] } }])
})

it.each([
  ['a property', undefined],
  ['an assert function', ({ plan }) => plan.operations.client.every((it) => it < 100)],
])(
  'the saved failure of %s says if its operations are no longer generated',
  { tags: 'slow' },
  (_, assert) => {
    const { corpus } = createCorpus()
    const run = (client) => () =>
      check(deposits, {
        ...saving,
        corpus,
        assert,
        plan: plans(deposits, { operations: { client } }),
      })
    expect(run(operations.client)).toThrow('Keep:   commit')
    expect(run(operations.client)).toThrow(/still fails\. Add /)
    startNextRunOfFile()
    expect(run(fc.array(fc.nat(99)))).toThrow(/client no longer generates .* delete \S+json/)
  },
)

describe('generated sizes', () => {
  const largest = withParameters(deposits, { size: 5 })

  it('vary', () => {
    const seen = new Set()
    const assert = ({ states }) => seen.add(Object.keys(states).length - 1).size > 0
    check(largest, { seed: 1, runs: 30, plan: sized(), assert })
    expect(seen).toEqual(new Set([2, 3, 4, 5]))
  })

  it('are saved with a failure, and replayed', { tags: 'slow' }, () => {
    const { corpus, readPlans } = createCorpus()
    const run = () => check(largest, { ...saving, corpus, plan: sized({ operations }) })
    expect(run).toThrow('Keep:   commit')
    expect(readPlans()).toMatchObject([
      { parameters: { size: 2 }, omittedNodes: ['n2'], operations: { client: [100] } },
    ])
    expect(run).toThrow('The saved failure')
  })

  it('shrink to the smallest that is generated and fails', { tags: 'slow' }, () => {
    const plan = fc
      .integer({ min: 1, max: 6 })
      .chain((half) => plans(withParameters(deposits, { size: 2 * half + 1 })))
    const assert = (run) => run.plan.parameters.size < 4 || Number(run.plan.seed) % 7 !== 3
    expect(() => check(deposits, { seed: 1, plan, assert, corpus: false })).toThrow('size=5')
  })

  it('are refused if they are no parameter', () => {
    const create = (size) =>
      scenario({ title: 'Sized', nodes: withParameters(deposits, { size }).nodes, until: 1 })
    const plan = sizes.chain((size) => plans(create(size)))
    expect(() => check(create(5), { seed: 1, plan })).toThrow('Make the size a parameter')
  })
})

it('the failure of an assert function is saved, and only a test decides it', {
  tags: 'slow',
}, () => {
  const { corpus } = createCorpus()
  const unchecked = { ...deposits, holds: [] }
  const options = { ...saving, corpus, assert: ({ states }) => states.n1.excess === 0 }
  expect(() => check(unchecked, { ...options, plan: plans(unchecked, { operations }) })).toThrow(
    'Keep:   commit',
  )
  startNextRunOfFile()
  expect(() => check(unchecked, options)).toThrow('The saved failure')
  check(unchecked, { ...options, runs: 1, assert: () => true })
  expect(readCorpus(corpus).saved.map((saved) => replaySaved(unchecked, saved))).toMatchObject([
    { needsTest: true },
  ])
})

describe('guided runs', () => {
  const crashing = {
    ...deposits,
    faults: [crashes({ every: ms(200), downFor: [ms(1), ms(5)], atMost: 1 })],
    diagnostics: { 'not-checked:guided-search': 'error' },
  }
  const options = { seed: 1, runs: 10, corpus: false }

  it("follow the plans, with operations from the plans' arbitraries", { tags: 'slow' }, () => {
    let count = 0
    // Only the lists after those of the plans can fail.
    const client = fc.constant(null).map(() => Array(20).fill(++count > 15 ? 500 : 1))
    const plan = plans(crashing, { operations: { client } })
    expect(() => check(crashing, { ...options, runs: 14, plan, full: true })).toThrow(
      'All 14 plans pass, but',
    )
  })

  it.each([
    ['own faults', { plan: plans(crashing, { faults: fc.constant([]) }) }],
    ['a filter', { plan: plans(crashing).filter(() => true) }],
    ['plans of another scenario', { plan: plans(deposits) }],
    ['an assert function', { assert: () => true }],
  ])('are reported as left out with %s', (_, constraint) => {
    expect(() => check(crashing, { ...options, ...constraint })).toThrow('runs were left out')
  })
})

describe('long runs', () => {
  const subject = { ...deposits, faults: [], diagnostics: { 'not-checked:guided-search': 'error' } }
  const generated = plans(subject, { operations: { client: fc.constant([1]) } })
  const options = { seed: 1, runs: 4, corpus: false }

  it.each([
    ['a filter', generated.filter(() => true)],
    ['a chain', fc.constant(1).chain(() => generated)],
  ])('are reported as left out behind %s', (_, plan) => {
    expect(() => check(subject, { ...options, plan })).toThrow('the long runs were left out')
  })

  it('are not missed without generated operations', () => {
    expect(() =>
      check(subject, { ...options, plan: plans(subject).filter(() => true) }),
    ).not.toThrow()
  })
})
