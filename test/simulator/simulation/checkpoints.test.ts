import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import orderComesAgain from '../../../scenarios/authentication/a-recorded-order-comes-again.ts'
import oldConnection from '../../../scenarios/connections/a-follower-counts-what-came-over-an-old-connection.ts'
import { crashes } from '../../../src/simulator/faults/generators/crashes.ts'
import { percent } from '../../../src/simulator/kernel/probability.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import type { Disconnected } from '../../../src/simulator/node/connection.ts'
import { defineNode, defineProgram } from '../../../src/simulator/node/define-node.ts'
import { Checkpoint, Checkpoints } from '../../../src/simulator/simulation/checkpoints.ts'
import { noCrash } from '../../../src/simulator/simulation/properties/property-checker.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { type Run, Simulation } from '../../../src/simulator/simulation/simulation.ts'
import { cases } from '../../cases.ts'
import { buildRandomScenario, randomScenarioSpec } from './random-scenarios.ts'

type Talk = Disconnected | { type: 'ask' | 'answer'; value: number }

const server = defineNode<{ asked: number }, Talk>('server', {
  initial: () => ({ asked: 0 }),
  on: {
    ask(state, { value }, ctx) {
      state.asked++
      ctx.reply({ type: 'answer', value: value + 1 })
    },
    disconnected() {},
  },
})

const caller = defineProgram<{ value: number; connections: string[] }, Talk>('caller', {
  initial: () => ({ value: 0, connections: [] }),
  *run(state, ctx) {
    while (state.value < 100) {
      const connection = ctx.connect('server')
      state.connections.push(connection)
      for (let answer: Talk | null = null; ;) {
        answer = yield* ctx.call(connection, { type: 'ask', value: state.value }, ms(500))
        if (answer?.type !== 'answer') break
        state.value = answer.value
      }
      ctx.close(connection)
    }
  },
})

const askingOverConnections = scenario({
  title: 'Two programs ask over connections',
  nodes: { server: server(), alice: caller(), bob: caller() },
  network: { loss: percent(2) },
  faults: [crashes({ every: ms(500), downFor: [ms(1), ms(100)], atMost: 3 })],
  until: seconds(2),
})

/** The fields that two identical runs share, excluding property results. */
function getOutcome({ events, endedAt, hash, stats, history }: Run): unknown {
  return { events, endedAt, hash, stats, history }
}

describe('a checkpoint', () => {
  it('resumes like the original run, any number of times', { tags: 'slow' }, async () => {
    let taken = 0
    await fc.assert(
      fc.property(
        randomScenarioSpec,
        fc.nat(),
        fc.nat(300),
        fc.nat(300),
        fc.boolean(),
        (drawn, seed, first, then, immutable) => {
          const scenario = {
            ...buildRandomScenario(drawn),
            holds: [],
            violates: [noCrash],
            reaches: [],
          }
          const states = immutable ? 'immutable' : 'plain'
          const simulation = new Simulation(scenario, {
            seed,
            states,
            rewindable: true,
            deepHash: true,
          })
          for (let step = 0; step < first; step++) simulation.step()
          const early = Checkpoint.tryCreate(first, simulation)
          for (let step = 0; step < then; step++) simulation.step()
          const late = early && Checkpoint.tryCreate(first + then, simulation, early)
          const run = simulation.run()
          expect(run.hash).toBe(simulate(scenario, { seed, deepHash: true }).hash)
          for (const checkpoint of [early, late, early, late]) {
            if (checkpoint === null) continue
            taken++
            expect(getOutcome(checkpoint.resume().run())).toEqual(getOutcome(run))
          }
        },
      ),
      { numRuns: cases(60) },
    )
    expect(taken).toBeGreaterThan(cases(100))
  })

  it.each([
    ['messages on their way over connections', oldConnection],
    ['somebody in the network', orderComesAgain],
    ['programs that wait for an answer over a connection', askingOverConnections],
  ])('preserves %s', { tags: 'slow' }, (_what, testScenario) => {
    const scenario: Scenario = { ...testScenario, holds: [], violates: [noCrash], reaches: [] }
    const simulation = new Simulation(scenario, { seed: 1, rewindable: true, deepHash: true })
    const checkpoints: Checkpoint[] = []
    for (let step = 0; simulation.step(); step++)
      if (step % 37 === 0)
        checkpoints.push(Checkpoint.tryCreate(step, simulation, checkpoints.at(-1))!)
    const run = simulation.run()
    expect(checkpoints.length).toBeGreaterThan(5)
    for (const checkpoint of checkpoints)
      expect(getOutcome(checkpoint.resume().run())).toEqual(getOutcome(run))
  })
})

describe('the checkpoints of a run', () => {
  it('are spaced further apart as it gets longer', { tags: 'slow' }, async () => {
    const positions: number[] = []
    const checkpoints = new Checkpoints(2)
    const [drawn] = await fc.sample(randomScenarioSpec, { numRuns: 1, seed: 1 })
    const simulation = new Simulation(buildRandomScenario(drawn!), { seed: 1, rewindable: true })
    for (let position = 0; position < 20_000; position++) {
      checkpoints.takeIfDue(position, simulation)
      const last = checkpoints.findLatest(() => true)?.position
      if (last !== undefined && last !== positions.at(-1)) positions.push(last)
      expect(checkpoints.findLatest((checkpoint) => checkpoint.position > position)).toBeNull()
    }
    expect(positions).toEqual([1536, 3072, 4608, 6912, 10_368, 15_552])
    expect(checkpoints.findLatest(({ position }) => position <= 5000)!.position).toBe(4608)
  })
})
