import { expect, it } from 'vitest'
import { flexible } from '../../../src/entries/quorums.ts'
import { searchStates } from '../../protocols/problems/quorums/flexible-paxos.ts'

it('Flexible Paxos has the states of MCFPaxosTwoAcc: 3 values and 3 ballots, where one promises and both accept', () => {
  const acceptors = ['a1', 'a2']
  const quorums = flexible({ servers: acceptors, phase1: 1, phase2: 2 })
  expect(searchStates({ quorums, acceptors, values: 3, ballots: 3 })).toEqual({ states: 36_953 })
})

it('two of three promise and one accepts: the specification disagrees after 10 steps', () => {
  const acceptors = ['a1', 'a2', 'a3']
  const quorums = flexible({ servers: acceptors, phase1: 2, phase2: 1 })
  expect(searchStates({ quorums, acceptors, values: 2, ballots: 2 })).toEqual({
    disagreesAfter: 10,
  })
})
