import { describe, expect, it } from 'vitest'
import {
  brokenOnPurpose,
  flexible,
  grid,
  hierarchical,
  listed,
  majority,
  type Quorums,
  weighted,
} from '../../../../src/entries/quorums.ts'
import {
  cluster,
  multiPaxos,
  paxos,
  raft,
  scenario,
  seconds,
  simulate,
} from '../../../../src/lightcone.ts'

const servers = ['n1', 'n2', 'n3', 'n4']
const rows = [
  ['n1', 'n2'],
  ['n3', 'n4'],
]
const run = (nodes: ReturnType<typeof cluster>) =>
  simulate(scenario({ title: 'Four servers', nodes, until: seconds(1) }), { seed: 1 }).verdict

describe('invalid quorums', () => {
  it.each<[string, Quorums, string]>([
    [
      'sizes',
      flexible({ servers, phase1: 2, phase2: 2 }),
      '[n1, n2] and [n3, n4] have no server in common',
    ],
    ['a list', listed([['n1']], [['n2', 'n3']]), '[n1] and [n2, n3] have no server in common'],
    ['a size', flexible({ servers, phase1: 5, phase2: 2 }), 'sizes from 1 to 4'],
    ['nobody', majority([]), 'to name servers, got none'],
    ['names', hierarchical([['n1', 'n2'], ['n1']]), 'to name each server once, got n1 twice'],
    ['weights', weighted({ n1: 1, n2: -1 }), 'whole weights, 0 or more, got -1 for n2'],
    ['no weight', weighted({ n1: 0 }), 'to give some server a weight above 0'],
    [
      'a ragged grid',
      grid([['n1', 'n2'], ['n3']]),
      'rows of one length, got one of 2 and one of 1',
    ],
    [
      'a grid with an empty row',
      grid([[], ['n1']]),
      'rows of one length, got one of 0 and one of 1',
    ],
    ['an empty list', listed([[]], [['n1']]), 'none of them empty'],
  ])('are rejected with an explanation: %s', (_name, quorums, message) => {
    expect(() => run(cluster(4, paxos({ quorums })))).toThrow(message)
    expect(() => run(cluster(4, multiPaxos({ quorums })))).toThrow(message)
    expect(() => raft({ quorums })).toThrow(message)
  })

  it('are accepted when marked brokenOnPurpose', () => {
    const quorums = brokenOnPurpose(flexible({ servers, phase1: 2, phase2: 2 }))
    expect(run(cluster(4, paxos({ quorums })))).toBe('passed')
    expect(run(cluster(4, raft({ quorums })))).toBe('passed')
  })

  it('include disjoint election quorums for Raft, but not for Paxos', () => {
    expect(run(cluster(4, paxos({ quorums: grid(rows) })))).toBe('passed')
    expect(() => raft({ quorums: grid(rows) })).toThrow(
      'each could elect a leader in the same term',
    )
    expect(run(cluster(4, raft({ quorums: grid(rows, { crossed: true }) })))).toBe('passed')
  })

  it('include those that name other servers than the protocol options', () => {
    expect(() => raft({ quorums: majority(servers), members: servers })).toThrow(
      'leave members out',
    )
    expect(() => run(cluster(4, paxos({ quorums: majority(servers), acceptors: ['n1'] })))).toThrow(
      'to name the acceptors n1, got n1, n2, n3, n4',
    )
  })
})
