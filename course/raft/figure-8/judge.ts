import { ms, type NodeId, type ScriptContext, type ScriptWait, type Send } from 'lightcone'
import { repair } from 'lightcone/course'
import { crashAndRestart, type Setup, type TestScript, takeMessages } from '../../scripted-test.ts'
import { candidateTests } from '../a-majority/judge.ts'
import { persistenceTests } from '../a-vote-is-a-promise/judge.ts'
import { createCluster } from '../cluster.ts'
import { commitHarms } from '../harms/whole-servers.ts'
import { consistencyTests } from '../logs-that-match/judge.ts'
import { votingTests } from '../one-vote-a-term/judge.ts'
import {
  electionDeadline,
  expectRefusal,
  type RaftAnswer,
  repeatTerm,
  replicateLog,
  scriptedTest,
  type Terms,
} from '../peers.ts'
import { restrictionTests } from '../the-better-log/judge.ts'
import { conflictTests } from '../what-is-there-already/judge.ts'

const client = 'client'
/** Two heartbeat intervals: long enough to see the leader's commit index. */
const observation = ms(110)
/** The time that the task allows for announcing a commit. */
const commitDeadline = ms(100)

/** How the node under test came to lead. */
interface History {
  /** The number of entries that it has from an earlier leader. */
  readonly length: number
  /** How many of them it knows to be committed. */
  readonly committed: number
  /** The number of terms from that of those entries to its own. */
  readonly gap: number
}

/** Gives the node entries of an earlier term, and then elects it. */
function* elect(ctx: ScriptContext, { peers, random }: Setup, { length, committed, gap }: History) {
  const oldTerm = random.int(1, 5)
  const log: Terms = repeatTerm(oldTerm, length)
  yield* replicateLog(ctx, { id: peers[0]!, term: oldTerm + gap - 1, log, commitIndex: committed })
  const { message } = yield* ctx.expect({ type: 'requestVote' }, { within: electionDeadline })
  for (const peer of peers)
    ctx.send(peer, { type: 'requestVoteResult', term: message.term, voteGranted: true })
  yield* ctx.sleep(ms(2))
}

function getLastIndex({ message }: Send): number {
  return Number(message.prevLogIndex) + (message.entries as unknown[]).length
}

/** Acknowledges those of the leader's unread requests to `followers` that end by `lastIndex`. */
function* acknowledge(
  ctx: ScriptContext,
  followers: readonly NodeId[],
  lastIndex = Number.POSITIVE_INFINITY,
): ScriptWait<void> {
  for (const follower of followers)
    for (const request of yield* takeMessages(ctx, follower)) {
      const { type, term } = request.message
      if (type !== 'appendEntries' || getLastIndex(request) > lastIndex) continue
      const matchIndex = getLastIndex(request)
      ctx.reply(request, { type: 'appendEntriesResult', term, success: true, matchIndex })
    }
}

function forbidCommit(ctx: ScriptContext, committed: number, because: string): () => void {
  const lifts = [
    ctx.forbid(({ message }) => Number(message.leaderCommit) > committed, { because }),
    ctx.forbid({ type: 'registered' }, { to: client, because }),
  ]
  return () => {
    for (const lift of lifts) lift()
  }
}

/**
 * Plays Figure 8 (c), and then (e). The followers acknowledge only requests that the leader has
 * sent, so one that appends an entry of its own when it is elected is treated correctly.
 */
function playFigure8(history: History): TestScript {
  return function* (ctx, setup) {
    const { peers, majority } = setup
    const { length, committed } = history
    const followers = peers.slice(0, majority - 1)
    yield* elect(ctx, setup, history)
    const lift = forbidCommit(
      ctx,
      committed,
      `no entry of its own term is on a majority, so ${peers.at(-1)} could still be elected ` +
        'with an entry of a later term, and overwrite the older entries',
    )
    yield* acknowledge(ctx, followers, length)
    yield* ctx.sleep(observation)
    // The same acknowledgements again, but now the leader's log ends in its own term.
    ctx.send(client, { type: 'register' })
    yield* ctx.sleep(ms(2))
    yield* acknowledge(ctx, followers, length)
    yield* ctx.sleep(observation)
    lift()
    const liftMinority = forbidCommit(ctx, committed, 'its new entry is not on a majority')
    yield* acknowledge(ctx, followers.slice(1))
    yield* ctx.sleep(observation)
    liftMinority()
    yield* acknowledge(ctx, followers)
    const because = 'a majority has an entry of its own term'
    const deadline = ctx.now + commitDeadline
    yield* ctx.expect({ type: 'registered' }, { to: client, within: commitDeadline, because })
    yield* ctx.expect(({ message }) => Number(message.leaderCommit) > length, {
      within: deadline - ctx.now,
      because,
    })
  }
}

const test = (name: string, history: History, sizes = [3, 4, 5, 6, 7]) =>
  scriptedTest(name, playFigure8(history), { sizes, others: [client] })

/**
 * Leads to the match indexes 0, 0, 9 and 10, and 10 for the leader. As text, 10 sorts before 9, so a
 * median in that order commits an entry that only a minority has.
 */
const matchIndexTest = scriptedTest(
  'does not commit index 10 when a majority has only index 9',
  function* (ctx, setup) {
    const followers = setup.peers.slice(0, setup.majority - 1)
    // Leaves room for an entry that the leader may append when it is elected.
    yield* elect(ctx, setup, { length: 7, committed: 0, gap: 1 })
    ctx.forbid(({ message }) => Number(message.leaderCommit) > 9, {
      because: 'no entry after index 9 is on a majority',
    })
    for (let index = 8; index <= 10; index++) {
      ctx.send(client, { type: 'register' })
      yield* ctx.sleep(observation)
      yield* acknowledge(ctx, followers.slice(1))
      yield* acknowledge(ctx, followers, 9)
    }
    yield* ctx.sleep(observation)
  },
  { sizes: [5], others: [client] },
)

const ownVoteTest = scriptedTest(
  'remembers its vote for itself after a crash',
  function* (ctx, { self, peers }) {
    const { message } = yield* ctx.expect({ type: 'requestVote' }, { within: electionDeadline })
    yield* crashAndRestart(ctx, self)
    const request = { from: peers[0]!, term: Number(message.term) }
    yield* expectRefusal(ctx, request, `${self} was a candidate in that term`)
  },
)

/** The file is all of Raft, so the rules of the earlier exercises must still hold. */
const earlierTests = [
  votingTests,
  persistenceTests,
  ownVoteTest,
  candidateTests,
  restrictionTests,
  consistencyTests,
  conflictTests,
].flat()

export default repair<RaftAnswer>({
  tests: [
    test(
      'does not commit an entry of an earlier term by counting replicas (Figure 8)',
      { length: 1, committed: 0, gap: 2 },
      [5],
    ),
    test(
      'does not commit an entry of the previous term that way (§5.4.2)',
      { length: 3, committed: 0, gap: 1 },
      [3],
    ),
    test(
      'does not commit an entry of a much earlier term that way (§5.4.2)',
      { length: 2, committed: 0, gap: 9 },
      [4, 6],
    ),
    test('applies the rule after committed entries too (§5.4.2)', {
      length: 4,
      committed: 2,
      gap: 2,
    }),
    test(
      'applies the rule to a long uncommitted tail (§5.4.2)',
      { length: 40, committed: 1, gap: 1 },
      [7],
    ),
    matchIndexTest,
    ...earlierTests.map((earlier) => ({ ...earlier, seeds: 1 })),
  ],
  harms: commitHarms,
  world: createCluster,
  seeds: 4,
})
