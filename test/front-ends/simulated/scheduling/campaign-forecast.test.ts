import * as fc from 'fast-check'
import { ms, seconds, serviceFaults } from 'lightcone'
import type { Sim, SimulatedOptions } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { InlineScenario } from '../../../../src/front-ends/simulated/inline-scenario.ts'
import { CampaignForecast } from '../../../../src/front-ends/simulated/scheduling/campaign-forecast.ts'
import { CampaignLimits } from '../../../../src/front-ends/simulated/scheduling/campaign-limits.ts'
import { runInSlices } from '../../../../src/front-ends/simulated/scheduling/time-slices.ts'
import { FakeDiscoveries } from '../../../../src/real-code/inline/fakes/fake-discoveries.ts'
import { Campaign } from '../../../../src/search/campaign/campaign.ts'
import { listWork, scheduleCampaign } from '../../../../src/search/campaign/stages.ts'
import { searchStages } from '../../../../src/search/runs/run-kinds.ts'
import type { PlannedRun, RunForecast } from '../../../../src/search/runs/run-sequence.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { runSimulation } from '../../../../src/simulator/simulation/simulation.ts'

async function body(sim: Sim): Promise<void> {
  sim.node('store', (node) => node.onMessage(() => 'stored'))
  for (const type of 'abc') await sim.call('store', { type }, ms(90)).catch(() => {})
}

/** Returns the runs of a campaign, and the forecast before each but the first. */
function* followCampaign(options: SimulatedOptions) {
  yield
  const parts = { title: 'forecast', until: seconds(60), faults: [serviceFaults()] }
  const { scenario } = new InlineScenario({
    ...options,
    body,
    discoveries: new FakeDiscoveries(),
    getParts: () => parts,
  })
  const runs: PlannedRun[] = []
  const campaign = new Campaign(scenario, (runOptions) => {
    runs.push(runOptions.recordCalls ? runOptions.plan : runOptions.plan.seed)
    return runSimulation(scenario, runOptions)
  })
  const limits = new CampaignLimits(options, {})
  const { seedCount } = limits
  const schedule = scheduleCampaign(scenario, {
    offered: searchStages,
    seedCount,
    firstNumber: 1,
    effort: 'quick',
    turns: 'none',
  })
  const forecast = new CampaignForecast(schedule, limits, () => campaign.tally)
  const forecasts: { next: PlannedRun; left: object }[] = []
  const readForecast = () => {
    const next = forecast.listRuns().next().value
    forecasts[forecast.countRunsDone() - 1] = { next, left: forecast.estimateWorkLeft() }
  }
  const onForecast = (listRuns: RunForecast) => {
    forecast.systematic = listRuns
  }
  for (const work of listWork(schedule, limits.listSeeds(), () => campaign.tally)) {
    if (work.kind === 'seed') {
      readForecast()
      campaign.run(planOf(scenario, work.seeds))
    } else if (work.kind !== 'guided')
      for (const _ of campaign.iterateSearch(work, { ...limits.systematic, seedCount, onForecast }))
        readForecast()
  }
  return { runs, forecasts }
}

it.each<SimulatedOptions>([
  { seeds: 10 },
  { seeds: 6, shard: '2/2', operations: fc.array(fc.nat()) },
])(
  'the forecast names each next run, and counts the runs left: %#',
  { tags: 'slow' },
  async (options) => {
    const { runs, forecasts } = await runInSlices(followCampaign(options), [])
    expect(forecasts.map(({ next }) => next)).toEqual(runs.slice(1))
    expect(forecasts.at(-20)!.left).toEqual({ runs: 20 })
  },
)
