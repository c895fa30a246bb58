import { expect, it } from 'vitest'
import raft from '../../../scenarios/raft/verify/three-servers-two-terms-two-commands.ts'
import { countSavedSteps } from '../../search/verify/reduction/sleep-set-savings.ts'
import { paxosRegister } from '../../search/verify/stateright-models.ts'

it.each([
  ['Paxos with two clients', paxosRegister(), 7_000],
  ['Raft with its safety properties', raft, 50_000],
])('sleep sets reach the same states in %s', (_, model, savingMin) => {
  expect(countSavedSteps(model, {}, { states: 1_000_000 })).toBeGreaterThanOrEqual(savingMin)
})
