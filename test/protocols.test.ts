import { describe, expect, it } from 'vitest'
import disks from '../scenarios/consistent-hashing/a-disk-is-lost-while-nodes-join.ts'
import store from '../scenarios/consistent-hashing/quorum-reads-under-chaos.ts'
import acceptors from '../scenarios/paxos/an-acceptor-remembers-its-promise.ts'
import lateAnswers from '../scenarios/paxos/answers-come-a-ballot-late.ts'
import gaps from '../scenarios/paxos/leader-dies-and-gaps-become-no-ops.ts'
import paxosLog from '../scenarios/paxos/replicated-log-under-chaos.ts'
import values from '../scenarios/paxos/the-highest-accepted-value-is-kept.ts'
import countsVotesAsAList from '../scenarios/raft/bugs/counts-votes-as-a-list.ts'
import matchIndexFromLastRequest from '../scenarios/raft/bugs/match-index-from-last-request.ts'
import raft from '../scenarios/raft/everything-at-once.ts'
import membership from '../scenarios/raft/membership-grows-under-chaos.ts'
import removed from '../scenarios/raft/removed-server-disturbs-nobody.ts'
import sites from '../scenarios/three-phase-commit/bank-transfers-while-sites-crash.ts'
import banks from '../scenarios/two-phase-commit/bank-transfers-under-chaos.ts'
import type { MultiPaxosNode } from '../src/protocols/paxos/multi/state.ts'
import {
  leadersHaveVotes,
  matchIndexIsTrue,
} from '../src/protocols/raft/properties/leader-properties.ts'
import type { RaftServer } from '../src/protocols/raft/state.ts'
import type { NodeDefinition, NodeSpec } from '../src/simulator/node/definition.ts'
import type { Scenario } from '../src/simulator/simulation/scenario/scenario.ts'
import { simulate } from '../src/simulator/simulation/simulate.ts'

type Mutation = (spec: NodeSpec) => NodeSpec

function mutateDefinition(
  changes: (definition: NodeDefinition) => Partial<NodeDefinition>,
): Mutation {
  return (spec) => ({ ...spec, definition: { ...spec.definition, ...changes(spec.definition) } })
}

/** Enables one of the protocol's planted bugs. */
function plantBug(bug: string): Mutation {
  return (spec) =>
    spec.definition.client ? spec : { ...spec, options: { ...(spec.options as object), bug } }
}

/** Removes a field from the persistent state. */
function makeVolatile(field: string): Mutation {
  return mutateDefinition(({ persistent }) => ({
    persistent: (options) => persistent(options).filter((name) => name !== field),
  }))
}

/** Makes a message handler leave a field unchanged. */
function skipFieldUpdate(field: string, message: string): Mutation {
  return mutateDefinition(({ on }) => {
    const usual = on.get(message)
    if (usual === undefined) return {}
    const applyMutation: typeof usual = (state, given, ctx) => {
      const fields = state as Record<string, unknown>
      const before = structuredClone(fields[field])
      usual(state, given, ctx)
      fields[field] = before
    }
    return { on: new Map(on).set(message, applyMutation) }
  })
}

/** Overrides fields of a message before its handler sees it. */
function rewriteMessage<State>(message: string, as: (state: State) => object): Mutation {
  return mutateDefinition(({ on }) => {
    const usual = on.get(message)
    if (usual === undefined) return {}
    const applyMutation: typeof usual = (state, given, ctx) => {
      usual(state, { ...(given as object), ...as(state as State) }, ctx)
    }
    return { on: new Map(on).set(message, applyMutation) }
  })
}

/** Makes a message appear to belong to the receiver's current ballot. */
const withReceiverBallot = ({ promised }: MultiPaxosNode) => ({ ballot: promised })

/** Makes a message appear to belong to the receiver's current term. */
const withReceiverTerm = ({ currentTerm }: RaftServer) => ({ term: currentTerm })

/** A leader that commits a configuration without itself does not step down. */
const removedLeaderStays = mutateDefinition(({ on }) => {
  const usual = on.get('appendEntriesResponse')!
  const applyMutation: typeof usual = (state, message, ctx) => {
    const server = state as RaftServer
    const { role, currentTerm } = server
    usual(state, message, ctx)
    if (role.type === 'leader' && server.currentTerm === currentTerm) server.role = role
  }
  return { on: new Map(on).set('appendEntriesResponse', applyMutation) }
})

/** Returns the scenario with the mutation applied to all its nodes. */
function applyMutation(scenario: Scenario, mutation: Mutation): Scenario {
  const nodes = Object.entries(scenario.nodes).map(([id, spec]) => [id, mutation(spec)])
  return { ...scenario, nodes: Object.fromEntries(nodes) }
}

function isViolated(scenario: Scenario): boolean {
  const seeds = Array.from({ length: 20 }, (_, index) => index + 1)
  return seeds.some((seed) => simulate(scenario, { seed }).violations.length > 0)
}

describe('each property detects the bug that it targets', () => {
  it.each<[string, string, Scenario, Mutation]>([
    ['votes are kept', 'a term lost in a crash', raft, makeVolatile('currentTerm')],
    ['votes are kept', 'a vote lost in a crash', raft, makeVolatile('votedFor')],
    [
      'the commit index grows',
      'a log that is committed again',
      raft,
      skipFieldUpdate('commitIndex', 'installSnapshot'),
    ],
    [
      'majorities commit',
      'entries that only the leader has',
      raft,
      skipFieldUpdate('log', 'appendEntries'),
    ],
    [
      'majorities commit',
      'entries that a leader may not have committed',
      raft,
      rewriteMessage('appendEntries', () => ({ leaderCommit: 1e9 })),
    ],
    [
      'votes are for current logs',
      'all logs count as current',
      raft,
      rewriteMessage('requestVote', () => ({ lastLogTerm: 1e9 })),
    ],
    [
      'votes are for current logs',
      'vote requests of old terms count as current',
      raft,
      rewriteMessage('requestVote', withReceiverTerm),
    ],
    [
      'the latest configuration is used',
      'the previous configuration is used',
      raft,
      skipFieldUpdate('configurationIndex', 'appendEntries'),
    ],
    ['leaders are members', 'a removed leader does not step down', membership, removedLeaderStays],
    [
      'nobody is deposed',
      'a server that hears the leader votes for others',
      removed,
      skipFieldUpdate('heardFromLeaderAt', 'appendEntries'),
    ],
    [
      'every server catches up',
      'followers learn of no commit',
      raft,
      rewriteMessage('appendEntries', () => ({ leaderCommit: 0 })),
    ],
    [
      'every operation returns',
      'a command is answered with a new session',
      raft,
      rewriteMessage('command', () => ({ type: 'register' })),
    ],
    ['promises are kept', 'a promise lost in a crash', acceptors, makeVolatile('promised')],
    [
      'promises are kept',
      'a proposal accepted without a promise',
      acceptors,
      skipFieldUpdate('promised', 'accept'),
    ],
    [
      'promises are kept',
      'a Multi-Paxos promise lost in a crash',
      paxosLog,
      makeVolatile('promised'),
    ],
    [
      'promises are kept',
      'an accepted proposal lost in a crash',
      paxosLog,
      makeVolatile('accepted'),
    ],
    [
      'only undecided transactions hold locks',
      'locks kept after a commit',
      banks,
      skipFieldUpdate('locks', 'commit'),
    ],
    [
      'only undecided transactions hold locks',
      'locks kept after a three-phase commit',
      sites,
      skipFieldUpdate('locks', 'commit'),
    ],
    [
      'commits are forgotten',
      'acknowledgements not counted',
      banks,
      skipFieldUpdate('committed', 'ack'),
    ],
    [
      'a request begins one transaction',
      'requests not counted',
      banks,
      skipFieldUpdate('requests', 'begin'),
    ],
    [
      'a request begins one transaction',
      'a count lost in a crash',
      sites,
      makeVolatile('requests'),
    ],
    ['ballots increase', 'a round lost in a crash', acceptors, makeVolatile('round')],
    [
      'a majority promises first',
      'half of them is enough',
      acceptors,
      plantBug('majority-off-by-one'),
    ],
    [
      'accepted values are kept',
      'they are ignored',
      acceptors,
      plantBug('ignores-accepted-values'),
    ],
    [
      'accepted values are kept',
      'the first accepted value is used',
      values,
      plantBug('takes-the-first-accepted-value'),
    ],
    [
      'only what is chosen is learned',
      'half of them is enough',
      acceptors,
      plantBug('majority-off-by-one'),
    ],
    [
      'a majority promises first',
      'late promises count',
      lateAnswers,
      rewriteMessage('promiseAll', withReceiverBallot),
    ],
    [
      'accepted values are kept',
      'promises omit them',
      gaps,
      rewriteMessage('promiseAll', () => ({ accepted: [] })),
    ],
    [
      'only what is chosen is applied',
      'accepted is not kept',
      paxosLog,
      skipFieldUpdate('accepted', 'acceptSlot'),
    ],
    [
      'same log, same state',
      'a Multi-Paxos snapshot that is not restored',
      paxosLog,
      skipFieldUpdate('replica', 'known'),
    ],
    [
      'same log, same state',
      'a Raft snapshot that is not restored',
      raft,
      skipFieldUpdate('replica', 'installSnapshot'),
    ],
    ['votes bind', 'votes lost in a crash', banks, makeVolatile('log')],
    ['votes bind', 'three-phase commit votes lost in a crash', sites, makeVolatile('log')],
    ['commits are remembered', 'commits lost in a crash', banks, makeVolatile('log')],
    [
      'nobody commits before others can',
      'the coordinator does not wait for acknowledgements',
      sites,
      plantBug('commits-before-acknowledgements'),
    ],
    [
      'sites go forwards',
      'a pre-commit lost in a crash',
      sites,
      skipFieldUpdate('log', 'preCommit'),
    ],
    ['stores go forwards', 'a view lost in a crash', store, makeVolatile('view')],
    ['stores go forwards', 'data lost in a crash', store, makeVolatile('cells')],
    ['no read quorum is stale', 'one replica is enough', store, plantBug('quorums-do-not-overlap')],
    [
      'no read quorum is stale',
      'keys that are not taken over',
      disks,
      skipFieldUpdate('cells', 'handedOver'),
    ],
    ['the members are as asked', 'a queue lost in a crash', disks, makeVolatile('queue')],
  ])('%s: %s', { tags: 'slow' }, (name, _, scenario, mutation) => {
    const holds = scenario.holds.filter((property) => property.name === name)
    expect(isViolated(applyMutation({ ...scenario, holds }, mutation))).toBe(true)
  })

  it.each([
    [leadersHaveVotes, countsVotesAsAList],
    [matchIndexIsTrue, matchIndexFromLastRequest],
  ])('$name: $title', (property, scenario) => {
    expect(isViolated({ ...scenario, holds: [property], violates: [] })).toBe(true)
  })
})
