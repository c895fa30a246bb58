import {
  always,
  cluster,
  constant,
  defineNode,
  explain,
  ms,
  planOf,
  scenario,
  simulate,
} from 'lightcone'
import { expect, it } from 'vitest'
import { createSummaryDiagram } from '../../../../src/failures/diagram/summary-diagram.ts'

/** Explains, without shrinking, a run of three nodes that ends when `hasFailed` says so. */
function summarize(kind, hasFailed, { pins = [] } = {}) {
  const world = scenario({
    title: 'Three nodes',
    nodes: cluster(3, kind()),
    network: { latency: constant(ms(1)) },
    until: ms(2_000),
    holds: [always('goes on', kind, (all) => !hasFailed(all))],
  })
  const plan = { ...planOf(world, 1), network: { latency: ms(1), pins } }
  const options = { stop: () => true, stopAnalysis: () => false }
  const { steps } = explain(world, plan, 'goes on', options).overview
  const { events } = simulate(world, { plan, record: true }).trace
  const { notes } = createSummaryDiagram(steps, events, [])
  return { notes, texts: steps.map(({ text }) => text) }
}

/** Has a slow and a fast timer, which count. `onTick` adds to the slow one. */
const createTicker = (onTick = (_state, _ctx) => {}, more = {}) =>
  defineNode('ticker', {
    initial: () => ({ ticks: 0, polls: 0, mode: 'old', owners: {} }),
    boot(_state, ctx) {
      ctx.after(ms(10), 'tick')
      ctx.after(ms(7), 'poll')
    },
    timeout: {
      tick(state, ctx) {
        state.ticks++
        ctx.after(ms(10), 'tick')
        onTick(state, ctx)
      },
      poll(state, ctx) {
        state.polls++
        ctx.after(ms(7), 'poll')
      },
    },
    ...more,
  })

const haveCounted = (all) => all.every(({ ticks, polls }) => ticks >= 10 && polls >= 14)

it('the idle timeouts of several nodes and timers share a row, with their last values', () => {
  const { texts } = summarize(createTicker(), haveCounted)
  expect(texts[0]).toMatch(
    /^68 idle timeouts, until 98 ms: .*tick \(ticks goes on to 9\) at n1, n2, n3/,
  )
  expect(texts).toHaveLength(5)
})

it.each([
  ['mode: "old" → "new"', (state) => Object.assign(state, { mode: 'new' })],
  ['notes "odd"', (_state, ctx) => ctx.note('odd')],
  ['timer poll', (_state, ctx) => ctx.after(ms(7), 'poll')],
])('a timeout with another effect stays between the idle ones: %s', (effect, act) => {
  const ticker = createTicker(
    (state, ctx) => ctx.self === 'n2' && state.ticks === 5 && act(state, ctx),
  )
  const { texts } = summarize(ticker, haveCounted)
  expect(texts.slice(0, 3)).toEqual([
    expect.stringMatching(/idle timeouts.*ticks goes on to 4\) at [^;]*n2/),
    expect.stringContaining(effect),
    expect.stringContaining('idle timeouts'),
  ])
})

const granter = createTicker(
  (state, ctx) => {
    if (ctx.self !== 'n1' || state.ticks > 1) return
    for (const shard of ['s1', 's2']) ctx.broadcast({ type: 'grant', shard })
  },
  {
    on: {
      grant(state, { shard }, ctx) {
        state.owners[shard] = { owner: ctx.self, epoch: 1, offset: null }
      },
    },
  },
)

it('lost messages of one type are counted for each recipient', () => {
  const pins = [
    ['n2', 1],
    ['n3', 1],
    ['n3', 2],
  ].map(([to, nth]) => ({ from: 'n1', to, nth, arrivals: [] }))
  const { texts } = summarize(granter, ([, { owners }]) => 's2' in owners, { pins })
  expect(texts.join()).toContain('sends grant to n2, n3 (1 of 2 lost to n2; lost to n3)')
})

it('a diagram has long effects, and those of timeouts', () => {
  const { notes } = summarize(granter, ([, { owners }]) => 's1' in owners && 's2' in owners)
  const labels = notes.map(({ label }) => label).join('\n')
  expect(labels).toContain('timeout tick: ticks: 0 → 1')
  expect(labels).toContain('owners.s1 = {owner: "n2"')
})

it('a step that may change a private field is not said to change nothing', () => {
  class Counter {
    #count = 0
    add() {
      this.#count++
    }
    get count() {
      return this.#count
    }
  }
  const node = defineNode('node', {
    initial: () => ({ counter: new Counter() }),
    boot: (_state, ctx) => ctx.after(ms(1), 'add'),
    timeout: { add: ({ counter }) => counter.add() },
  })
  const { texts } = summarize(node, ([{ counter }]) => counter.count > 0)
  expect(texts.at(-1)).toContain('changes no visible field')
})

it('a busy step is given only the fields for which its message has other values', () => {
  const follower = createTicker(
    (_state, ctx) =>
      ctx.self === 'n1' && ctx.send('n2', { type: 'add', term: 1, view: 3, slot: 5 }),
    {
      initial: () => ({ ticks: 0, polls: 0, currentTerm: 2, view: 4, slot: 5, sum: 0 }),
      on: {
        add(state) {
          state.sum += state.currentTerm + state.view + state.slot
        },
      },
    },
  )
  const { texts } = summarize(follower, (all) => all.some(({ sum }) => sum > 11))
  expect(texts.find((text) => text.includes('0 → 11'))).toMatch(/given currentTerm: 2, view: 4$/)
})
