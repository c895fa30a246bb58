import { describe, expect, it } from 'vitest'
import paxos from '../../course/editions/paxos.ts'
import raft from '../../course/editions/raft.ts'
import ring from '../../course/editions/ring.ts'
import twoPhaseCommit from '../../course/editions/two-phase-commit.ts'
import { cases } from '../cases.ts'
import { Edition, findViolations } from './edition.ts'

/** By region: the correct code, its mutation and the property that catches it. */
type Mutations = Record<string, [right: string, wrong: string, notices: string][]>

const raftMutations: Mutations = {
  'persistent-state': [["'votedFor', ", '', 'votes are kept']],
  'consistency-check': [['!== prevLogTerm', '=== undefined', 'log matching']],
  'delete-conflicts': [['splice(index - 1)', 'splice(index - 1, 1)', 'log matching']],
  'grant-vote': [
    [' && isFree', '', 'votes are kept'],
    [' && isUpToDate(server, lastLogIndex, lastLogTerm)', '', 'leader completeness'],
  ],
}

const paxosMutations: Mutations = {
  'stable-storage': [["'promised', ", '', 'promises are kept']],
  promise: [['n > process.promised', 'n !== process.promised', 'promises are kept']],
  'choose-value': [['value = proposal.value', '', 'agreement']],
  accept: [['if (n < process.promised) return', '', 'promises are kept']],
  learn: [['(accepted) => accepted === n', '() => true', 'agreement']],
}

const twoPhaseCommitMutations: Mutations = {
  'recover-coordinator': [["'abort'", "'commit'", 'AC3 commit only if all voted yes']],
  'collect-votes': [['=== others(ctx).length', '=== 2', 'AC3 commit only if all voted yes']],
  'decide-once': [['if (hasDecided(coordinator)) return', '', 'AC2 no reversal']],
  'dt-log': [["persistent: ['log']", 'persistent: []', 'AC5 all decide after repair']],
  'help-others': [['length === 0', "at(-1) !== 'commit'", 'AC1 agreement']],
  uncertain: [
    ["if (participant.log.at(-1) !== 'yes') return", 'return', 'AC5 all decide after repair'],
  ],
}

const ringMutations: Mutations = {
  points: [['copy = 1', 'copy = nodes.indexOf(node)', 'a node that joins only takes keys']],
  'preference-list': [[' && !list.includes(node)', '', 'each key is on N nodes']],
  quorums: [['R = 2', 'R = 1', 'linearizability']],
  'newest-wins': [
    ['if (compareVersions(cell, cells[key] ?? neverWritten) > 0)', '', 'linearizability'],
  ],
  'newest-of-answers': [[' && compareVersions(message.cell, newest) > 0', '', 'linearizability']],
}

describe.each([
  ['raft', raft, raftMutations],
  ['paxos', paxos, paxosMutations],
  ['two-phase-commit', twoPhaseCommit, twoPhaseCommitMutations],
  ['ring', ring, ringMutations],
] as const)('%s', (name, scenario, mutations) => {
  const edition = new Edition(name)
  it('satisfies its properties', () => {
    expect(findViolations(scenario, cases(30))).toEqual([])
  })

  it.each(
    Object.entries(mutations).flatMap(([region, all]) =>
      all.map((mutation) => [region, ...mutation] as const),
    ),
  )(
    '%s: replacing %s by %s is caught by %s',
    { tags: 'slow' },
    async (region, right, wrong, caughtBy) => {
      expect(findViolations(await edition.mutate(region, right, wrong), 60)).toContain(caughtBy)
    },
  )
})
