import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { seconds } from '../../../src/simulator/kernel/time.ts'
import { defineNode } from '../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import type { Plan } from '../../../src/simulator/simulation/scenario/plan.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { type Run, Simulation } from '../../../src/simulator/simulation/simulation.ts'
import { cases } from '../../cases.ts'
import { buildRandomScenario, randomScenarioSpec } from './random-scenarios.ts'

/** A run's result without its trace. */
function withoutTrace(run: Run): Omit<Run, 'trace'> {
  // Stack traces differ between the fast and slow paths.
  const violations = run.violations.map(({ stack: _, ...violation }) => violation)
  const { trace: _, ...rest } = { ...run, violations }
  return rest
}

const seed = fc.integer({ min: 1, max: 1_000_000 })

it('a random protocol gives the same run for a seed, whatever is recorded', {
  tags: 'slow',
}, async () => {
  const seen = new Set<string>()
  await fc.assert(
    fc.property(randomScenarioSpec, seed, (drawn, seed) => {
      const world = buildRandomScenario(drawn)
      const run = withoutTrace(simulate(world, { seed, deepHash: true }))
      seen.add(run.hash)
      expect(withoutTrace(simulate(world, { seed, deepHash: true }))).toEqual(run)
      expect(withoutTrace(simulate(world, { seed, deepHash: true, states: 'immutable' }))).toEqual(
        run,
      )
      expect(withoutTrace(simulate(world, { seed, deepHash: true, record: true }))).toEqual(run)
      const both = simulate(world, { seed, deepHash: true, record: true, states: 'immutable' })
      expect(withoutTrace(both)).toEqual(run)
    }),
    { numRuns: cases(40) },
  )
  expect(seen.size).toBeGreaterThan(cases(35))
})

it('ordinary messages behave the same on the fast and slow paths', { tags: 'slow' }, async () => {
  await fc.assert(
    fc.property(randomScenarioSpec, seed, (drawn, seed) => {
      const world = buildRandomScenario(drawn)
      // `recordSent` disables the fast send path, and immutable states the fast delivery path.
      const {
        sent: _sent,
        healedAt: _healedAt,
        ...long
      } = simulate(world, { seed, recordSent: true, states: 'immutable' })
      expect(withoutTrace(simulate(world, { seed }))).toEqual(withoutTrace(long))
    }),
    { numRuns: cases(200) },
  )
})

it('a random protocol runs the same from its plan as from the seed that drew the plan, through JSON', {
  tags: 'slow',
}, async () => {
  await fc.assert(
    fc.property(randomScenarioSpec, seed, (drawn, seed) => {
      const world = buildRandomScenario(drawn)
      const run = withoutTrace(simulate(world, { seed, deepHash: true }))
      const plan = JSON.parse(JSON.stringify(run.plan)) as Plan
      expect(withoutTrace(simulate(world, { plan, deepHash: true }))).toEqual(run)
    }),
    { numRuns: cases(25) },
  )
})

it('a random protocol runs the same step by step', async () => {
  await fc.assert(
    fc.property(randomScenarioSpec, seed, (drawn, seed) => {
      const world = buildRandomScenario(drawn)
      const run = withoutTrace(simulate(world, { seed, deepHash: true }))
      const simulation = new Simulation(world, { seed, deepHash: true })
      while (simulation.step());
      expect(withoutTrace(simulation.run())).toEqual(run)
    }),
    { numRuns: cases(20) },
  )
})

it('a lazy trace equals an eagerly recorded one, however the run ended', {
  tags: 'slow',
}, async () => {
  let stopped = 0
  await fc.assert(
    fc.property(
      randomScenarioSpec,
      seed,
      fc.nat({ max: 400_000 }),
      fc.boolean(),
      (drawn, seed, until, isPlain) => {
        const world = buildRandomScenario(drawn)
        const judged = { ...world, holds: world.violates, violates: [] }
        const options = {
          seed,
          until,
          record: true,
          states: isPlain ? 'plain' : 'immutable',
        } as const
        const run = simulate(judged, options)
        if (run.violations.length > 0) stopped++
        const simulation = new Simulation(judged, options)
        simulation.runUntil(world.until)
        expect([...run.trace!.events]).toEqual([...simulation.finish().trace!.events])
      },
    ),
    { numRuns: 40 },
  )
  expect(stopped).toBeGreaterThan(0)
})

it('a lazy trace throws if the rerun diverges', () => {
  let lives = 1
  const forgetful = defineNode<{ lives: number }, { type: 'late' }>('forgetful', {
    initial: () => ({ lives: 0 }),
    boot: (_state, ctx) => ctx.send(ctx.self, { type: 'late' }),
    on: {
      late(_state, _message, ctx) {
        for (let life = 0; life < lives; life++) ctx.note('alive')
        lives--
      },
    },
  })
  const world = scenario({ title: 'A life outside', nodes: { n1: forgetful() }, until: seconds(1) })
  const { trace } = simulate(world, { seed: 1, record: true })
  expect(() => trace!.events.at(0)).toThrow(
    /^Expected the run to be identical when it was repeated/,
  )
})

it('every message of a random protocol is accounted for: sent + duplicated = delivered + dropped + in flight', {
  tags: 'slow',
}, async () => {
  let sent = 0
  const dropped = new Set<string>()
  await fc.assert(
    fc.property(randomScenarioSpec, seed, fc.nat({ max: 200_000 }), (drawn, seed, until) => {
      const world = buildRandomScenario(drawn)
      const { stats } = simulate(world, { seed, until })
      let lost = 0
      for (const counts of Object.values(stats.messages)) {
        expect(counts.sent + counts.duplicated).toBe(
          counts.delivered + counts.dropped + counts.inFlight,
        )
        sent += counts.sent
        lost += counts.dropped
      }
      expect(Object.values(stats.dropped).reduce((sum, count) => sum + count)).toBe(lost)
      for (const [reason, count] of Object.entries(stats.dropped))
        if (count > 0) dropped.add(reason)
    }),
    { numRuns: 80 },
  )
  expect(sent).toBeGreaterThan(10_000)
  expect([...dropped].sort()).toEqual([
    'corrupted',
    'crashed before sending',
    'cut in flight',
    'loss',
    'node down',
    'partition',
  ])
})
