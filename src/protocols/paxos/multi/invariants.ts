import { equal } from '../../../simulator/data/equal.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { createReadInvariant } from '../../problems/confirmed-reads.ts'
import { createLeaseInvariant } from '../../problems/leases.ts'
import { checkDeciders, type Deciders, formsQuorum } from '../acceptor-quorums.ts'
import { type Ballot, compareBallots, formatBallot } from '../ballot.ts'
import { isKnownChosen } from './learning.ts'
import { multiPaxos } from './multi-paxos.ts'
import {
  multiPaxosPromisesKept,
  multiPaxosStateMachineSafety,
  multiPaxosStatesAgree,
  oneValueChosenPerSlot,
} from './properties.ts'
import { multiPaxosRules } from './proposal-properties.ts'
import { getDriftBound, type Leader, type MultiPaxosNode, type MultiPaxosOptions } from './state.ts'

/**
 * While it leads, a replica learns only that its own proposals are chosen. Its followers rely on
 * that when they read its commit index, `chosenUpTo`.
 */
export const leaderLearnsOnlyOwnProposals = alwaysWithMemory(
  'a leader learns only its own proposals',
  multiPaxos,
  () => ({}),
  (_memory, state, { id }) => {
    const { role, promised } = state
    const slot = role.type === 'leader' ? findForeignSlot(state, role) : undefined
    return (
      slot === undefined ||
      `${id} leads ballot ${formatBallot(promised!)}, and has learned what another ballot chose in slot ${slot}`
    )
  },
)

/**
 * Returns a slot in which the leader has learned a value chosen by another ballot, if there is one.
 */
function findForeignSlot(
  state: MultiPaxosNode,
  { nextSlot, barrier, pending }: Leader,
): number | undefined {
  if (isKnownChosen(state, nextSlot)) return nextSlot
  for (const key in pending) {
    const slot = Number(key)
    if (!isKnownChosen(state, slot)) continue
    // Up to `barrier`, the highest slot found in phase 1, the leader also re-proposes values that
    // it already knew to be chosen.
    const chosen = state.chosen[slot]
    if (slot > barrier || (chosen !== undefined && !equal(chosen, pending[slot]!.value)))
      return slot
  }
  return undefined
}

/** No replica holds a master lease once another has led a higher ballot (Chandra et al., §5.2). */
const leaseEndsBeforeElection = createLeaseInvariant<MultiPaxosNode, MultiPaxosOptions, Ballot>(
  'no master lease outlasts an election',
  multiPaxos,
  {
    getEpoch: ({ state: { role, promised }, options: { masterLease } }) =>
      role.type === 'leader' && masterLease !== undefined ? promised : null,
    compare: compareBallots,
    hasLease: ({ state }, { steadyNow }) => ((state.role as Leader).masterUntil ?? 0) > steadyNow,
    getDriftBound,
  },
)

/**
 * Every invariant of `multiPaxos()`: safety, and the steps of its proof (`multiPaxosRules`). A
 * violation is reported at the step that breaks a rule.
 * @param replicas the number of replicas, or their quorums
 */
export function multiPaxosInvariants(replicas: Deciders): readonly Property[] {
  checkDeciders(replicas, 'multiPaxosInvariants(replicas)')
  return shippedList('multiPaxosInvariants', [
    multiPaxosStateMachineSafety,
    multiPaxosStatesAgree,
    ...multiPaxosRules(replicas),
    multiPaxosPromisesKept,
    oneValueChosenPerSlot(replicas),
    leaderLearnsOnlyOwnProposals,
    leaseEndsBeforeElection,
  ])
}

/** Without a master lease, a phase 2 quorum confirms the leader before it answers a read. */
export function multiPaxosReadsAreConfirmed(replicas: Deciders): Property {
  return createReadInvariant<MultiPaxosNode, MultiPaxosOptions>(multiPaxos, {
    needsQuorum: ({ state, options }) =>
      state.role.type === 'leader' && options.masterLease === undefined,
    isAhead: (peer, leader) => compareBallots(peer.promised, leader.promised) > 0,
    isQuorum: (servers) => formsQuorum(replicas, 2, servers),
  })
}
