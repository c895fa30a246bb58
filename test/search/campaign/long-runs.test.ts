import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { replay } from '../../../src/failures/replay/replay.ts'
import { type CheckOptions, check, plans } from '../../../src/front-ends/testing/fast-check.ts'
import {
  always,
  defineNode,
  eventually,
  eventuallyAlways,
  type Property,
  part,
  type Scenario,
  scenario,
  seconds,
  simulate,
} from '../../../src/lightcone.ts'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { createCorpus } from '../../front-ends/testing/temporary-corpus.ts'
import { messageOf } from '../../front-ends/testing/vitest/message-of.ts'

/** With this seed, fast-check's own plans stay within the capacity. */
const options = { seed: 1, runs: 2, budget: 1, corpus: false } as const
const lists = fc.array(fc.constant('put'), { size: 'medium' })
const capacity = 20
/** Later than `until`, so that a shorter list is only late. */
const hangsAt = 2 * capacity
const until = seconds(capacity + 1)

/** Takes a second for each operation. */
const worker = defineNode('worker', {
  initial: () => ({ count: 0, isDone: false }),
  operations: () => [],
  boot: (_state, ctx) => ctx.after(seconds(1), 'work'),
  timeout: {
    work(state, ctx) {
      state.isDone = state.count === ctx.operations.length
      if (state.isDone || (ctx.options.hangs && state.count === hangsAt)) return
      state.count++
      ctx.after(seconds(1), 'work')
    },
  },
})

const ticker = defineNode('ticker', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(seconds(0.1), 'tick'),
  timeout: { tick: (_state, ctx) => ctx.after(seconds(0.1), 'tick') },
})

const isDone = ([state]) => state.isDone
const fits = always('fits', worker, ([state]) => state.count <= capacity)

function create(holds: Property, parts: Partial<Scenario> = {}): Scenario {
  const nodes = { worker: worker({ hangs: false }) }
  return scenario({ title: 'A worker', nodes, until, holds: [holds], ...parts })
}

function checkLists(checked: Scenario, more: CheckOptions = {}): void {
  check(checked, { ...options, plan: plans(checked, { operations: { worker: lists } }), ...more })
}

describe('the long runs of check', () => {
  test('find an overflow that its plans miss', { tags: 'slow' }, () => {
    expect(messageOf(() => checkLists(create(fits)))).toMatch(
      /^✗ fits is violated.*Found by a search of long workloads/s,
    )
  })

  test('take the generated operations in a scenario with varied parameters', {
    tags: 'slow',
  }, () => {
    const varied = scenario({ size: 1 }, () => ({
      title: 'A worker',
      nodes: { worker: worker({ hangs: false }) },
      until,
      holds: [fits],
      swarm: { size: [1, 2] },
    }))
    const seldomTooLong = fc.array(fc.constant('put'), { maxLength: capacity + 2, size: 'max' })
    const plan = plans(varied, { operations: { worker: seldomTooLong } })
    expect(messageOf(() => check(varied, { ...options, plan }))).toContain(
      'a search of long workloads',
    )
  })

  test('are left out with a warning beside an assert function', () => {
    const strict = create(fits, { diagnostics: 'error' })
    expect(() => checkLists(strict, { assert: () => true })).toThrow(
      /the long runs were left out.*\[not-checked:guided-search]/s,
    )
  })
})

describe.each([
  ['eventually', eventually('done', worker, isDone)],
  ['eventuallyAlways', eventuallyAlways('done', worker, isDone)],
  ['eventually with a deadline', eventually('done', worker, isDone, { within: until })],
  ['eventuallyAlways with a deadline', eventuallyAlways('done', worker, isDone, { within: until })],
])('under %s, a long run of check', (_, goal) => {
  const others = { 'a silent system': {}, 'a busy system': { ticker: ticker() } }

  test.each(Object.entries(others))('that needs more time in %s is only counted', (_, more) => {
    const nodes = { worker: worker({ hangs: false }), ...more }
    checkLists(create(goal, { nodes, diagnostics: 'error' }))
    expect(() =>
      checkLists(create(goal, { nodes, diagnostics: { 'not-explored': 'error' } })),
    ).toThrow('[not-explored:long-runs]')
  })

  test.each(Object.entries(others))('that hangs in %s fails', { tags: 'slow' }, (_, more) => {
    const nodes = { worker: worker({ hangs: true }), ...more }
    expect(messageOf(() => checkLists(create(goal, { nodes })))).toContain(
      'a search of long workloads',
    )
  })

  test('that hangs shrinks to the hang, and passes once it is fixed', { tags: 'slow' }, () => {
    const { corpus } = createCorpus()
    const saving = { corpus, save: true, file: 'worker', budget: seconds(60) }
    const [hanging, fixed] = [true, false].map((hangs) =>
      create(goal, { nodes: { worker: worker({ hangs }) } }),
    )
    expect(messageOf(() => checkLists(hanging, saving))).toContain('fails then too')
    const [{ failure }] = readCorpus(corpus).saved
    expect(failure.plan.operations.worker).toHaveLength(hangsAt + 1)
    expect(messageOf(() => checkLists(hanging, saving))).toContain('The saved failure')
    expect(replay(hanging, failure).outcome).toBe('reproduced')
    checkLists(fixed, saving)
    expect(replay(fixed, failure).outcome).toBe('passes')
    expect(simulate(fixed, { plan: { ...failure.plan, seed: '1' } }).verdict).toBe('violated')
  })
})

test('a long run may exceed the deadline of a goal of a part', () => {
  const flag = defineNode('flag', {
    initial: () => ({ isDone: false }),
    on: {
      finish(state) {
        state.isDone = true
      },
    },
  })
  const nested = part('flag', flag)
  const host = defineNode('host', {
    initial: () => ({}),
    parts: [nested],
    operations: () => [],
    boot: (_state, ctx) => ctx.after(seconds(ctx.operations.length), 'finish'),
    timeout: { finish: (state, ctx) => nested.ask(state, ctx, { type: 'finish' }) },
  })
  const goal = eventually('done', flag, isDone, { within: until })
  const parts = { nodes: { worker: host() }, diagnostics: { 'not-explored': 'error' } } as const
  expect(() => checkLists(create(goal, parts))).toThrow('[not-explored:long-runs]')
})
