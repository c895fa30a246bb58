import { type Scenario, simulate } from '../../../src/engine.ts'
import { addTallies, type Tally } from '../../../src/search/campaign/batch.ts'
import { listWork, scheduleCampaign } from '../../../src/search/campaign/stages.ts'
import { countRuns, searchStages, searchTraits } from '../../../src/search/runs/run-kinds.ts'

export const { formatSeed } = searchTraits.contested

export function listRuns(suite: Scenario, count: number) {
  return Array.from({ length: count }, (_, run) => simulate(suite, { seed: formatSeed(run + 1) }))
}

export function listVerdicts(suite: Scenario, count: number): string[] {
  const verdicts = listRuns(suite, count).map((run) => run.violations[0]?.property ?? run.verdict)
  return [...new Set(verdicts)].sort()
}

export function listFaults(suite: Scenario, count = 20) {
  return listRuns(suite, count)
    .flatMap(({ plan, triggered = [] }) => [...plan.faults, ...triggered])
    .map(({ fault }) => fault)
}

const eventsPerRun = 300

/** Returns the counts of a pass in which all runs are equally long. */
export function planPass(scenario: Scenario, overrides = {}) {
  const request = {
    offered: searchStages,
    seedCount: scenario.seeds,
    firstNumber: 1,
    effort: 'quick',
    turns: 'none',
    ...overrides,
  }
  const seeds = request.seedCount
  let tally: Tally = addTallies({ seeds, events: seeds * eventsPerRun })
  for (const work of listWork(scheduleCampaign(scenario, request), [], () => tally)) {
    const { runs, events } = searchTraits[work.kind].counters
    const count = work.last - work.first + 1
    tally = addTallies(tally, { [runs]: count, [events]: count * eventsPerRun })
  }
  const [guided, rough, contested] = ['guided', 'rough', 'contested'].map((kind) =>
    countRuns(tally, kind),
  )
  return { guided, rough, contested, all: seeds + guided + rough + contested }
}

export const planWithout = (scenario: Scenario) =>
  planPass(scenario, { offered: ['guided', 'rough'] })
