import { cluster, crashes, defineNode, ms, scenario, seconds } from 'lightcone'
import { expect, it } from 'vitest'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { drawRacingRestarts } from '../../../src/search/guided/strategy/focused-tactics.ts'
import { InternalError } from '../../../src/simulator/kernel/errors.ts'

const ping = (ctx) => ctx.send('n1', { type: 'ping' })

function runStrategy(kind, onTick, options = {}) {
  const pinger = defineNode('pinger', {
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ms(10), 'tick'),
    on: { ping() {} },
    timeout: {
      tick(_state, ctx) {
        onTick(ctx)
        ctx.after([ms(10), ms(20)], 'tick')
      },
    },
  })
  const nodes = cluster(3, pinger())
  const faults = [crashes({ every: ms(100), downFor: [ms(1), ms(5)] })]
  const search = new GuidedSearch(
    scenario({ title: 'Pings', nodes, faults, until: seconds(1), ...options }),
  )
  search.rotation = { turns: [kind] }
  return search.run(1)
}

/** A nemesis without targets throws at the first step with this signal. */
const throwAfter = (signal) => (drawer) => {
  const steps = { signals: [signal], eligibleOneIn: 1, selectsOneIn: 1, damping: 'none', memory: 0 }
  return { nemeses: [{ ...drawer.drawRestarts('rare'), steps, targets: [], lastMessages: [] }] }
}

const pingAndIgnoreErrors = (ctx) => {
  try {
    ping(ctx)
  } catch {}
}

it.each([
  ['in ctx.send', throwAfter('send'), ping],
  ['that the handler catches', throwAfter('send'), pingAndIgnoreErrors],
  ['after a step', throwAfter('event'), ping],
  ['in ctx.after', () => ({ timers: { distinctDelays: 0, unalignedOneIn: 8 } }), ping],
  ['before the run', ({ random }) => random.pick([]), ping],
])('reports an error of the search %s as a bug in lightcone', (_place, kind, onTick) => {
  expect(() => runStrategy(kind, onTick)).toThrow(InternalError)
})

it("reports an error of the scenario's abstract function as the user's", () => {
  const abstract = () => {
    throw new Error('no such field')
  }
  expect(() => runStrategy(drawRacingRestarts, ping, { abstract })).toThrow(
    /^(?!A bug in lightcone).*no such field/,
  )
})

it("reports a failure that replays without the search as the user's", () => {
  const { failingRun } = runStrategy(throwAfter('send'), (ctx) => {
    pingAndIgnoreErrors(ctx)
    throw new Error('no such field')
  })
  expect(failingRun.violations[0].message).toContain('no such field')
})
