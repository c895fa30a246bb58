import {
  coordinator,
  defineVariant,
  followersKeepEntries,
  membershipService,
  multiPaxos,
  multiPaxosSwarmTest,
  participant,
  paxos,
  paxosSwarmTest,
  raft,
  raftSwarmTest,
  readsAreConfirmed,
  simulate,
  storeNode,
  storeSwarmTest,
  twoPhaseCommitSwarmTest,
  UsageError,
  withParameters,
} from 'lightcone'
import { expect, it } from 'vitest'
import * as bugs from '../../bench/bugs/variants.ts'
import { PlayableScenario } from '../../src/failures/recording/playable-scenario.ts'
import { listSeeds, runCampaign } from '../../src/search/campaign/campaign.ts'
import { GuidedSearch } from '../../src/search/guided/guided-search.ts'

/** A variant that wraps every handler, and changes nothing. */
function wrapAll(base) {
  const wrap = (handlers) =>
    Object.fromEntries([...handlers.keys()].map((name) => [name, (...args) => args.at(-1)()]))
  const { on, timeout } = base.definition
  return defineVariant(base, {
    on: wrap(on),
    timeout: wrap(timeout),
    boot: (_state, _ctx, next) => next(),
  })
}

function findViolatedProperty(swarm) {
  for (let seed = 1; seed <= 200; seed++) {
    const [violation] = simulate(swarm, { seed }).violations
    if (violation) return violation.property
  }
  return null
}

it.each([
  ['Raft', raftSwarmTest, [raft]],
  ['Paxos', paxosSwarmTest, [paxos]],
  ['Multi-Paxos', multiPaxosSwarmTest, [multiPaxos]],
  ['two-phase commit', twoPhaseCommitSwarmTest, [participant, coordinator]],
  ['the store', storeSwarmTest, [storeNode, membershipService]],
])('a variant of %s that changes nothing has the same runs', (_name, createTest, kinds) => {
  const run = simulate(createTest(...kinds.map(wrapAll)), { seed: 3, messages: 'checked' })
  expect(run.violations).toEqual([])
  expect(run.diagnostics).toBeUndefined()
  expect(run.hash).toBe(simulate(createTest(), { seed: 3 }).hash)
})

it.each([
  ['isUpToDate', raft, raftSwarmTest, () => true, 'votes are for current logs'],
  ['isElected', raft, raftSwarmTest, () => true, 'leaders have votes'],
  [
    'commitIndex',
    raft,
    raftSwarmTest,
    ({ log, snapshot }) => snapshot.lastIndex + log.length,
    'majorities commit',
  ],
  ['mayChangeMembership', raft, raftSwarmTest, () => false, 'every change is answered'],
  ['isConfirmed', raft, raftSwarmTest, () => false, 'every operation returns'],
  ['mayAccept', paxos, paxosSwarmTest, () => true, 'promises are kept'],
  ['valueToPropose', paxos, paxosSwarmTest, (_accepted, own) => own, 'one value is chosen'],
])('a wrong rule %s is found', { tags: 'slow' }, (name, base, createTest, rule, property) => {
  const variant = defineVariant(base, { rules: { [name]: rule } })
  expect(findViolatedProperty(createTest(variant))).toBe(property)
})

it.each([
  ['halfConfirmsRead', raftSwarmTest, readsAreConfirmed.name],
  ['removalsOverlap', raftSwarmTest, 'leader completeness'],
  ['offsetNeverRewinds', raftSwarmTest, 'every server catches up'],
  ['learnsAnyBallot', multiPaxosSwarmTest, 'same log, same state'],
  ['reusesIds', twoPhaseCommitSwarmTest, 'aborts are justified'],
])('the bug %s is found', { tags: 'slow' }, (name, createTest, property) => {
  expect(findViolatedProperty(createTest({ ...bugs }[name]))).toBe(property)
})

it.each([
  ['a variant of another protocol', [bugs.learnsAnyBallot]],
  ['a node instead of its kind', [bugs.unionElects()]],
  ['undefined', [undefined]],
  ['two variants of one kind', [bugs.unionElects, bugs.removalsOverlap]],
])('a swarm test refuses %s', (_name, variants) => {
  expect(() => raftSwarmTest(...variants)).toThrow(UsageError)
})

it.each([
  ['snapshotDropsSuffix', followersKeepEntries.name],
  ['unionElects', 'leaders have votes'],
])("the first guided runs of Raft's swarm test find %s", { tags: 'slow' }, (name, property) => {
  const search = new GuidedSearch(raftSwarmTest({ ...bugs }[name]))
  const violated = []
  for (let number = 1; number <= 100 && !violated.includes(property); number++)
    violated.push(search.run(number).failingRun?.violations[0].property)
  expect(violated).toContain(property)
})

it('a Multi-Paxos leader that counts a response for a later round is found', {
  tags: 'slow',
}, () => {
  const variant = defineVariant(multiPaxos, {
    on: {
      heartbeatHeard: (state, message, _ctx, next) =>
        next(state, { ...message, round: message.round + 1 }),
    },
  })
  expect(findViolatedProperty(multiPaxosSwarmTest(variant))).toBe('reads are confirmed')
})

it("Raft applies a variant's rule commitIndex even if no majority has an entry", () => {
  const variant = defineVariant(raft, {
    rules: { commitIndex: ({ commitIndex }, { noOpIndex }) => Math.max(commitIndex, noOpIndex) },
    on: { appendEntries() {} },
  })
  const swarm = withParameters(raftSwarmTest(variant), { size: 3 })
  const { states } = simulate({ ...swarm, holds: [] }, { seed: 1 })
  expect(Object.values(states).some(({ commitIndex }) => commitIndex > 0)).toBe(true)
})

it('a variant that mutates a log entry which other servers hold is refused', () => {
  const variant = defineVariant(raft, {
    timeout: {
      heartbeat({ log }, ctx, _key, next) {
        if (log[0]) log[0].sentAt = ctx.now
        next()
      },
    },
  })
  const swarm = withParameters(raftSwarmTest(variant), { size: 3, diskMs: 0 })
  expect(() => runCampaign(swarm, { seeds: listSeeds(1, 3), firstGuidedRun: null })).toThrow(
    'share no memory',
  )
})

it('the playground runs a variant, and stops at its violation', () => {
  const variant = defineVariant(raft, { rules: { isElected: () => true } })
  const swarm = withParameters(raftSwarmTest(variant), { size: 3 })
  const playable = new PlayableScenario(swarm, undefined, { engine: '0', scenario: 'variant' })
  const session = playable.start({ seed: '1' })
  session.advance(1_000_000)
  expect(session.violations[0].property).toBe('leaders have votes')
})
