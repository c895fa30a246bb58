// For random runs, the order, outcome and mark of each row agree with a separate trace of the run.

import * as fc from 'fast-check'
import {
  at,
  cluster,
  crash,
  defineNode,
  explain,
  type Fault,
  isolate,
  ms,
  planOf,
  type Scenario,
  Simulation,
  scenario,
  uniform,
} from 'lightcone'
import { expect, it } from 'vitest'
import { inlineProgram } from '../../../real-code/programs/inline-programs.ts'

const end = ms(150)

/** Fails while messages are still in flight. */
const alarm = defineNode<object, never, object, 'ring'>('alarm', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(end, 'ring'),
  timeout: {
    ring() {
      throw new Error('Time is up')
    },
  },
})

const generateFaults = (name: string) =>
  fc.array(
    fc
      .tuple(
        fc.integer({ min: 1, max: end - 1 }),
        fc.constantFrom<Fault>(
          crash('n2', { lasts: ms(20) }),
          isolate('n2', { lasts: ms(30) }),
          ...(['request', 'reply'] as const).flatMap((phase) =>
            [{ type: 'drop' }, { type: 'hold', by: ms(25) }, { type: 'hold', by: end }].map(
              (action) =>
                ({ type: 'call', from: 'n1', to: 'n2', name, nth: 1, phase, action }) as Fault,
            ),
          ),
        ),
      )
      .map(([time, fault]) => at(time, fault)),
    { maxLength: 2 },
  )

/** Returns the outcomes that the rows had. */
function expectTrueRows(world: Scenario, seed: number): string[] {
  const options = { stop: () => true, stopAnalysis: () => true }
  const { overview, plan } = explain(world, planOf(world, seed), 'no-crash', options)
  const { trace, calls } = new Simulation(world, { plan, record: true, recordCalls: true }).run()
  const events = [...trace!.events]
  const times = overview.steps.map((row) => row.at)
  expect(times).toEqual(times.toSorted((a, b) => a - b))
  const latestArrivals = new Map<string, number>()
  return overview.steps.flatMap(({ arrows, text, isFault }) => {
    if (world.faults.length === 0) expect(isFault, text).toBe(false)
    const outcomes = arrows.map(({ from, to, isReply, isLost, sent, ended }) => {
      expect(events[sent.event], text).toMatchObject({ node: from, at: sent.at })
      const kind = isLost ? 'lost' : 'deliver'
      if (ended)
        expect(events[ended.event], text).toMatchObject({
          kind,
          node: to,
          peer: from,
          at: ended.at,
        })
      const parts = calls!
        .filter((call) => (isReply ? call.from : call.to) === to)
        .map((call) => (isReply ? call.reply : call.request))
        .filter((each) => each?.sentIn === sent.event)
      const delivery = ended && !isLost ? ended.event : null
      const part = parts.find((each) => each!.deliveredIn === delivery)
      // The end of a connection is no part of a call.
      if (parts.length > 0) expect(part, text).toBeDefined()
      if (ended && !isLost && !text.includes(', until ')) {
        expect(ended.event, text).toBeGreaterThanOrEqual(latestArrivals.get(to) ?? 0)
        latestArrivals.set(to, ended.event)
      }
      return { name: ended ? kind : 'pending', isHit: Boolean(part?.hitBy) }
    })
    const names = outcomes.map(({ name }) => name)
    expect(/never get|cannot reach/.test(text), text).toBe(names.includes('lost'))
    expect(text.includes('at the end'), text).toBe(names.includes('pending'))
    if (arrows.length > 0) expect(isFault, text).toBe(outcomes.some(({ isHit }) => isHit))
    const [, sender] = /sent in step (\d+)/.exec(text) ?? []
    if (sender) expect(overview.steps[Number(sender) - 1]!.event, text).toBe(arrows[0]!.sent.event)
    return names
  })
}

async function checkRuns(nodes: Scenario['nodes'], callName: string): Promise<string[]> {
  const outcomes = new Set<string>()
  const inputs = fc.tuple(fc.nat(), generateFaults(callName))
  for (const [seed, faults] of await fc.sample(inputs, { seed: 1, numRuns: 25 })) {
    const world = scenario({
      title: 'Random faults',
      nodes: { ...nodes, alarm: alarm() },
      network: { latency: uniform(ms(1), ms(15)) },
      faults,
      until: 2 * end,
    })
    for (const outcome of expectTrueRows(world, seed)) outcomes.add(outcome)
  }
  return [...outcomes].sort()
}

it('the rows of handlers agree with the trace', { tags: 'slow' }, async () => {
  const relay = defineNode<{ hops: number[] }, { type: 'token'; hop: number }>('relay', {
    initial: () => ({ hops: [] }),
    boot: (_state, ctx) => ctx.send(ctx.self === 'n1' ? 'n2' : 'n1', { type: 'token', hop: 0 }),
    on: {
      token({ hops }, { hop }, ctx) {
        hops.push(hop)
        ctx.send(ctx.from, { type: 'token', hop: hop + 1 })
      },
    },
  })
  expect(await checkRuns(cluster(2, relay()), 'token')).toEqual(['deliver', 'lost'])
})

it('the rows of concurrent HTTP calls agree with the trace', { tags: 'slow' }, async () => {
  const n1 = inlineProgram(`
    let count = 0
    const later = () => setTimeout(get, 1)
    function get() {
      http.get('http://n2/items/' + ++count, (reply) => reply.resume().on('end', later)).on('error', later)
    }
    for (const delay of [1, 3]) setTimeout(get, delay)`)
  const n2 = inlineProgram('http.createServer(({ url }, reply) => reply.end(url)).listen(80)')
  expect(await checkRuns({ n1, n2 }, 'GET /items/*')).toEqual(['deliver', 'lost', 'pending'])
})
