import { expect, test } from 'vitest'
import swarm from '../../../scenarios/paxos/swarm-test.ts'
import { itPassesScenarios } from '../passing-scenarios.ts'
import { findPlantedBug } from '../planted-in-swarm.ts'

itPassesScenarios('paxos', { 'swarm-test': 60, 'single-decree-swarm-test': 60 })

test('the swarm finds leader-learns-from-a-late-catch-up', { tags: 'slow' }, () => {
  const property = 'a leader learns only its own proposals'
  expect(findPlantedBug(swarm, 'leader-learns-from-a-late-catch-up')).toEqual([
    property,
    property,
    property,
  ])
})
