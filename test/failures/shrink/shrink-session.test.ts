import { expect, it } from 'vitest'
import { ShrinkSession } from '../../../src/failures/shrink/shrink-session.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { forgetfulVoters } from './forgetful-voters.ts'

function createSession(stop = () => false) {
  return new ShrinkSession(forgetfulVoters, planOf(forgetfulVoters, 11), 'one leader a term', {
    stop,
  })
}

it('gives the same result and trial count with and without interruptions', { tags: 'slow' }, () => {
  const [uninterrupted, interrupted] = [createSession(), createSession()]
  uninterrupted.resume()
  for (let budget = 50_000; !interrupted.isDone; budget *= 2) interrupted.resume(budget)
  expect(interrupted.trialCount).toBe(uninterrupted.trialCount)
  expect(interrupted.getResult().plan).toEqual(uninterrupted.getResult().plan)
})

it('is not done if stopped, and its script gets shorter as it proceeds', () => {
  let left = 20
  const session = createSession(() => left-- <= 0)
  const before = session.scriptLength
  session.resume()
  expect(session.isDone).toBe(false)
  expect(session.scriptLength).toBeLessThan(before)
})
