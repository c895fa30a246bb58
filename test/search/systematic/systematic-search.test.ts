import {
  chaos,
  defineNode,
  lateMessages,
  ms,
  races,
  scenario,
  seconds,
  serviceFaults,
  simulate,
} from 'lightcone'
import { check } from 'lightcone/fast-check'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { runCampaign } from '../../../src/search/campaign/campaign.ts'
import { formatPass } from '../../../src/search/campaign/pass-summary.ts'
import { findSearchedFailure } from '../../../src/search/campaign/searched-failure.ts'
import { describeFault } from '../../../src/simulator/faults/describe.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'

const run = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated({ faults: [serviceFaults()], seeds: 5, corpus: false, ...options }, body)

async function retry(work: () => Promise<unknown>): Promise<unknown> {
  return work().catch(() => retry(work))
}

const charge = (isIdempotent: boolean) => async (sim: Sim) => {
  let charges = 0
  sim.node('payments', (node) => node.onMessage(() => (charges = isIdempotent ? 1 : charges + 1)))
  await retry(() => sim.call('payments', { type: 'charge' }))
  await sim.endFaults()
  expect(charges).toBe(1)
}

describe('with races(), among calls in sequence', () => {
  /** Runs `race` once, after the first three calls of each kind and before the last. */
  const runShop = (race: (sim: Sim) => Promise<unknown>) =>
    catchFailure(
      run(
        async (sim) => {
          let stock = 10
          sim.node('db', (node) =>
            node.onMessage<{ value?: number }>(({ value }) => (stock = value ?? stock)),
          )
          for (let count = 0; count < 4; count++) await buy(sim)
          await race(sim)
          await buy(sim)
          await sim.endFaults()
          expect(stock).toBeLessThanOrEqual(3)
        },
        { faults: [races()], seeds: 1, budget: 0 },
      ),
    )
  const read = async (sim: Sim) => Number(await sim.call('db', { type: 'GET' }))
  const buy = async (sim: Sim) => sim.call('db', { type: 'SET', value: (await read(sim)) - 1 })

  test('a write is overtaken by a purchase that begins soon after it', {
    tags: 'slow',
  }, async () => {
    const error = await runShop((sim) =>
      Promise.all([buy(sim), sim.sleep(ms(200)).then(() => buy(sim))]),
    )
    expect(error.seed).toBe('systematic 1')
  })

  test('the reply to a read is overtaken by a concurrent purchase', { tags: 'slow' }, async () => {
    const error = await runShop(async (sim) => {
      let shown = 0
      const refresh = async () => (shown = await read(sim))
      await Promise.all([refresh(), buy(sim).then(refresh)])
      expect(shown).toBe(5)
      await buy(sim)
    })
    expect(error.message).toContain('Found by a search of faults at calls.')
  })
})

describe('with serviceFaults()', () => {
  test('a retry without a key fails at the lost reply, and its seed repeats that', {
    tags: 'slow',
  }, async () => {
    const error = await catchFailure(run(charge(false)))
    expect(error.message).toContain('drop the reply to `charge` #1 from test to payments')
    expect(error.seed).toBe('systematic 1')
    expect((await catchFailure(run(charge(false), { seed: error.seed }))).hash).toBe(error.hash)
  })

  test('a pass says what it covered', async () => {
    const { callCoverage, batch } = await run(charge(true), {
      faults: [serviceFaults({ kinds: ['drop'] })],
    })
    const skipped = { calls: [], singleFaults: 0, pairs: 0 }
    expect(callCoverage).toEqual({
      runs: 5,
      calls: ['test → payments: charge'],
      singleFaults: 2,
      pairs: 2,
      skipped,
      possibleFaults: 2,
    })
    expect(formatPass(batch)).toContain('; 2 faults and 2 pairs of faults at 1 call')
  })

  test('the calls of recovery code are failed too', async () => {
    const saga = async (sim: Sim) => {
      let isReserved = false
      sim.node('stock', (node) =>
        node.onMessage<{ type: string }>(({ type }) => (isReserved = type === 'reserve')),
      )
      await sim.call('stock', { type: 'reserve' }).catch(async () => {
        await sim.call('stock', { type: 'release' }).catch(() => {})
        expect(isReserved).toBe(false)
      })
    }
    const { failingRuns } = await run(saga, { fails: /expected true/ })
    const failedCalls = failingRuns.map(({ callFaults }) => callFaults!.map(({ name }) => name))
    expect(failedCalls).toContainEqual(['reserve', 'release'])
  })

  test('with hundreds of calls, it keeps to its budget and names those left out', {
    tags: 'slow',
  }, async () => {
    const { callCoverage, batch } = await run(async (sim) => {
      sim.node('sink', (node) => node.onMessage(() => {}))
      for (let index = 0; index < 175; index++) sim.send('sink', { type: `event${index}` })
      await sim.endFaults()
    })
    const { runs, calls, skipped } = callCoverage!
    expect(runs).toBeLessThan(175)
    expect(calls.length + skipped.calls.length).toBe(175)
    expect(formatPass(batch)).toMatch(
      /Not tried: .* any fault at \d+ calls \[.*…\] \(raise seeds\)/,
    )
  })

  test('a diagnostic names the calls of the workload that got no fault', {
    tags: 'slow',
  }, async () => {
    const options = { faults: [serviceFaults({ kinds: ['drop'] })], diagnostics: 'error' } as const
    const wide = run(async (sim) => {
      sim.node('sink', (node) => node.onMessage(() => {}))
      for (let index = 0; index < 175; index++) sim.send('sink', { type: `event${index}` })
    }, options)
    await expect(wide).rejects.toThrow(/test → sink: event.*not-exercised:calls/)
  })

  test('a service that never accepts a connection is reported', async () => {
    const options = { faults: [serviceFaults({ kinds: ['drop'] })], diagnostics: 'error' } as const
    const unreachable = run(async (sim) => {
      sim.node('api', () => {})
      await fetch('http://api').catch(() => {})
    }, options)
    await expect(unreachable).rejects.toThrow(/was refused.*not-exercised:successful-call/)
  })

  test('shrinking keeps durations within lastFor', async () => {
    const faults = [serviceFaults({ kinds: ['delay'], lastFor: [seconds(15), seconds(20)] })]
    await expect(run(charge(false), { faults })).rejects.toThrow('back by 15 s')
  })

  test('the calls of queued work are failed, although the body ends the faults at once', async () => {
    const { callCoverage } = await run(async (sim) => {
      sim.node('mailer', (node) => node.onMessage(() => {}))
      sim.node('worker', (node) => setTimeout(() => node.send('mailer', { type: 'mail' }), 1000))
      await sim.endFaults()
    })
    expect(callCoverage!.calls).toEqual(['worker → mailer: mail'])
  })

  test('a test without calls does not pass', async () => {
    await expect(run((sim) => sim.sleep(ms(1)))).rejects.toThrow('found no call to fail')
  })

  test('a scenario of handlers gets the stage before its seeds', () => {
    const peer = defineNode<{ types: string[] }, { type: 'data' } | { type: 'commit' }>('peer', {
      initial: () => ({ types: [] }),
      boot(_, ctx) {
        if (ctx.self === 'b') return
        ctx.send('b', { type: 'data' })
        ctx.after(ms(100), 'commit')
      },
      timeout: { commit: (_, ctx) => ctx.send('b', { type: 'commit' }) },
      on: {
        data(state) {
          state.types.push('data')
        },
        commit(state) {
          if (state.types.length === 0) throw new Error('nothing to commit')
        },
      },
    })
    const pair = scenario({
      title: 'pair',
      nodes: { a: peer(), b: peer() },
      faults: [serviceFaults()],
      until: seconds(4),
    })
    const { batch, failures } = runCampaign(pair, { seeds: [1, 2], firstGuidedRun: 1 })
    const { plan, hash, callFaults } = failures[0]!.runs[0]!
    expect([batch.seeds, pair.healAt]).toEqual([0, seconds(2)])
    expect(callFaults!.map(describeFault)).toEqual(['drop `data` #1 from a to b'])
    expect(simulate(pair, { plan }).hash).toBe(hash)
    expect(findSearchedFailure(pair, plan.seed)!.hash).toBe(hash)
  })
})

test('chaos() gets only its own kinds, nodes and durations at calls', async () => {
  const faults = [chaos({ nodes: ['b'], exclude: ['partition', 'degrade', 'pause'] })]
  const { failingRuns } = await run(
    async (sim) => {
      for (const name of ['a', 'b']) sim.node(name, (node) => node.onMessage(() => 1))
      for (const name of ['a', 'b']) await sim.call(name, { type: 'get' }, ms(100))
    },
    { faults, healAt: seconds(3), fails: /did not reply/ },
  )
  const actions = failingRuns.flatMap(({ callFaults = [] }) =>
    callFaults.map(({ action }) => action),
  )
  expect(actions).toEqual([{ type: 'crash', node: 'b', lasts: ms(750) }])
})

test('check() gives real code guided runs between its plans', () => {
  const spec = defineNode('fragile', {
    initial: () => ({}),
    boot(_, ctx) {
      if (ctx.random.int(1, 60) === 1) throw new Error('a rare start')
    },
  })()
  const real = { ...spec, definition: { ...spec.definition, isReal: true } }
  const nodes = { a: real, b: real }
  const fragile = scenario({ title: 'fragile', nodes, faults: [chaos()], until: seconds(1) })
  const findFailure = (seed: number) => {
    try {
      return check(fragile, { seed, runs: 1000, corpus: false, full: true, budget: ms(1) })
    } catch (error) {
      return (error as Error).message
    }
  }
  const isGuided = (seed: number) => /All \d\d? plans pass, but guided/.test(`${findFailure(seed)}`)
  expect([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12].some(isGuided)).toBe(true)
})

test('a failing systematic run counts all the faults from which it is shrunk', async () => {
  const faults = [serviceFaults(), lateMessages({ every: ms(20_000) })]
  const { message } = await catchFailure(
    simulated({ faults, corpus: false, full: true }, (sim) =>
      sim.fake('db', { async put() {} }).put(),
    ),
  )
  const total = Number(/shrunk from (\d+) faults/.exec(message)![1])
  expect(message).toContain(`with 1 fault fails. Its plan also has ${total - 1} scripted or random`)
})
