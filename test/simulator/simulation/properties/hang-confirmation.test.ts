import {
  crashes,
  defineNode,
  eventually,
  ms,
  scenario,
  seconds,
  serviceFaults,
  simulate,
} from 'lightcone'
import { check } from 'lightcone/fast-check'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { listBatchDiagnostics } from '../../../../src/search/campaign/batch-diagnostics.ts'
import { listSeeds, runCampaign } from '../../../../src/search/campaign/campaign.ts'

/** Two peers send a greeting periodically. The run takes 4 s. */
function createParts(interval: number, within?: number) {
  const peer = defineNode<{ isGreeted: boolean }, { type: 'hello' }>('peer', {
    initial: () => ({ isGreeted: false }),
    boot: (_, ctx) => ctx.after(ms(1), 'greet'),
    timeout: {
      greet(_, ctx) {
        ctx.send(ctx.self === 'a' ? 'b' : 'a', { type: 'hello' })
        ctx.after(interval, 'greet')
      },
    },
    on: {
      hello(state) {
        state.isGreeted = true
      },
    },
  })
  const options = within === undefined ? {} : { within }
  return {
    title: 'Greetings',
    nodes: { a: peer(), b: peer() },
    faults: [serviceFaults()],
    until: seconds(4),
    holds: [eventually('greeted', peer, (all) => all.every(({ isGreeted }) => isGreeted), options)],
  }
}

const slow = scenario(createParts(seconds(5)))
const hanging = scenario(createParts(seconds(1000)))
const run = (tested: typeof slow) =>
  runCampaign(tested, { seeds: listSeeds(1, 20), firstGuidedRun: 1 })

test('a retry that comes after until is no hang, but its absence is', () => {
  const { plan, endedAt } = run(hanging).failures[0]!.runs[0]!
  expect(endedAt).toBe(seconds(4))
  expect(simulate(slow, { plan })).toMatchObject({ verdict: 'passed', endedAt })
  expect(run(slow).failures).toEqual([])
})

test('a deadline of the property is not extended', () => {
  expect(run(scenario(createParts(seconds(5), seconds(1)))).batch.failed).toBe(1)
})

test('guided runs get the longer run too, and other faults alone do not', { tags: 'slow' }, () => {
  const timed = crashes({ every: ms(300), downFor: [ms(1), ms(50)] })
  const { batch } = run({ ...slow, faults: [...slow.faults, timed] })
  expect([batch.failed, batch.guidedRuns > 0]).toEqual([0, true])
  expect(run({ ...slow, faults: [timed] }).batch.failed).toBeGreaterThan(0)
})

test('check() reports the hang before any plan, and accepts a slow recovery', {
  tags: 'slow',
}, () => {
  expect(() => check(hanging, { corpus: false, full: true })).toThrow(
    /drop `hello`.*systematic run with 1 fault fails/s,
  )
  expect(() => check(slow, { runs: 10, corpus: false })).not.toThrow()
})

test('an inline test with a goal gets a later end', { tags: 'slow' }, async () => {
  const runInline = (interval: number) => {
    const { title: _, nodes, ...options } = createParts(interval)
    return simulated({ ...options, seeds: 5, corpus: false }, (sim) => {
      for (const [name, spec] of Object.entries(nodes)) sim.node(name, spec)
    })
  }
  await runInline(seconds(5))
  await expect(runInline(seconds(1000))).rejects.toThrow('greeted')
})

test('systematic runs that reach the limit on events are reported', () => {
  const limited = { ...slow, events: 6 }
  const diagnostics = listBatchDiagnostics(limited, run(limited).batch)
  expect(diagnostics).toContainEqual(
    expect.objectContaining({ code: 'not-checked', subject: 'systematic-runs' }),
  )
})
