import {
  chaos,
  defineNode,
  lateMessages,
  ms,
  scenario,
  seconds,
  simulate,
  withParameters,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import shards from '../../../bench/search-targets/tuned/shards.ts'
import { FaultModel } from '../../../src/search/fault-model/fault-model.ts'
import { GuidedRun } from '../../../src/search/guided/guided-run.ts'
import {
  drawHeldMessages,
  drawRepeatedMessages,
} from '../../../src/search/guided/strategy/focused-tactics.ts'
import { mapValues } from '../../../src/simulator/data/collections.ts'

function* listRuns(subject, kind, count) {
  const faultModel = new FaultModel(subject)
  for (let number = 1; number <= count; number++) {
    const guided = new GuidedRun(subject, faultModel, { seed: `game ${number}`, kind }, {}, true)
    const run = guided.execute()
    yield { run, plan: guided.toPlan(run) }
  }
}

describe('a late grant in a shard handoff', { tags: 'slow' }, () => {
  const isObject = (value) => typeof value === 'object' && value !== null
  const spellings = {
    records: { encode: (state) => state, decode: (state) => state },
    Maps: {
      encode: (state) =>
        mapValues(state, (value) => (isObject(value) ? new Map(Object.entries(value)) : value)),
      decode: (state) =>
        mapValues(state, (value) => (isObject(value) ? Object.fromEntries(value) : value)),
    },
    'one nested field': { encode: (data) => ({ core: { data } }), decode: ({ core }) => core.data },
  }

  /** It has no crashes, since only top-level fields can be persistent. */
  function createHandoff(bug, { encode, decode }) {
    const wrap =
      (handler) =>
      (state, ...args) => {
        const decoded = decode(state)
        handler?.(decoded, ...args)
        Object.assign(state, encode(decoded))
      }
    const respell = ({ definition: { initial, boot, on, timeout } }, id) =>
      defineNode(id, {
        initial: () => encode(initial()),
        boot: wrap(boot),
        on: mapValues(Object.fromEntries(on), wrap),
        timeout: mapValues(Object.fromEntries(timeout), wrap),
      })({ bug })
    const { title, nodes, holds, healAt } = withParameters(shards, { bug })
    return scenario({
      title,
      nodes: mapValues(nodes, respell),
      faults: [chaos({ exclude: ['crash'] }), lateMessages()],
      until: healAt,
      holds: holds.filter(({ name }) => name === 'one owner per shard'),
    })
  }

  it.each(Object.entries(spellings))('is found with the state in %s', (_name, spelling) => {
    const [faulty, correct] = ['late-grant', ''].map((bug) => createHandoff(bug, spelling))
    const failures = [...listRuns(faulty, drawHeldMessages, 200)].filter(
      ({ run }) => run.verdict === 'violated',
    )
    expect(failures.length).toBeGreaterThanOrEqual(3)
    for (const { plan } of failures) {
      expect(simulate(faulty, { plan }).verdict).toBe('violated')
      expect(simulate(correct, { plan }).violations).toEqual([])
    }
  })
})

describe('the deliveries', () => {
  const holder = defineNode('holder', {
    client: true,
    initial: () => ({ renewals: 0 }),
    boot: (_state, ctx) => ctx.after(ms(20), 'renew'),
    timeout: {
      renew(_state, ctx) {
        ctx.send('server', { type: 'renew' })
        ctx.after(ms(20), 'renew')
      },
    },
    on: {
      renewed(state) {
        state.renewals++
      },
    },
  })
  const server = defineNode('server', {
    initial: () => ({}),
    on: { renew: (_state, _message, ctx) => ctx.reply({ type: 'renewed' }) },
  })

  /** Lists the delays of the copies of each message that the two strategies have changed. */
  function listArrivals(faults, network = {}) {
    const nodes = { server: server(), holder: holder() }
    const subject = scenario({ title: 'Renewals', nodes, network, faults, until: seconds(1) })
    return [drawHeldMessages, drawRepeatedMessages]
      .flatMap((kind) => [...listRuns(subject, kind, 6)])
      .flatMap(({ run, plan }) => {
        expect(simulate(subject, { plan }).states).toEqual(run.states)
        return (plan.pins ?? []).map(({ arrivals }) => arrivals)
      })
  }

  const by = [ms(10), ms(100)]

  it.each([
    ['chaos', [chaos(), lateMessages()], {}, ['late', 'lost', 'repeated']],
    ['chaos on FIFO links', [chaos()], { order: 'fifo' }, ['lost']],
    ['late messages', [lateMessages({ by })], {}, ['late', 'repeated']],
    ['late messages without copies', [lateMessages({ by, duplicates: false })], {}, ['late']],
  ])('of a client keep to %s, and replay', (_name, faults, network, expected) => {
    const kinds = listArrivals(faults, network).map(
      ({ length }) => ['lost', 'late'][length] ?? 'repeated',
    )
    expect(new Set(kinds)).toEqual(new Set(expected))
  })

  it('are no later than the scenario allows', () => {
    expect(Math.max(...listArrivals([lateMessages({ by })]).flat())).toBeLessThan(ms(110))
  })
})
