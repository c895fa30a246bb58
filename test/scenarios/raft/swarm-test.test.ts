import { expect, test } from 'vitest'
import swarm from '../../../scenarios/raft/swarm-test.ts'
import { itPassesScenarios } from '../passing-scenarios.ts'
import { findPlantedBug } from '../planted-in-swarm.ts'

itPassesScenarios('raft', { 'swarm-test': 60 })

test.each([
  ['echoes-rounds-of-older-terms', 'confirmed rounds were sent'],
  ['votes-during-a-lease', 'no vote during a lease'],
])('the swarm finds %s', { tags: 'slow' }, (bug, property) => {
  expect(findPlantedBug(swarm, bug)).toEqual([property, property, property])
})
