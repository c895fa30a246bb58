import { defineNode, delayMessages, ms } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { AssertionCoverage } from '../../../../src/front-ends/simulated/checks/assertion-coverage.ts'
import { InlineScenario } from '../../../../src/front-ends/simulated/inline-scenario.ts'
import { EarlyRuns } from '../../../../src/front-ends/simulated/jobs/early-runs.ts'
import { parseJobs } from '../../../../src/front-ends/simulated/jobs/job-settings.ts'
import {
  decodeOutcome,
  encodeOutcome,
} from '../../../../src/front-ends/simulated/jobs/run-outcome.ts'
import { runInSlices } from '../../../../src/front-ends/simulated/scheduling/time-slices.ts'
import { FakeDiscoveries } from '../../../../src/real-code/inline/fakes/fake-discoveries.ts'
import { DiagnosticSet } from '../../../../src/simulator/kernel/diagnostics.ts'
import { HandlerCoverage } from '../../../../src/simulator/node/own-handlers.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { runSimulation } from '../../../../src/simulator/simulation/simulation.ts'

const meter = defineNode<object, { type: 'tick' }>('meter', {
  initial: () => ({}),
  on: { tick: (_state, _message, ctx) => ctx.measure('ticks', 1) },
})()

async function body(sim: Sim): Promise<void> {
  sim.node('meter', meter)
  await sim.inject(delayMessages({ type: 'tock', by: ms(1), lasts: ms(5) }))
  sim.send('meter', { type: 'tick' })
  await sim.sleep(ms(10))
  console.assert(false)
  expect(Date.now()).toBeGreaterThan(0)
  try {
    expect(1).toBe(2)
  } catch {}
  if (sim.parameters.fails) throw new Error('failed')
}

/** Executes two seeds, and returns their runs with all that the test has learnt. */
function runSeeds(mode: 'never' | 'in turn' | 'early' | 'adopted', fails = false) {
  function* execute() {
    yield
    const coverage = new AssertionCoverage(body, false)
    const inline = new InlineScenario({
      body,
      swarm: { fails: [fails] },
      discoveries: new FakeDiscoveries(),
      getParts: () => ({ title: 'early', until: ms(99) }),
    })
    const { scenario } = inline
    const early = new EarlyRuns(inline, coverage, (options) => runSimulation(scenario, options))
    const handlers = new HandlerCoverage()
    const diagnostics = new DiagnosticSet()
    const runs = (mode === 'never' ? [] : ['1', '2']).flatMap((seed) => {
      const plan = planOf(scenario, seed)
      if (mode === 'in turn') return diagnostics.collect(() => runSimulation(scenario, { plan }))
      const { passing } = decodeOutcome(encodeOutcome(early.execute(seed)))
      return mode === 'early' ? [] : diagnostics.collect(() => early.adopt(passing!, plan))
    })
    const { hiddenFailure, idleFaults } = inline.getObservations()
    coverage.stop()
    return {
      runs,
      hiddenFailure,
      idleFaults: idleFaults.describe(2),
      unreached: coverage.describeUnreached(),
      handlers: handlers.getUses(),
      diagnostics: diagnostics.list(),
    }
  }
  return runInSlices(execute(), [])
}

it.each([false, true])('an early run leaves no mark on its test; fails: %s', async (fails) => {
  expect(await runSeeds('early', fails)).toStrictEqual(await runSeeds('never'))
})

it('an adopted run counts like one that was executed in its turn', async () => {
  const inTurn = await runSeeds('in turn')
  for (const [key, value] of Object.entries(await runSeeds('never')))
    expect(inTurn).not.toHaveProperty(key, value)
  expect(await runSeeds('adopted')).toStrictEqual(inTurn)
})

it("a fake's asynchronous method restarts the test only in its run's turn", async () => {
  const discoveries = new FakeDiscoveries()
  async function callFake(sim: Sim): Promise<void> {
    const store = sim.fake('store', { get: () => Promise.resolve(1) })
    await sim.sleep(1)
    await store.get()
  }
  function* executeTwice() {
    yield
    const getParts = () => ({ title: 'fake', until: ms(99) })
    const inline = new InlineScenario({ body: callFake, discoveries, getParts })
    const execute = () => runSimulation(inline.scenario, { seed: 1 }).verdict
    return [inline.withoutObservation(execute), discoveries.restartCause, execute()]
  }
  expect(await runInSlices(executeTwice(), [])).toEqual(['violated', null, 'violated'])
  expect(discoveries.restartCause).not.toBeNull()
})

it.for<[string, () => unknown]>([
  ['a matcher', () => expect.soft(1).toBe(2)],
  ['resolves', () => expect.soft(Promise.resolve(1)).resolves.toBe(2)],
])(
  'an early run with a soft failure of %s is left to the campaign',
  async ([, check], { task }) => {
    const failSoftly = (sim: Sim) => sim.sleep(1).then(check)
    function* execute() {
      yield
      const getParts = () => ({ title: 'soft', until: ms(99) })
      const inline = new InlineScenario({
        body: failSoftly,
        discoveries: new FakeDiscoveries(),
        getParts,
      })
      const coverage = new AssertionCoverage(failSoftly, false)
      const early = new EarlyRuns(inline, coverage, (options) =>
        runSimulation(inline.scenario, options),
      )
      const outcomes = [
        early.execute('1'),
        early.repeat(planOf(inline.scenario, 1)).identity?.verdict,
      ]
      coverage.stop()
      return outcomes
    }
    expect(await runInSlices(execute(), [])).toEqual([{}, 'passed'])
    expect([task.result?.state, task.result?.errors]).toEqual(['run', undefined])
  },
)

it.each([new (class Account {})(), () => {}])('a run whose state has %o is not sent', (value) => {
  const identity = { hash: 'a', verdict: 'passed', violations: [] } as const
  const passing = { run: { states: { n1: { value } }, measures: {} } } as never
  expect(decodeOutcome(encodeOutcome({ identity, passing }))).toEqual({ identity })
})

it.each(['0', '-1', '1.5', 'all'])('%s is refused as the number of jobs', (text) => {
  expect(() => parseJobs(text)).toThrow('LIGHTCONE_JOBS')
  expect(() => simulated({ jobs: Number(text) }, () => {})).toThrow('jobs')
})
