import { expect, it } from 'vitest'
import paxos from '../../scenarios/paxos/verify/two-proposers-three-acceptors.ts'
import { countSavedSteps } from '../verify/reduction/sleep-set-savings.ts'
import { paxosRegister } from '../verify/stateright-models.ts'

it.each([
  ['Paxos with two clients', paxosRegister(), 16_000],
  ['Paxos with exchangeable acceptors', paxos, 15_000],
])('sleep sets reach the same states in %s', (_, model, savingMin) => {
  const { symmetry = [] } = model.verify!
  const bounds = { states: 100_000, ...(symmetry.length > 0 && { symmetry }) }
  expect(countSavedSteps(model, {}, bounds)).toBeGreaterThanOrEqual(savingMin)
})
