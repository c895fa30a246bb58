import {
  always,
  at,
  cluster,
  constant,
  crash,
  defineNode,
  eventually,
  explanationText,
  isolate,
  ms,
  planOf,
  scenario,
  traceProperty,
} from 'lightcone'
import { expect, it } from 'vitest'
import { summarizeTest } from '../inline-summary.ts'
import { explainUnchanged } from '../stored-failures.ts'

function report(settings): string {
  const world = scenario({
    title: 'A run',
    network: { latency: constant(ms(1)) },
    until: ms(1_005),
    ...settings,
  })
  return explanationText(explainUnchanged(world, planOf(world, 1), 'p'))
}

/** n1 acts every 10 ms. */
const createTicker = (act, on = {}) =>
  defineNode('ticker', {
    initial: () => ({ count: 0 }),
    boot(_state, ctx) {
      if (ctx.self === 'n1') ctx.after(ms(10), 'tick')
    },
    timeout: {
      tick(state, ctx) {
        act(ctx, ++state.count)
        ctx.after(ms(10), 'tick')
      },
      flush() {},
    },
    on: { item() {}, disconnected() {}, ...on },
    disk: { saved() {} },
  })

const never = (ticker) => [eventually('p', ticker, () => false)]

it.each([
  ['uses connections', (ctx) => ctx.send(ctx.connect('n2'), { type: 'item' })],
  ['syncs files', (ctx) => ctx.disk.fsync('log', 'saved')],
])('a safety report says that it has no slice because the run %s', (reason, act) => {
  const ticker = createTicker(act)
  const holds = [always('p', ticker, ([{ count }]) => count < 5)]
  expect(report({ nodes: cluster(2, ticker()), holds })).toContain(
    `slice, because the run ${reason}.`,
  )
})

it('a report on a check at the end says that it has no slice', () => {
  const holds = [traceProperty('p', { memory: () => ({}), atEnd: () => false })]
  expect(report({ nodes: cluster(1, createTicker(() => {})()), holds })).toContain(
    'because the property is checked at the end',
  )
})

it('each fault has its first loss, and the next step of its victim', () => {
  const ticker = createTicker((ctx, id) => ctx.send('n2', { type: 'item', id }), {
    item(state) {
      state.count++
    },
  })
  const faults = [205, 405].map((time) => at(ms(time), isolate('n2', { lasts: ms(50) })))
  const text = report({ nodes: cluster(2, ticker()), faults, holds: never(ticker) })
  for (const id of [21, 41]) expect(text).toContain(`n2 never gets item {id: ${id}}`)
  for (const id of [26, 46]) expect(text).toContain(`n2 gets item {id: ${id}}`)
  expect(text).not.toContain('Not shown')
})

it('a step that only omits a timer is not folded with those that set it', () => {
  const ticker = createTicker((ctx, id) => id === 33 || ctx.after(ms(1), 'flush'))
  expect(report({ nodes: cluster(1, ticker()), holds: never(ticker) })).toContain('count: 32 → 33')
})

it('a protocol with more than 90 kinds of steps has a row for each', () => {
  const types = [...'abcdefgh'].flatMap((first) => [...'abcdefgh'].map((second) => first + second))
  const on = Object.fromEntries(types.map((type) => [type, () => {}]))
  const ticker = createTicker((ctx, id) => ctx.send('n2', { type: types[id % types.length] }), on)
  const text = report({ nodes: cluster(2, ticker()), holds: never(ticker) })
  expect(types.filter((type) => !text.includes(`n2 gets ${type} `))).toEqual([])
})

it('more faults than rows leave room for the steps between them', { tags: 'slow' }, () => {
  const faults = Array.from({ length: 200 }, (_, nth) =>
    at(ms(1 + 5 * nth), isolate('n2', { lasts: ms(1) })),
  )
  const holds = [traceProperty('p', { memory: () => ({}), atEnd: () => false })]
  const text = report({ nodes: cluster(2, createTicker(() => {})()), faults, holds })
  expect(text).toContain('count: 0 → 1')
  expect(text).toMatch(/Not shown: .* including \d+ faults/)
})

it('a step that repeats says if its recipients vary', () => {
  const ticker = createTicker((ctx, id) => ctx.send(`n${2 + (id % 2)}`, { type: 'item' }))
  expect(report({ nodes: cluster(3, ticker()), holds: never(ticker) })).toContain(
    'with varying recipients',
  )
})

it('the heading names the retries of a victim before those of other nodes', () => {
  const ticker = createTicker((ctx) => ctx.broadcast({ type: 'ask' }), {
    ask: (_state, _message, ctx) => ctx.reply({ type: 'item', by: ctx.self }),
  })
  const faults = [at(ms(15), crash('n3', { lasts: ms(1) }))]
  expect(report({ nodes: cluster(3, ticker()), faults, holds: never(ticker) })).toContain(
    'n3 keeps sending',
  )
})

it.each([
  [24, false],
  [40, true],
])(
  'a slice of %i similar steps of async code is folded: %s',
  { tags: 'slow' },
  async (count, isFolded) => {
    const summary = await summarizeTest(async (sim) => {
      sim.node('noise', (node) => {
        const state = { pings: 0 }
        node.onMessage(() => state.pings++)
        for (let nth = 0; nth < 50; nth++) node.send('noise', { type: 'abcdefgh'[nth % 8], nth })
        return state
      })
      const clock = sim.node('clock', (node) => {
        const state = { beats: 0 }
        node.onMessage(() => setInterval(() => state.beats++, 2))
        return state
      })
      sim.always(() => clock.value?.beats !== count)
      sim.send('clock', { type: 'start' })
      await sim.sleep(ms(200))
    })
    expect(summary).toContain('suffice')
    expect(summary.includes('more with variations'), summary).toBe(isFolded)
  },
)
