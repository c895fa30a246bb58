import {
  always,
  at,
  chaos,
  crash,
  defineNode,
  each,
  heal,
  part,
  planOf,
  scriptedScenario,
  sometimes,
  UsageError,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { emptyBatch } from '../../../src/search/campaign/batch.ts'
import { evaluateBatch } from '../../../src/search/campaign/batch-verdict.ts'
import { runCampaign } from '../../../src/search/campaign/campaign.ts'
import {
  checkScenarioCopy,
  listCopyWarnings,
} from '../../../src/simulator/simulation/scenario/validate-scenario.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'
import {
  create,
  failing,
  holds,
  kind,
  options,
  parts,
  run,
  yes,
} from '../../simulator/simulation/ticking-scenario.ts'

import 'lightcone/vitest'

describe('an unknown key in a copy of a scenario', () => {
  it.for([
    ['hold with a list', { hold: [failing] }],
    ['hold with a property', { hold: failing }],
    ['fault', { fault: [at(1, crash('n1'))] }],
    ['Faults', { Faults: [chaos()] }],
  ])('is refused if it misspells a list of properties or faults: %s', ([, keys]) => {
    const copy = { ...create(), ...keys }
    expect(() => run(copy)).toThrow('Did you mean')
    expect(() => verify(copy)).toThrow('Did you mean')
  })

  it.for([
    ['untill', { untill: 5 }],
    ['seed', { seed: 1 }],
    ['fault', { fault: crash('n1') }],
    ['invariants', { invariants: [failing] }],
  ])('is reported if it may be data of the test: %s', ([, keys]) => {
    const copy = { ...create(), ...keys }
    expect(run(copy).verdict).toBe('passed')
    expect(listKeys(checkScenarioCopy(copy))).toEqual([`ignored-input:${Object.keys(keys)}`])
  })

  it('is not refused if it resembles no list, or repeats one', () => {
    const faults = [at(1, crash('n1'))]
    expect(run({ ...create(), checks: [failing], faults, fault: faults }).verdict).toBe('passed')
  })

  it('is refused like a fault without a time', () => {
    expect(() => run({ ...create(), faults: [crash('n1')] })).toThrow('at(time, fault)')
  })

  it('is otherwise accepted', () => {
    const copy = { ...create(), name: 'a', expected: [1], setUp: yes, owner: null, seeds: 2 }
    expect(checkScenarioCopy(copy)).toEqual([])
  })
})

describe('a copy of a scenario', () => {
  const inner = defineNode('inner', {
    initial: () => ({ count: 0 }),
    boot: (_state, ctx) => ctx.after(5, 'tick'),
    on: {},
    timeout: { tick: (state) => state.count++ },
  })
  const host = defineNode('host', { initial: () => ({}), parts: [part('inner', inner)], on: {} })
  const base = create({ nodes: { a: host(), b: kind() } })
  const below = (limit) =>
    always(
      'below',
      inner,
      each(({ count }) => count < limit),
    )

  it.for([
    [1, 'violated', 'violated'],
    [2, 'passed', 'verified'],
  ])('checks an added property on parts (limit %i)', ([limit, sampled, verified]) => {
    const copy = { ...base, nodes: { a: host() }, holds: [below(limit)] }
    expect(run(copy).verdict).toBe(sampled)
    expect(verify(copy).verdict).toBe(verified)
    expect(run(Object.freeze(copy)).verdict).toBe(sampled)
  })

  it.for([
    [1, 'violated', 'violated'],
    [2, 'passed', 'verified'],
  ])(
    'checks its properties on the parts of other nodes (limit %i)',
    ([limit, sampled, verified]) => {
      const other = defineNode('other', { initial: () => ({}), parts: [part('p', inner)], on: {} })
      const original = create({ nodes: { a: host() }, holds: [below(limit)] })
      for (const nodes of [{ a: other() }, { b: host(), c: host() }]) {
        expect(run({ ...original, nodes }).verdict).toBe(sampled)
        expect(verify({ ...original, nodes }).verdict).toBe(verified)
      }
    },
  )

  it.for([
    ['nested faults', { faults: [[at(1, heal())]] }],
    ['false', { faults: [false] }],
    ['nested properties', { holds: [holds] }],
    ['null', { reaches: [null] }],
    ['no list', { reaches: undefined }],
  ])('is refused for an item that is no fault or property: %s', ([, keys]) => {
    for (const use of [run, verify, emptyBatch])
      expect(() => use({ ...create(), ...keys })).toThrow(/^Expected .*a scenario's/)
    const plan = () => planOf({ ...create(), ...keys }, 1)
    if (keys.faults) expect(plan).toThrow("a scenario's faults")
    else expect(plan()).toEqual(planOf(create(), 1))
  })

  it('checks on parts a property that was pushed to the list', () => {
    const model = create({ nodes: { a: host() }, holds: [below(2)] })
    model.holds.push({ ...below(1), name: 'pushed' })
    expect(run(model).violations).toMatchObject([{ property: 'pushed' }])
  })

  it.for([
    [0, 'violated'],
    [1, 'passed'],
  ])('shows its properties the options of its own parts (limit %i)', ([limit, verdict]) => {
    const parts = [part('inner', inner, { options: (given) => given })]
    const limited = defineNode('limited', { initial: () => ({}), parts, on: {} })
    const fits = always('fits', inner, ([{ count }], [{ options }]) => count <= options.limit)
    const original = create({ nodes: { a: limited({ limit: 1 - limit }) }, holds: [fits] })
    expect(run({ ...original, nodes: { a: limited({ limit }) } }).verdict).toBe(verdict)
  })

  it('checks the argument of toUphold on parts', () => expect(base).toUphold(below(2), options))

  it('checks an added goal on parts', () => {
    const copy = { ...base, reaches: [sometimes('ticks', inner, ([{ count }]) => count > 0)] }
    const { batch } = runCampaign(copy, { seeds: [1], firstGuidedRun: null })
    expect(evaluateBatch(copy, batch).notReached).toEqual([])
  })

  it.for([
    ['a goal under holds', { holds: [sometimes('p')] }, 'under reaches'],
    ['a missing kind', { holds: [below(1)] }, "nodes of the kind 'inner'"],
    ['an unknown network option', { network: { dropRate: 5 } }, 'dropRate'],
  ])('gets a warning for what scenario() refuses: %s', ([, keys, text]) => {
    expect(listCopyWarnings({ ...create(), ...keys })).toEqual([
      { code: 'ignored-input', subject: 'scenario', message: expect.stringContaining(text) },
    ])
  })

  it('gets no warning if it is valid', () => {
    expect(listCopyWarnings({ ...base, until: 5, holds: [below(1)], name: 'row' })).toEqual([])
  })
})

it('a property under holds fails, although a copy keeps it under violates', () => {
  const copy = { ...create({ holds: [], violates: [failing] }), holds: [failing] }
  expect(run(copy)).not.toUphold()
  expect(() => expect(copy).toUphold({ seeds: 1 })).toThrow('listed under violates too')
})

it('a record that is not wrapped in scenario() is refused', () => {
  expect(() => checkScenarioCopy(parts)).toThrow(UsageError)
})

it("a copy that drops a script's verdict gets a warning", () => {
  const scripted = scriptedScenario({
    title: 'Script',
    node: kind(),
    peers: ['n2'],
    *script(ctx) {
      yield* ctx.sleep(5)
    },
  })
  expect(listKeys(listCopyWarnings({ ...scripted, holds }))).toEqual(['ignored-input:script'])
  expect(listCopyWarnings({ ...scripted, holds }, true)).toEqual([])
  expect(listCopyWarnings({ ...scripted, holds: [...scripted.holds, ...holds] })).toEqual([])
})
