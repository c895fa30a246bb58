import { expect, test } from 'vitest'
import commitsOlderTermByCount from '../../../../scenarios/raft/bugs/commits-older-term-by-count.ts'
import countsVotesAsAList from '../../../../scenarios/raft/bugs/counts-votes-as-a-list.ts'
import matchIndexFromLastRequest from '../../../../scenarios/raft/bugs/match-index-from-last-request.ts'
import type { Property, RaftServer, Scenario } from '../../../../src/lightcone.ts'
import {
  defineNode,
  electionSafety,
  everyServerCatchesUp,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  raft,
  raftSafety,
  raftStateMachineSafety,
  scenario,
  simulate,
  verify,
} from '../../../../src/lightcone.ts'
import type { Entry } from '../../../../src/protocols/raft/messages.ts'
import { resolveRaftOptions } from '../../../../src/protocols/raft/options.ts'
import { raftProperties } from '../../../../src/protocols/raft/properties/properties.ts'
import { newServer } from '../../../../src/protocols/raft/raft.ts'
import type { Role } from '../../../../src/protocols/raft/state.ts'

const noOps = (...terms: number[]): Entry[] => terms.map((term) => ({ term, type: 'noOp' }))
const leaderRole: Role = {
  type: 'leader',
  noOpIndex: 1,
  progress: [],
  round: 0,
  waiting: [],
  reads: [],
  change: null,
  transfer: null,
  mayUseLease: true,
}

/**
 * Feeds a sequence of server states to a property, and returns its result for the last. The earlier
 * ones must pass.
 */
function verdict(
  property: Property,
  ...steps: readonly (readonly [id: string, state: Partial<RaftServer>])[]
) {
  const nodes = ['n1', 'n2'].map((id, index) => ({
    id,
    index,
    kind: raft.kind,
    up: true,
    state: newServer(resolveRaftOptions({})),
  }))
  const monitor = property.monitor(nodes)
  const sentences = steps.map(([id, state]) => {
    const node = nodes.find((one) => one.id === id)!
    Object.assign(node.state, state)
    return monitor.changed!(node, 0)
  })
  expect(sentences.slice(0, -1).filter((sentence) => sentence !== null)).toEqual([])
  return sentences.at(-1)
}

test('election safety: detects two leaders in one term, and allows them in different terms (Figure 3)', () => {
  const first = ['n1', { currentTerm: 2, role: leaderRole }] as const
  expect(verdict(electionSafety, first, ['n2', { currentTerm: 2, role: leaderRole }])).toBe(
    'n1 and n2 both became leader in term 2',
  )
  expect(verdict(electionSafety, first, ['n2', { currentTerm: 3, role: leaderRole }])).toBeNull()
})

test('leader append-only: detects a leader that deletes or replaces an entry, and allows a follower to (Figure 3)', () => {
  const before = ['n1', { currentTerm: 2, role: leaderRole, log: noOps(1, 1, 2) }] as const
  expect(verdict(leaderAppendOnly, before, ['n1', { log: noOps(1, 1) }])).toMatch(
    /entries up to 3, and now up to 2/,
  )
  expect(verdict(leaderAppendOnly, before, ['n1', { log: noOps(1, 1, 1, 2) }])).toMatch(
    /replaced its entry 3/,
  )
  expect(verdict(leaderAppendOnly, before, ['n1', { log: noOps(1, 1, 2, 2) }])).toBeNull()
  const follower: Role = { type: 'follower', leader: null }
  expect(verdict(leaderAppendOnly, before, ['n1', { role: follower, log: noOps(1) }])).toBeNull()
})

test('log matching: detects different entries or predecessors at the same index and term (Figure 3)', () => {
  const before = ['n1', { log: noOps(1, 2) }] as const
  expect(
    verdict(logMatching, before, ['n2', { log: [...noOps(1), { term: 2, type: 'register' }] }]),
  ).toMatch(/^n2 has .* at index 2, where n1 has/)
  expect(verdict(logMatching, before, ['n2', { log: noOps(2, 2) }])).toMatch(
    /n2 has an entry of term 2, and n1 one of term 1/,
  )
  expect(verdict(logMatching, before, ['n2', { log: noOps(1, 3) }])).toBeNull()
})

test('leader completeness: detects a later leader without a committed entry, before and after the commit (Figure 3)', () => {
  const commits = [
    'n1',
    { currentTerm: 2, role: leaderRole, log: noOps(1, 2), commitIndex: 2 },
  ] as const
  const later = (...terms: number[]) =>
    ['n2', { currentTerm: 3, role: leaderRole, log: noOps(...terms) }] as const
  expect(verdict(leaderCompleteness, commits, later(1, 1, 3))).toMatch(
    /n2 leads term 3 without entry 2 of term 2/,
  )
  expect(verdict(leaderCompleteness, later(1, 3), commits)).toMatch(
    /n2 leads term 3 without entry 2 of term 2/,
  )
  expect(verdict(leaderCompleteness, commits, later(1, 2, 3))).toBeNull()
})

test('state machine safety: detects different entries applied at the same index (Figure 3)', () => {
  const first = ['n1', { log: noOps(1, 2), lastApplied: 2 }] as const
  expect(
    verdict(raftStateMachineSafety, first, ['n2', { log: noOps(1, 1), lastApplied: 2 }]),
  ).toMatch(/at index 2/)
  expect(
    verdict(raftStateMachineSafety, first, ['n2', { log: noOps(1, 1), lastApplied: 1 }]),
  ).toBeNull()
})

test('state machine safety: entries are compared as data, whether or not they are one object', () => {
  const entry = (value: number): Entry => ({
    term: 1,
    type: 'command',
    session: 's1',
    sequence: 1,
    command: value,
  })
  const first: [string, Partial<RaftServer>] = ['n1', { log: [entry(1)], lastApplied: 1 }]
  expect(
    verdict(raftStateMachineSafety, first, ['n2', { log: [entry(1)], lastApplied: 1 }]),
  ).toBeNull()
  expect(
    verdict(raftStateMachineSafety, first, ['n2', { log: [entry(2)], lastApplied: 1 }]),
  ).toMatch(/^n2 applied .*"command":2.* at index 1, where n1 had applied .*"command":1/)
})

test.each([commitsOlderTermByCount, countsVotesAsAList, matchIndexFromLastRequest])(
  'skipping unchanged servers does not change the results of the Figure 3 properties: $title',
  { tags: 'slow' },
  (buggy) => {
    const watched: Scenario = { ...buggy, holds: [], violates: raftSafety }
    const always = raftSafety.map(({ news: _, ...property }) => property)
    const atAnyNews = raftSafety.map(({ reads: _reads, unread: _unread, ...property }) => property)
    for (let seed = 1; seed <= 20; seed++) {
      const { violations, properties, events } = simulate(watched, { seed })
      const all = simulate({ ...watched, violates: always }, { seed })
      expect(all.violations).toEqual(violations)
      // A property whose inputs have not changed is skipped, but counted as if it had been
      // evaluated.
      const looking = simulate({ ...watched, violates: atAnyNews }, { seed })
      expect(looking).toMatchObject({ violations, properties })
      // Change detection avoids a substantial share of the evaluations.
      expect(properties[0]!.exercised).toBeLessThan(all.properties[0]!.exercised / 1.5)
      expect(all.properties[0]!.exercised).toBeLessThanOrEqual(events)
    }
  },
)

const createOwnServer = () => ({
  role: { type: 'follower' },
  currentTerm: 2,
  votedFor: null,
  log: [1, 1, 1].map((term) => ({ term, command: 'a' })),
  commitIndex: 0,
  lastApplied: 0,
})

test.each<[string, string, (server: ReturnType<typeof createOwnServer>) => unknown]>([
  ['election safety', 'a role that is mutated', ({ role }) => (role.type = 'leader')],
  ['log matching', 'an overwritten entry', ({ log }) => (log[1] = { term: 2, command: 'a' })],
  ['log matching', 'another command', ({ log }) => (log[2] = { term: 1, command: 'b' })],
  ['log matching', 'a mutated term', ({ log }) => (log[0]!.term = 2)],
  ['log matching', 'a mutated command', ({ log }) => (log[0]!.command = 'b')],
])('%s of another implementation detects %s', (property, _, edit) => {
  const server = defineNode<ReturnType<typeof createOwnServer>, never, object, 'edit'>('server', {
    initial: createOwnServer,
    boot: (_state, ctx) => ctx.after(1, 'edit'),
    timeout: {
      edit(state) {
        edit(state)
      },
    },
  })
  const edited = scenario({
    title: 'Two servers change their states',
    nodes: { n1: server(), n2: server() },
    until: 10,
    holds: raftProperties(server),
    verify: {},
  })
  expect(simulate(edited, { seed: 1 }).violations).toMatchObject([{ property }])
  expect(verify(edited).violations).toMatchObject([{ property, replays: true }])
})

test('servers must catch up with the latest leader, and not with a deposed one', () => {
  const ids = ['n1', 'n2']
  const nodes = ids.map((id, index) => {
    const state = newServer(resolveRaftOptions({ members: ids }))
    Object.assign(state, { role: leaderRole, currentTerm: 2 - index, lastApplied: 2 - index })
    return { id, index, kind: raft.kind, up: true, state }
  })
  const monitor = everyServerCatchesUp().monitor(nodes)
  monitor.healed!(0)
  expect(monitor.ended!({ at: 1, history: [], notes: new Map() })).toMatch(/n2 has applied 1 of 2/)
})
