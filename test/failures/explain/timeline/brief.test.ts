import { expect, it } from 'vitest'
import { explain } from '../../../../src/failures/explain/explain.ts'
import { explanationText } from '../../../../src/failures/explain/explanation-text.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { uniform } from '../../../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import { always } from '../../../../src/simulator/properties/always.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

type Message = { type: 'rumour'; known: string[] }

const gossiper = defineNode<{ known: string[] }, Message, Record<never, never>, 'talk'>(
  'gossiper',
  {
    initial: (_options, self) => ({ known: [self] }),
    boot: (_state, ctx) => ctx.after(ctx.random.int(ms(1), ms(10)), 'talk'),
    on: {
      rumour(state, { known }) {
        for (const name of known) if (!state.known.includes(name)) state.known.push(name)
      },
    },
    timeout: {
      talk(state, ctx) {
        ctx.send(ctx.random.pick(ctx.nodes), { type: 'rumour', known: [...state.known] })
        ctx.after(ms(10), 'talk')
      },
    },
  },
)

const secret = always('nobody knows everybody', gossiper, (all) =>
  all.every(({ known }) => known.length < 20),
)

const gossip = scenario({
  title: 'Twenty nodes gossip',
  nodes: cluster(20, gossiper()),
  network: { latency: uniform(ms(1), ms(9)) },
  until: seconds(2),
  violates: [secret],
})

it('only the full report has the timeline, which says how much it leaves out', {
  tags: 'slow',
}, () => {
  let trials = 0
  const explanation = explain(gossip, planOf(gossip, 1), secret.name, { stop: () => ++trials > 20 })
  const full = explanationText(explanation, { full: true }).split('\n')
  expect(full.length).toBeGreaterThan(80)
  const brief = explanationText(explanation).split('\n')
  const { story, omitted } = explanation.brief
  expect(brief.join('\n')).not.toContain('What happens')
  expect(full.join('\n')).toContain(`(${story.length} of ${story.length + omitted} steps;`)
  expect(brief[0]).toBe(full[0])
  expect(full.join('\n')).toMatch(/✗ nobody knows everybody$/m)
})

type Beat = { type: 'heartbeat' }

const watcher = defineNode<
  { heard: number; suspects: boolean },
  Beat,
  Record<never, never>,
  'beat' | 'look'
>('watcher', {
  initial: () => ({ heard: 0, suspects: false }),
  boot(_state, ctx) {
    ctx.after(ms(10), 'beat')
    ctx.after(ms(400), 'look')
  },
  on: {
    heartbeat(state, _message, ctx) {
      state.heard = ctx.now
    },
  },
  timeout: {
    beat(_state, ctx) {
      ctx.broadcast({ type: 'heartbeat' })
      ctx.after(ms(10), 'beat')
    },
    look(state, ctx) {
      state.suspects = ctx.now - state.heard > ms(300)
    },
  },
})

it('repeated message losses are collapsed into one line', () => {
  const trust = always('nobody is suspected', watcher, (all) =>
    all.every(({ suspects }) => !suspects),
  )
  const silence = scenario({
    title: 'Two watch each other',
    nodes: cluster(2, watcher()),
    until: seconds(1),
    holds: [trust],
  })
  const pins = Array.from({ length: 40 }, (_, index) => ({
    from: 'n1',
    to: 'n2',
    nth: index + 1,
    arrivals: [],
  }))
  const plan = { ...planOf(silence, 1), network: { latency: ms(1), pins } }
  const explanation = explain(silence, plan, trust.name, { stop: () => true })
  const { story, steps } = explanation.brief
  expect(story.filter((_, row) => steps[row]!.reasons.length > 0)).toEqual([
    ' 10 ms  n2 never gets heartbeat from n1 (dropped; 39 times, until 390 ms; by pin#1 and 39 more)',
    '400 ms  n2: timeout look (set at 0 ms): suspects: false → true; given heard: 0',
    '400 ms  ✗ nobody is suspected',
  ])
})

type Parcel = { type: 'put'; item: string } | { type: 'take' } | { type: 'stamp'; letters: string }

it('a delivery that removes entries is shown, however many events follow', { tags: 'slow' }, () => {
  const keeper = defineNode<{ got: number; items: string[]; stamps: Record<string, true> }, Parcel>(
    'keeper',
    {
      initial: () => ({ got: 0, items: [], stamps: {} }),
      on: {
        put(state, { item }) {
          state.got++
          state.items.push(item)
        },
        take: ({ items }) => items.pop(),
        stamp({ stamps }, { letters }, ctx) {
          stamps[letters[0]!] = true
          if (letters.length > 1) ctx.send(ctx.self, { type: 'stamp', letters: letters.slice(1) })
        },
      },
    },
  )
  const sender = defineNode<object, Parcel>('sender', {
    initial: () => ({}),
    boot(_state, ctx) {
      for (const item of ['a', 'b']) ctx.send('keeper', { type: 'put', item })
      ctx.send('keeper', { type: 'take' })
      ctx.send('keeper', {
        type: 'stamp',
        letters: 'αβγδεζηθικλμνξοπρστυφχψωABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrst',
      })
    },
  })
  const complete = always('both are there at the end', keeper, (all) =>
    all.every(({ got, items, stamps }) => stamps.t === undefined || got < 2 || items.length === 2),
  )
  const post = scenario({
    title: 'A parcel is stamped many times',
    nodes: { keeper: keeper(), sender: sender() },
    until: seconds(1),
    holds: [complete],
  })
  const { brief } = explain(post, planOf(post, 1), complete.name)
  expect(brief.steps.length).toBeGreaterThan(50)
  expect(brief.story.join('\n')).toContain('items: the last 1 of 2 removed')
})
