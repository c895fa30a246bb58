import { alwaysStep } from '../../checkers/always-step.ts'
import { alwaysWithMemory } from '../../checkers/always-with-memory.ts'
import type { Property } from '../../checkers/property.ts'
import { fingerprint } from '../../data/fingerprint.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeKind } from '../../node/context.ts'
import { agreement, everyoneDecides, validity } from '../../problems/consensus.ts'
import { type Acceptor, acceptor } from './acceptor.ts'
import { ballotText, compareBallots } from './ballot.ts'
import { areEnough, checkDeciders, type Deciders } from './deciders.ts'
import { type Learner, learner } from './learner.ts'
import { paxos } from './paxos.ts'

const decided = ({ decided: value }: Learner) => value

/** Consensus among nodes that play all roles. */
export const paxosAgreement = agreement(paxos, decided)
/** Consensus among learners that stand alone. */
export const learnersAgree = agreement(learner, decided)

/** Nodes that have all roles decide only what was proposed. */
export const paxosValidity = (proposed: readonly unknown[]): Property => validity(paxos, decided, proposed)
/** Learners decide only what was proposed. */
export const learnersValidity = (proposed: readonly unknown[]): Property =>
  validity(learner, decided, proposed)

/** Every node that has all roles comes to decide. */
export const everyPaxosNodeDecides = (options: { readonly within?: Micros } = {}): Property =>
  everyoneDecides(paxos, decided, options)
/** Every learner comes to decide. */
export const everyLearnerDecides = (options: { readonly within?: Micros } = {}): Property =>
  everyoneDecides(learner, decided, options)

/**
 * "If a proposal with value v is chosen, then every higher-numbered proposal that is chosen has value v" (P2, Lamport
 * 2001, §2.2): told from what acceptors have accepted, before any learner knows. `acceptors` is how many there are, or the quorums that
 * may decide.
 */
function oneValueIsChosen<State extends Acceptor>(kind: NodeKind<State>, acceptors: Deciders): Property {
  checkDeciders(acceptors, 'the acceptors of oneValueChosenByPaxos() or oneValueChosenByAcceptors()')
  return alwaysWithMemory(
    'one value is chosen',
    kind,
    () => ({
      votes: {} as Record<string, string[]>,
      chosen: null as { value: string; ballot: string } | null,
    }),
    (memory, { accepted }, { id }) => {
      if (accepted === null) return true
      const ballot = ballotText(accepted.ballot)
      const value = fingerprint(accepted.value)
      const voters = (memory.votes[`${ballot} ${value}`] ??= [])
      if (voters.includes(id)) return true
      voters.push(id)
      if (!areEnough(acceptors, 2, voters)) return true
      memory.chosen ??= { value, ballot }
      return (
        memory.chosen.value === value ||
        `${value} is chosen in ballot ${ballot}, where ${memory.chosen.value} was chosen in ballot ${memory.chosen.ballot}`
      )
    },
  )
}

/** At most one value is ever accepted by a majority of nodes that have all roles. */
export const oneValueChosenByPaxos = (acceptors: Deciders): Property => oneValueIsChosen(paxos, acceptors)
/** At most one value is ever accepted by a majority of the acceptors. */
export const oneValueChosenByAcceptors = (acceptors: Deciders): Property =>
  oneValueIsChosen(acceptor, acceptors)

/**
 * "An acceptor can accept a proposal numbered n iff it has not responded to a prepare request having a number greater than n"
 * (P1a, Lamport 2001, §2.2), and remembers over a crash what it has promised and accepted (§2.5).
 */
function promisesAreKept<State extends Acceptor>(kind: NodeKind<State>): Property {
  return alwaysStep(
    'promises are kept',
    kind,
    ({ promised, accepted }) => ({ promised, accepted: accepted?.ballot ?? null }),
    (before, { promised, accepted }) => {
      if (compareBallots(promised, before.promised) < 0)
        return `${ballotText(before.promised!)} was promised, and now ${promised ? ballotText(promised) : 'nothing'} is`
      if (compareBallots(accepted, before.accepted) < 0)
        return `${ballotText(before.accepted!)} was accepted, and now ${accepted ? ballotText(accepted) : 'nothing'} is`
      return (
        compareBallots(accepted, promised) <= 0 ||
        `${ballotText(accepted!)} is accepted, and ${promised ? ballotText(promised) : 'nothing'} promised`
      )
    },
  )
}

/** Nodes that have all roles accept nothing below what they have promised, and forget neither. */
export const paxosPromisesKept = promisesAreKept(paxos)
/** Acceptors accept nothing below what they have promised, and forget neither. */
export const acceptorPromisesKept = promisesAreKept(acceptor)
