import { expect, it } from 'vitest'
import { grantsAreHonoured } from '../../../../scenarios/redlock/grant-properties.ts'
import {
  at,
  cluster,
  crash,
  guardedStore,
  lockWorker,
  ms,
  type Property,
  type Scenario,
  scenario,
  seconds,
  simulate,
} from '../../../../src/engine.ts'
import { redlock, redlockBugs, redlockCluster } from '../../../../src/entries/redlock.ts'
import { importScenario } from '../../../scenarios/scenario-paths.ts'

const { nodes, client, liveness } = redlockCluster({ servers: 3 })

function findViolation(holds: readonly Property[], crashed: readonly string[]) {
  const workers = cluster(2, lockWorker(redlock)({ service: client, store: 'store' }), 'w')
  const subject = scenario({
    title: 'Instances are down',
    nodes: { ...nodes, ...workers, store: guardedStore() },
    faults: crashed.map((id) => at(0, crash(id))) as Scenario['faults'],
    until: seconds(1),
    holds,
  })
  return simulate(subject, { seed: 1 }).violations[0]
}

it('liveness fails without a majority of the instances, and only then', () => {
  expect(findViolation(liveness, ['r1'])).toBeUndefined()
  expect(findViolation(liveness, ['r1', 'r2'])?.property).toBe('a lock is granted')
})

const checkGrants = (instances: number) =>
  grantsAreHonoured({ instances, drift: 0, every: ms(50), persist: 0 })

it('grantsAreHonoured fails for a write without the grants of a majority', () => {
  expect(findViolation([checkGrants(3)], ['r1'])).toBeUndefined()
  expect(findViolation([checkGrants(4)], ['r1'])?.message).toContain('2 of 4')
})

it.each(Object.keys(redlockBugs))('grantsAreHonoured finds %s', async (bug) => {
  const checked = { ...(await importScenario(`redlock/bugs/${bug}`)), violates: [] }
  const { violations } = simulate({ ...checked, holds: [checkGrants(1)] }, { seed: 1 })
  expect(violations[0]?.property).toBe('grants are honoured')
})
