import { defineNode, Simulation, scenario, seconds, simulate } from 'lightcone'
import { expect, test } from 'vitest'
import { listBatchDiagnostics } from '../../../src/search/campaign/batch-diagnostics.ts'
import { Campaign } from '../../../src/search/campaign/campaign.ts'
import { applyLevels } from '../../../src/simulator/kernel/diagnostics.ts'
import type { NodeInstance } from '../../../src/simulator/node/instance/node-instance.ts'
import type { SimulatedEnvironment } from '../../../src/simulator/simulation/loop/simulated-environment.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'

/** Reports a full heap unless loops slow down. `test/product/exhaustive` fills a real one. */
const poller = defineNode('poller', {
  initial: () => ({}),
  boot(_, ctx) {
    const { instance } = ctx as unknown as { instance: NodeInstance }
    const { loops } = instance.environment as SimulatedEnvironment
    if (loops.throttleAfter === Infinity) loops.abandonRun()
  },
})
const polling = scenario({ title: 'Polling', nodes: { n1: poller() }, until: seconds(1) })

test('a run that fills the heap is repeated with slower loops, which its plan records', () => {
  const run = simulate(polling, { seed: 1 })
  expect(run).toMatchObject({ verdict: 'passed', diagnostics: [{ code: 'slowed-run' }] })
  const replayed = simulate(polling, { plan: run.plan })
  expect(replayed.hash).toBe(run.hash)
  expect(replayed.diagnostics).toBeUndefined()
})

test("a campaign reports a slowed run as a note, even with diagnostics: 'error'", () => {
  const campaign = new Campaign(polling)
  campaign.run(planOf(polling, 1))
  expect(applyLevels(listBatchDiagnostics(polling, campaign.batch), 'error')).toMatchObject([
    { code: 'slowed-run', level: 'note' },
  ])
})

test('a simulation returns its own run', () => {
  const simulation = new Simulation(polling, { seed: 1 })
  expect(simulation.run()).toBe(simulation.finish())
})

test('a run that a tool watches is not repeated, because the tool would see both runs', () => {
  expect(simulate(polling, { seed: 1, watch: () => () => {} }).verdict).toBe('undecided')
})
