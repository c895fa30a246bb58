import { ms } from 'lightcone'
import type { Sim } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { InlineScenario } from '../../../src/front-ends/simulated/inline-scenario.ts'
import { runInSlices } from '../../../src/front-ends/simulated/scheduling/time-slices.ts'
import { FakeDiscoveries } from '../../../src/real-code/inline/fakes/fake-discoveries.ts'
import { runSimulation, Simulation } from '../../../src/simulator/simulation/simulation.ts'

function withInlineScenario<Result>(use: (inline: InlineScenario) => Result): Promise<Result> {
  function* execute() {
    yield
    const body = (sim: Sim) => sim.sleep(ms(10))
    const getParts = () => ({ title: 'sleep', until: ms(99) })
    return use(new InlineScenario({ body, discoveries: new FakeDiscoveries(), getParts }))
  }
  return runInSlices(execute(), [])
}

const runSeed = (inline: InlineScenario) =>
  inline.captureRun(() => runSimulation(inline.scenario, { seed: 1 }))[1].state

it('settings add to those of an outer call, and end with their body even if it throws', async () => {
  const settings = await withInlineScenario((inline) => [
    ...inline.withRunSettings({ keepsOutput: true }, () => {
      const inner = inline.withRunSettings({ stackTraces: 'all' }, () => runSeed(inline))
      const fail = () => inline.withRunSettings({ exposesValues: true }, () => JSON.parse('{'))
      expect(fail).toThrow(SyntaxError)
      return [inner.settings, runSeed(inline).settings]
    }),
    runSeed(inline).settings,
  ])
  expect(settings).toEqual([{ keepsOutput: true, stackTraces: 'all' }, { keepsOutput: true }, {}])
})

it('a run that has finished still counts as finished after the next has begun', async () => {
  const [first, second] = await withInlineScenario((inline) => [runSeed(inline), runSeed(inline)])
  expect(first).not.toBe(second)
  expect([first!.isOver, first!.isFinished]).toEqual([true, true])
})

it('a run that another has interrupted stays over, although its simulation goes on', async () => {
  const phases = await withInlineScenario((inline) => {
    const simulation = new Simulation(inline.scenario, { seed: 1 })
    const [, { state }] = inline.captureRun(() => simulation.runUntil(ms(1)))
    while (state.phase === 'body') simulation.step()
    const interruptedIn = state.phase
    runSeed(inline)
    simulation.steps(10)
    return [interruptedIn, state.phase]
  })
  expect(phases).toEqual(['returned', 'released'])
})
