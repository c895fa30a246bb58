import { expect, it } from 'vitest'
import { ShrinkSession } from '../../../src/failures/shrink/shrink-session.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { createRounds } from '../steps/scenarios.ts'
import { forgetfulVoters } from './forgetful-voters.ts'

function createSession(stop = () => false) {
  return new ShrinkSession(forgetfulVoters, planOf(forgetfulVoters, 11), 'one leader a term', {
    stop,
  })
}

const listPlans = (session: ShrinkSession) => session.listResults().map(({ plan }) => plan)

it('gives the same result and trial count with and without interruptions', { tags: 'slow' }, () => {
  const [uninterrupted, interrupted] = [createSession(), createSession()]
  uninterrupted.resume()
  for (let budget = 50_000; !interrupted.isDone; budget *= 2) interrupted.resume(budget)
  expect(interrupted.trialCount).toBe(uninterrupted.trialCount)
  expect(listPlans(interrupted)).toEqual(listPlans(uninterrupted))
})

it('is not done if stopped, and its script gets shorter as it proceeds', () => {
  let left = 20
  const session = createSession(() => left-- <= 0)
  const before = session.scriptLength
  session.resume()
  expect(session.isDone).toBe(false)
  expect(session.scriptLength).toBeLessThan(before)
})

it('does not steer a plan whose shrinking stopped early', () => {
  const rounds = createRounds()
  const plan = planOf(rounds, 1)
  const options = { stop: () => true, stopSteering: () => false }
  const session = new ShrinkSession(rounds, plan, 'fits', options)
  session.resume()
  expect(listPlans(session)).toEqual([plan])
})
