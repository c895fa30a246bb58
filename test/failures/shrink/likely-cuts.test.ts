import { expect, it } from 'vitest'
import {
  createCausalPastTest,
  cutAfterViolation,
  listOperationCuts,
} from '../../../src/failures/shrink/likely-cuts.ts'
import { shrink } from '../../../src/failures/shrink/shrink.ts'
import { at, crash, restart } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import { countedBoots, failingAfter, fewBoots } from './counted-boots.ts'
import { forgetfulVoters } from './forgetful-voters.ts'

it('cuts the faults after a violation, but not the end of an earlier one', () => {
  const faults = [at(ms(1), crash('n1')), at(ms(30), crash('n2')), at(ms(40), restart('n1'))]
  const plan = { ...planOf(forgetfulVoters, 1), faults }
  expect(cutAfterViolation(plan, ms(23), seconds(1))).toMatchObject({
    faults: [faults[0], faults[2]],
    until: ms(30),
  })
})

it('the causal past of a violation follows the messages that arrived before it', () => {
  const send = (from: string, to: string, sentAt: number, arrivals: number[]) => ({
    from,
    to,
    at: sentAt,
    arrivals,
    nth: 1,
    message: { type: 'ping' },
  })
  const sent = [
    send('a', 'b', 10, [5]),
    send('b', 'c', 20, [5]),
    send('d', 'c', 20, []),
    send('a', 'c', 25, [50]),
  ]
  const isInPast = createCausalPastTest(sent, { node: 'c', at: 30 })
  expect([isInPast('a', 10), isInPast('b', 20), isInPast('c', 30)]).toEqual([true, true, true])
  expect([isInPast('a', 11), isInPast('b', 21), isInPast('d', 0)]).toEqual([false, false, false])
})

it('tries no other seeds for a run that does not depend on its seed', () => {
  const { trials, minimal } = shrink(countedBoots, failingAfter(3), fewBoots.name)
  expect(minimal).toBe(true)
  expect(trials).toBeLessThan(80)
})

it('a second cut keeps the operations of a node that records no history', () => {
  const listCuts = (operations) =>
    listOperationCuts({ operations }, { history: [{ process: 'c1' }] }).map(
      (plan) => plan.operations,
    )
  expect(listCuts({ c1: [1, 2] })).toEqual([{ c1: [1] }])
  expect(listCuts({ c1: [1, 2], admin: [3] })).toEqual([
    { c1: [1], admin: [] },
    { c1: [1], admin: [3] },
  ])
})
