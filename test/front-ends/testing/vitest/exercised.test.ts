import { defineNode, sometimes } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import '../../../../src/front-ends/testing/vitest.ts'
import { batchFromRun, emptyBatch, mergeBatches } from '../../../../src/search/campaign/batch.ts'
import { ms } from '../../../../src/simulator/kernel/time.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'
import lock, { client, lockIsHeld, mutualExclusion, persistentLock } from '../lock-server.ts'
import { messageOf } from './message-of.ts'

const run = simulate(persistentLock, { seed: 1 })
const brief = simulate(persistentLock, { seed: 1, until: ms(1) })

it('a run has exercised its reached notes, checked properties and injected faults', () => {
  expect(run).toHaveExercised('a client holds the lock')
  expect(run).toHaveExercised(lockIsHeld)
  expect(run).toHaveExercised(mutualExclusion)
  expect(run).toHaveExercised('crash')
  expect(brief).not.toHaveExercised('a client holds the lock')
})

it('a batch, or the seeds of a scenario, have exercised what one of their runs did', () => {
  const batch = mergeBatches(emptyBatch(lock), batchFromRun(lock, simulate(lock, { seed: 1 })))
  expect(batch).toHaveExercised('crash')
  expect(lock).toHaveExercised(lockIsHeld, { seeds: 3 })
})

it.for([
  ['false', () => false],
  ['a list', (clients) => clients.map(() => null)],
])('a goal is evaluated although the scenario has one of its name: %s', ([, isReached]) => {
  const goal = sometimes(lockIsHeld.name, client, isReached)
  expect(lock).not.toHaveExercised(goal, { seeds: 3 })
  expect(run).not.toHaveExercised(goal)
  expect(run).toHaveExercised(sometimes(lockIsHeld.name, client, () => true))
})

it('the runs of an inline test match a goal by its name', { tags: 'slow' }, async () => {
  const idle = defineNode('idle', { initial: () => ({}), on: {} })
  const createGoal = () => sometimes('has started', idle, () => true)
  const runs = await simulated({ seeds: 2, corpus: false, reaches: [createGoal()] }, (sim) => {
    sim.node('a', idle())
  })
  expect(runs[0]).toHaveExercised(createGoal())
  expect(runs[1]).toHaveExercised(createGoal())
})

it('the failure message lists what was exercised', () => {
  expect(messageOf(() => expect(brief).toHaveExercised('crash'))).toBe(
    "Expected 'crash' to have been exercised, but it never was. Exercised:\n  mutual exclusion (2)\n  nobody holds the lock (1)",
  )
  expect(messageOf(() => expect(run).not.toHaveExercised('a client holds the lock'))).toBe(
    "Expected 'a client holds the lock' not to have been exercised, but it was, once.",
  )
})

it('a typo lists the nearest names, with .not as without', () => {
  const nearest =
    /^Expected .*, got 'a client hold the lock'\. The nearest: 'a client holds the lock', 'nobody holds the lock'/
  expect(messageOf(() => expect(run).toHaveExercised('a client hold the lock'))).toMatch(nearest)
  expect(messageOf(() => expect(run).not.toHaveExercised('a client hold the lock'))).toMatch(
    nearest,
  )
})
