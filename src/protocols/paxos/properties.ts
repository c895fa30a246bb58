// The properties of single-decree Paxos, for `paxos()` nodes, which play all three roles, and for
// standalone roles.

import { fingerprint } from '../../simulator/data/fingerprint.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { alwaysStepUncopied } from '../../simulator/properties/always-step.ts'
import { alwaysWithMemory } from '../../simulator/properties/always-with-memory.ts'
import type { EventuallyOptions } from '../../simulator/properties/eventually.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { agreement, everyoneDecides, validity } from '../problems/consensus.ts'
import { type Acceptor, acceptor } from './acceptor.ts'
import { checkDeciders, type Deciders, formsQuorum } from './acceptor-quorums.ts'
import { compareBallots, describeDecrease, formatBallot } from './ballot.ts'
import { type Learner, learner } from './learner.ts'
import { paxos } from './paxos.ts'

const getDecision = ({ decided: value }: Learner) => value

/** Agreement among `paxos()` nodes. */
export const paxosAgreement = agreement(paxos, getDecision)
/** Agreement among standalone learners. */
export const learnersAgree = agreement(learner, getDecision)

/** `paxos()` nodes decide only proposed values. */
export const paxosValidity = (proposed: readonly unknown[]): Property =>
  validity(paxos, getDecision, proposed)
/** Standalone learners decide only proposed values. */
export const learnersValidity = (proposed: readonly unknown[]): Property =>
  validity(learner, getDecision, proposed)

/** Every `paxos()` node eventually decides. */
export const everyPaxosNodeDecides = (options: EventuallyOptions = {}): Property =>
  everyoneDecides(paxos, getDecision, options)
/** Every standalone learner eventually decides. */
export const everyLearnerDecides = (options: EventuallyOptions = {}): Property =>
  everyoneDecides(learner, getDecision, options)

/**
 * All chosen proposals have the same value (P2, Lamport 2001, §2.2). Checked on acceptor state,
 * before any learner knows.
 * @param acceptors The number of acceptors, or their quorums.
 */
function oneValueIsChosen<State extends Acceptor>(
  kind: NodeKind<State>,
  acceptors: Deciders,
): Property {
  checkDeciders(
    acceptors,
    'the acceptors of oneValueChosenByPaxos() or oneValueChosenByAcceptors()',
  )
  return alwaysWithMemory(
    'one value is chosen',
    kind,
    () => ({
      // The acceptors that accepted each ballot and value, and the first chosen value.
      votes: {} as Record<string, string[]>,
      chosen: null as { value: string; ballot: string } | null,
    }),
    (memory, { accepted }, { id }) => {
      if (accepted === null) return true
      const ballot = formatBallot(accepted.ballot)
      const value = fingerprint(accepted.value)
      const voters = (memory.votes[`${ballot} ${value}`] ??= [])
      if (voters.includes(id)) return true
      voters.push(id)
      if (!formsQuorum(acceptors, 2, voters)) return true
      memory.chosen ??= { value, ballot }
      return (
        memory.chosen.value === value ||
        `${value} is chosen in ballot ${ballot}, where ${memory.chosen.value} was chosen in ballot ${memory.chosen.ballot}`
      )
    },
  )
}

/** At most one value is ever accepted by a quorum of `paxos()` nodes. */
export const oneValueChosenByPaxos = (acceptors: Deciders): Property =>
  oneValueIsChosen(paxos, acceptors)
/** At most one value is ever accepted by a quorum of standalone acceptors. */
export const oneValueChosenByAcceptors = (acceptors: Deciders): Property =>
  oneValueIsChosen(acceptor, acceptors)

/**
 * An acceptor accepts no proposal below a ballot that it has promised (P1a, Lamport 2001, §2.2).
 * Its promise and accepted proposal survive crashes (§2.5).
 */
function promisesAreKept<State extends Acceptor>(kind: NodeKind<State>): Property {
  return alwaysStepUncopied(
    'promises are kept',
    kind,
    ({ promised, accepted }) => ({ promised, accepted: accepted?.ballot ?? null }),
    (before, { promised, accepted }) => {
      if (compareBallots(promised, before.promised) < 0)
        return describeDecrease('promised', before.promised!, promised)
      if (compareBallots(accepted, before.accepted) < 0)
        return describeDecrease('accepted', before.accepted!, accepted)
      return (
        compareBallots(accepted, promised) <= 0 ||
        `${formatBallot(accepted!)} is accepted, and ${promised ? formatBallot(promised) : 'nothing'} promised`
      )
    },
  )
}

/**
 * `paxos()` nodes never accept below their promise, and never forget a promise or an accepted
 * proposal.
 */
export const paxosPromisesKept = promisesAreKept(paxos)
/**
 * Standalone acceptors never accept below their promise, and never forget a promise or an accepted
 * proposal.
 */
export const acceptorPromisesKept = promisesAreKept(acceptor)
