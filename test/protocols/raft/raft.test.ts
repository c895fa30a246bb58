import { describe, expect, test } from 'vitest'
import {
  cluster,
  defineProgram,
  logClient,
  ms,
  type RaftOptions,
  type RaftServer,
  raft,
  raftAdministrator,
  Simulation,
  scenario,
  seconds,
  simulate,
  UsageError,
  uniform,
} from '../../../src/lightcone.ts'
import { createConfiguration } from '../../../src/protocols/raft/membership/configuration.ts'
import type { Entry, Message } from '../../../src/protocols/raft/messages.ts'

interface Peer {
  answers: (Message | null)[]
}

/** A cluster member that sends scripted messages to n1, one at a time. */
const peer = defineProgram<Peer, Message, { says: readonly Message[] }>('peer', {
  initial: () => ({ answers: [] }),
  *run(state, ctx) {
    for (const message of ctx.options.says)
      state.answers.push(yield* ctx.call('n1', message, ms(20)))
  },
})

/**
 * Delivers messages from n2 to a server in a given state. Returns its responses and its state after
 * 100 ms.
 */
function deliver(
  before: Partial<RaftServer>,
  says: readonly Message[],
  options: RaftOptions = {},
): { answers: (Message | null)[]; server: RaftServer } {
  const members = ['n1', 'n2', 'n3']
  const subject = scenario({
    title: 'One server, and what it is told',
    nodes: {
      n1: raft({ members, electionTimeout: [seconds(5), seconds(6)], ...options }),
      n2: peer({ says }),
      n3: peer({ says: [] }),
    },
    until: ms(100),
  })
  const simulation = new Simulation(subject, { seed: 1 })
  Object.assign(simulation.hosts[0]!.state, before)
  simulation.run()
  const { n1, n2 } = simulation.states as { n1: RaftServer; n2: Peer }
  return { answers: n2.answers, server: n1 }
}

const isHeartbeat = (message: Message) =>
  message.type === 'appendEntries' && message.entries.length === 0
const noOps = (...terms: number[]): Entry[] => terms.map((term) => ({ term, type: 'noOp' }))
const round = { round: 1, sentAt: 0 }
const requestVote = (
  term: number,
  lastLogIndex = 0,
  lastLogTerm = 0,
  isTransfer = false,
): Message => ({
  type: 'requestVote',
  term,
  lastLogIndex,
  lastLogTerm,
  isTransfer,
})
const appendEntries = (
  term: number,
  [prevLogIndex, prevLogTerm]: readonly [number, number],
  entries: readonly Entry[] = [],
  leaderCommit = 0,
): Message => ({
  type: 'appendEntries',
  term,
  prevLogIndex,
  prevLogTerm,
  entries,
  leaderCommit,
  ...round,
})
const vote = (term: number, voteGranted: boolean) => ({
  type: 'requestVoteResponse',
  term,
  voteGranted,
})
const accepted = (term: number, matchIndex: number) => ({
  type: 'appendEntriesResponse',
  term,
  success: true,
  matchIndex,
  ...round,
})
const refused = (
  term: number,
  prevLogIndex: number,
  conflictTerm: number | null,
  conflictIndex: number,
) => ({
  type: 'appendEntriesResponse',
  term,
  success: false,
  prevLogIndex,
  conflictTerm,
  conflictIndex,
  ...round,
})
const chunk = (
  lastIncludedIndex: number,
  offset: number,
  data: string,
  done: boolean,
): Message => ({
  type: 'installSnapshot',
  term: 3,
  lastIncludedIndex,
  lastIncludedTerm: 2,
  configuration: createConfiguration(['n1', 'n2', 'n3']),
  offset,
  data,
  done,
  ...round,
})
const whole = JSON.stringify({ machine: { k1: ['a'] }, sessions: {} })

describe('votes', () => {
  test('a server that sees a higher term adopts it and becomes a follower (§5.1)', () => {
    const { server } = deliver(
      { currentTerm: 2, votedFor: 'n1', role: { type: 'candidate', votes: ['n1'] } },
      [{ type: 'requestVoteResponse', term: 4, voteGranted: false }],
    )
    expect(server).toMatchObject({ currentTerm: 4, votedFor: null, role: { type: 'follower' } })
  })

  test('a request of an older term is refused with the current term (§5.1)', () => {
    const before = { currentTerm: 5 }
    expect(deliver(before, [requestVote(4)]).answers).toEqual([vote(5, false)])
    expect(deliver(before, [appendEntries(4, [0, 0])]).answers).toMatchObject([
      { term: 5, success: false },
    ])
  })

  test('a server has one vote in a term, and gives it to the same candidate again (§5.2)', () => {
    expect(deliver({ currentTerm: 1, votedFor: 'n3' }, [requestVote(1)]).answers).toEqual([
      vote(1, false),
    ])
    expect(deliver({}, [requestVote(1), requestVote(1)]).answers).toEqual([
      vote(1, true),
      vote(1, true),
    ])
  })

  test('no vote for a log that is less up-to-date: first by the last term, then by length (§5.4.1)', () => {
    const before = { currentTerm: 2, log: noOps(1, 2) }
    expect(deliver(before, [requestVote(3, 5, 1)]).answers).toEqual([vote(3, false)])
    expect(deliver(before, [requestVote(3, 1, 2)]).answers).toEqual([vote(3, false)])
    expect(deliver(before, [requestVote(3, 2, 2)]).answers).toEqual([vote(3, true)])
    expect(deliver(before, [requestVote(3, 1, 3)]).answers).toEqual([vote(3, true)])
  })

  test('a server that hears a leader ignores vote requests and their term, except in a transfer (dissertation §4.2.3, §3.10)', () => {
    const heard = appendEntries(1, [0, 0])
    const { answers, server } = deliver({}, [heard, requestVote(2)])
    expect(answers).toEqual([accepted(1, 0), null])
    expect(server.currentTerm).toBe(1)
    expect(deliver({}, [heard, requestVote(2, 0, 0, true)]).answers).toEqual([
      accepted(1, 0),
      vote(2, true),
    ])
    expect(deliver({}, [heard, requestVote(2)], { checkQuorum: false }).answers[1]).toEqual(
      vote(2, true),
    )
  })

  test('a pre-vote changes neither term nor vote (dissertation §9.6)', () => {
    const preVoteRequest: Message = { type: 'preVote', term: 4, lastLogIndex: 0, lastLogTerm: 0 }
    const { answers, server } = deliver({ currentTerm: 3 }, [preVoteRequest])
    expect(answers).toEqual([{ type: 'preVoteResponse', term: 3, forTerm: 4, voteGranted: true }])
    expect(server).toMatchObject({ currentTerm: 3, votedFor: null })
    expect(deliver({ log: noOps(1) }, [preVoteRequest]).answers).toMatchObject([
      { voteGranted: false },
    ])
    expect(deliver({}, [appendEntries(3, [0, 0]), preVoteRequest]).answers[1]).toMatchObject({
      voteGranted: false,
    })
  })

  test('a candidate that hears from a leader of its term follows it (§5.2)', () => {
    const before: Partial<RaftServer> = {
      currentTerm: 2,
      role: { type: 'candidate', votes: ['n1'] },
    }
    expect(deliver(before, [appendEntries(2, [0, 0])]).server.role).toEqual({
      type: 'follower',
      leader: 'n2',
    })
  })
})

describe('entries', () => {
  test('entries are refused with a conflict hint if the preceding entry does not match (§5.3)', () => {
    const before = { currentTerm: 3, log: noOps(1, 2, 2, 2) }
    expect(deliver(before, [appendEntries(3, [6, 3])]).answers).toEqual([refused(3, 6, null, 5)])
    expect(deliver(before, [appendEntries(3, [4, 3])]).answers).toEqual([refused(3, 4, 2, 2)])
  })

  test('an entry that conflicts is deleted with all that follow it (§5.3)', () => {
    const { answers, server } = deliver({ log: noOps(1, 2, 2, 2) }, [
      appendEntries(3, [1, 1], noOps(3)),
    ])
    expect(answers).toEqual([accepted(3, 2)])
    expect(server.log).toEqual(noOps(1, 3))
  })

  test('a request that was delayed deletes nothing that matches it (Figure 2)', () => {
    const { answers, server } = deliver({ log: noOps(1, 1, 1) }, [
      appendEntries(1, [0, 0], noOps(1)),
    ])
    expect(answers).toEqual([accepted(1, 1)])
    expect(server.log).toEqual(noOps(1, 1, 1))
  })

  test('a follower commits up to leaderCommit, but not beyond the last new entry (Figure 2)', () => {
    const { server } = deliver({ log: noOps(1, 1, 1) }, [appendEntries(1, [1, 1], noOps(1), 3)])
    expect(server).toMatchObject({ commitIndex: 2, lastApplied: 2 })
  })

  test('a leader begins its term with a no-op, and steps down when no majority answers (§8; dissertation §6.2)', () => {
    const before: Partial<RaftServer> = {
      currentTerm: 1,
      role: { type: 'candidate', votes: ['n1'] },
    }
    const wins: Message = { type: 'requestVoteResponse', term: 1, voteGranted: true }
    const electionTimeout = [ms(20), ms(30)] as const
    const { server } = deliver(before, [wins], { electionTimeout })
    expect(server.log).toEqual(noOps(1))
    expect(server.role.type).not.toBe('leader')
    expect(deliver(before, [wins], { electionTimeout, checkQuorum: false }).server.role.type).toBe(
      'leader',
    )
  })

  test('sending entries postpones the next heartbeat (§5.2)', () => {
    const heartbeats = (operations: number) => {
      const servers = ['n1', 'n2', 'n3']
      const writer = logClient({
        servers,
        operations,
        thinkTime: [ms(5), ms(15)],
        reads: 'command',
      })
      const subject = scenario({
        title: 'A client that writes all the time',
        nodes: { ...cluster(3, raft()), writer },
        network: { latency: uniform(ms(1), ms(2)) },
        until: ms(1_500),
      })
      const { sent } = simulate(subject, { seed: 1, recordSent: true })
      return sent!.filter(({ at, message }) => at > seconds(1) && isHeartbeat(message as Message))
        .length
    }
    expect(heartbeats(0)).toBe(20)
    expect(heartbeats(100)).toBe(0)
  })

  test('clients are redirected to the leader', () => {
    const { answers } = deliver({}, [
      { type: 'register' },
      appendEntries(1, [0, 0]),
      { type: 'query', command: {} },
    ])
    expect(answers[0]).toEqual({ type: 'notLeader', leader: null })
    expect(answers[2]).toEqual({ type: 'notLeader', leader: 'n2' })
  })
})

describe('snapshots', () => {
  test('a snapshot arrives in chunks, and an out-of-order chunk is ignored (Figure 13)', () => {
    const { answers, server } = deliver({}, [
      chunk(4, 0, whole.slice(0, 10), false),
      chunk(4, 20, whole.slice(20), true),
      chunk(4, 10, whole.slice(10), true),
    ])
    expect(answers).toMatchObject([
      { received: 10, isInstalled: false },
      { received: 10, isInstalled: false },
      { isInstalled: true },
    ])
    expect(server).toMatchObject({ commitIndex: 4, lastApplied: 4, log: [], incoming: null })
    expect(server.replica).toEqual({ machine: { k1: ['a'] }, sessions: {} })
  })

  test('entries that follow the last one of a snapshot are retained, those of another log discarded (Figure 13)', () => {
    expect(deliver({ log: noOps(2, 2, 2) }, [chunk(2, 0, whole, true)]).server.log).toEqual(
      noOps(2),
    )
    expect(deliver({ log: noOps(1, 1, 1) }, [chunk(2, 0, whole, true)]).server.log).toEqual([])
  })

  test('a single server takes a snapshot at the threshold, and restarts from it (§7)', () => {
    const alone = raft({ snapshotThreshold: 5, electionTimeout: [ms(5), ms(6)] })
    const register = Array.from({ length: 7 }, (): Message => ({ type: 'register' }))
    const subject = scenario({
      title: 'One server takes a snapshot, crashes and comes back',
      nodes: { n1: alone, client: peer({ says: [...register, ...register, ...register] }) },
      until: seconds(1),
    })
    const simulation = new Simulation(subject, { seed: 1 })
    simulation.runUntil(ms(500))
    const { snapshot, log, replica } = simulation.states.n1 as RaftServer
    expect(snapshot.lastIndex).toBeGreaterThanOrEqual(15)
    expect(log.length).toBeLessThan(5)
    const known = Object.keys(replica.sessions)
    simulation.inject({ type: 'crash', node: 'n1', lasts: ms(10) })
    simulation.run()
    const after = simulation.states.n1 as RaftServer
    expect(after.role.type).toBe('leader')
    expect(Object.keys(after.replica.sessions)).toEqual(known)
  })
})

describe('late messages', () => {
  const elected: Message = { type: 'requestVoteResponse', term: 5, voteGranted: true }
  const candidate = (): Partial<RaftServer> => ({
    currentTerm: 5,
    role: { type: 'candidate', votes: ['n1'] },
  })

  test.each([appendEntries(3, [0, 0]), chunk(4, 0, whole, true)])(
    'the refusal of a stale $type confirms no round, even if its sender leads again (dissertation §6.4)',
    (request) => {
      const [refusal] = deliver({ currentTerm: 5 }, [request]).answers
      expect(refusal).toMatchObject({ term: 5 })
      const { role } = deliver(candidate(), [elected, refusal!]).server
      expect(role).toMatchObject({ type: 'leader', progress: [{ round: 0 }, { round: 0 }] })
    },
  )

  test('a lease blocks votes even after a response has raised the term (dissertation §6.4.1)', () => {
    const says = [appendEntries(1, [0, 0]), vote(2, false) as Message, requestVote(2)]
    expect(deliver({}, says, { reads: 'lease' }).answers[2]).toEqual(vote(2, false))
    expect(deliver({}, says).answers[2]).toEqual(vote(2, true))
  })

  test('a server that has just started may have granted a lease, and votes only in a transfer', () => {
    const says = [requestVote(2), requestVote(2, 0, 0, true)]
    const { answers } = deliver({ currentTerm: 2 }, says, { reads: 'lease' })
    expect(answers).toEqual([vote(2, false), vote(2, true)])
  })

  test('the snapshot chunks of two leaders are not mixed (Figure 13)', () => {
    const rest = { ...chunk(4, 10, whole.slice(10), true), term: 4 }
    const { answers } = deliver({}, [chunk(4, 0, whole.slice(0, 10), false), rest])
    expect(answers[1]).toMatchObject({ received: 0, isInstalled: false })
  })
})

describe('options', () => {
  test.each([
    [() => raft({ prevote: false } as never), 'unknown-option'],
    [() => raft({ reads: 'leases' } as never), 'invalid-value'],
    [() => raft({ machine: 'kv' } as never), 'invalid-value'],
    [() => raftAdministrator({} as never), 'missing-option'],
    [() => raftAdministrator({ servers: ['n1'], draw: 2 } as never), 'unknown-option'],
    [
      () =>
        raftAdministrator({ servers: ['n1'], steps: [{ at: 0, request: { type: 'x' } }] } as never),
      'invalid-value',
    ],
  ])('%s is refused', (create, code) => {
    expect(create).toThrow(expect.objectContaining({ code }))
  })

  test.each<[RaftOptions, RegExp]>([
    [{ electionTimeout: [ms(300), ms(150)] }, /electionTimeout.*got \[300000, 150000\]/],
    [{ heartbeat: ms(150) }, /heartbeat.*less than the least election timeout/],
    [{ snapshotThreshold: 0 }, /snapshotThreshold.*got 0/],
    [{ driftBound: 1_000_000 }, /driftBound.*got 1000000/],
    [{ reads: 'lease', checkQuorum: false }, /leave checkQuorum out/],
    [{ members: ['n1', 'n1'] }, /members.*different names/],
  ])('%j is refused with what to write instead', (options, message) => {
    expect(() => raft(options)).toThrow(UsageError)
    expect(() => raft(options)).toThrow(message)
  })
})
