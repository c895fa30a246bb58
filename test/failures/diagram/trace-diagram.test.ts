import { expect, it } from 'vitest'
import {
  at,
  chaos,
  cluster,
  constant,
  crash,
  defineNode,
  isolate,
  ms,
  percent,
  planOf,
  type Scenario,
  scenario,
  simulate,
  uniform,
} from '../../../src/engine.ts'
import { createTraceDiagram } from '../../../src/failures/diagram/trace-diagram.ts'
import { annotateRun } from '../../../src/failures/explain/annotator.ts'
import { renderDiagram } from '../../../src/failures/explain/timeline/text-diagram.ts'
import { mermaidDiagram } from '../../../src/simulator/trace/exporters/mermaid.ts'

const talker = defineNode<object, { type: 'hello'; sentAt: number }, object, 'talk'>('talker', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(1 + ctx.nodes.indexOf(ctx.self)), 'talk'),
  timeout: {
    talk(_state, ctx) {
      ctx.broadcast({ type: 'hello', sentAt: ctx.now })
      ctx.after(ms(20), 'talk')
    },
  },
  on: { hello() {} },
})
const base = { title: 'Nodes talk', nodes: cluster(3, talker()), until: ms(200) }
const record = (world: Scenario, seed = 1) => [
  ...simulate(world, { seed, record: true }).trace!.events,
]

it('each arrow starts when its message was sent, whatever delays or loses it', () => {
  const world = scenario({
    ...base,
    network: { latency: uniform(ms(1), ms(30)), loss: percent(10), duplication: percent(10) },
    faults: [chaos({ every: ms(30), lastFor: [ms(5), ms(50)], exclude: ['slow'] })],
  })
  for (let seed = 1; seed <= 10; seed++) {
    const events = record(world, seed)
    const { messages, notes } = createTraceDiagram(events, Object.keys(world.nodes))
    // The journal gives no send for a message that is cut in flight, or discarded as damaged.
    const cut = events.filter(
      ({ kind, cause }) => kind === 'lost' && ['fault', 'corrupted'].includes(events[cause!]!.kind),
    )
    expect(notes.filter(({ label }) => label.includes('never gets'))).toHaveLength(cut.length)
    expect(messages.map(({ ended, isLost }) => [ended!.event, isLost])).toEqual(
      events
        .filter(({ kind }) => ['deliver', 'corrupted', 'lost'].includes(kind))
        .filter((event) => !cut.includes(event))
        .map(({ index, kind }) => [index, kind === 'lost']),
    )
    expect(
      messages.filter(
        ({ label, sent, ended }) =>
          events[ended!.event]!.kind !== 'corrupted' && label !== `hello {sentAt: ${sent.at}}`,
      ),
    ).toEqual([])
  }
})

it('a crash lasts until the restart, and a partition marks its minority', () => {
  const faults = [at(ms(10), crash('n1', { lasts: ms(5) })), at(ms(50), isolate('n2'))]
  const events = record(scenario({ ...base, faults }))
  expect(createTraceDiagram(events, Object.keys(base.nodes)).outages).toMatchObject([
    { kind: 'down', node: 'n1', start: { at: ms(10) }, end: { at: ms(15) } },
    { kind: 'cut', node: 'n2', start: { at: ms(50) }, end: null },
  ])
})

const pair = ['n1', 'n2']
const crossing = scenario({
  ...base,
  nodes: cluster(2, talker()),
  network: { latency: constant(ms(5)) },
  until: ms(10),
})

it('the text diagram marks the send of a message that crosses another', () => {
  const { events } = annotateRun(crossing, planOf(crossing, 1))
  const deliveries = events.filter(({ event }) => event.kind === 'deliver')
  expect(renderDiagram(deliveries, pair)).toEqual([
    '      n1    n2',
    '2 ms  │   ┄┄●   sends hello to n1',
    '6 ms  ├────▶●   hello',
    '7 ms  ●◀┄   │   hello from n2, sent at 2 ms',
  ])
})

it('Mermaid marks it too', () => {
  expect([...mermaidDiagram(record(crossing), pair)].slice(-3)).toEqual([
    '  Note over p1: 2 ms sends hello to n1',
    '  p0->>p1: 6 ms hello {sentAt: 1000}',
    '  p1->>p0: 7 ms hello {sentAt: 2000} (sent at 2 ms)',
  ])
})
