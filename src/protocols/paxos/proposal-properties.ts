// The steps of the Paxos safety proof (Lamport 2001), as properties. An observer returns `true`, a
// violation message, or `null` when it has nothing to check.

import { fingerprint } from '../../simulator/data/fingerprint.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import { alwaysStep } from '../../simulator/properties/always-step.ts'
import {
  createMemoryProperty,
  filterByKind,
  type Property,
} from '../../simulator/properties/property.ts'
import { shippedList } from '../../simulator/properties/shipped-list.ts'
import { addOnce, listIds } from '../problems/node-lists.ts'
import { type Acceptor, acceptor } from './acceptor.ts'
import {
  checkDeciders,
  type Deciders,
  formsQuorum,
  formsQuorumByIndex,
} from './acceptor-quorums.ts'
import { compareBallots, formatBallot } from './ballot.ts'
import { type Learner, learner } from './learner.ts'
import { paxos } from './paxos.ts'
import { oneValueChosenByPaxos, paxosAgreement, paxosPromisesKept } from './properties.ts'
import { checkAcceptedProposal, createProposalHistory } from './proposal-history.ts'
import { type Proposer, proposer } from './proposer.ts'

/**
 * The rules that imply agreement, as separate properties of `paxos()` nodes. They catch a faulty
 * proposer long before two values are chosen.
 * @param acceptors The number of acceptors, or their quorums.
 */
export const paxosRules = (acceptors: Deciders): readonly Property[] =>
  createRuleProperties({ proposers: paxos, acceptors: paxos, learners: paxos }, acceptors)
/** Like `paxosRules`, for standalone proposers, acceptors and learners. */
export const paxosRulesOfRoles = (acceptors: Deciders): readonly Property[] =>
  createRuleProperties({ proposers: proposer, acceptors: acceptor, learners: learner }, acceptors)

interface Roles {
  readonly proposers: NodeKind<Proposer>
  readonly acceptors: NodeKind<Acceptor>
  readonly learners: NodeKind<Learner>
}

function createRuleProperties(
  { proposers, acceptors, learners }: Roles,
  acceptorQuorums: Deciders,
): readonly Property[] {
  checkDeciders(acceptorQuorums, 'the acceptors of paxosRules() or paxosRulesOfRoles()')
  return shippedList('createRuleProperties', [
    ballotsIncrease(proposers),
    majorityPromisesFirst(proposers, acceptors, acceptorQuorums),
    acceptedValuesAreKept(acceptors, acceptorQuorums),
    onlyChosenIsLearned(acceptors, learners, acceptorQuorums),
  ])
}

/** A proposer's ballots only increase, also across its restarts (§2.5). */
function ballotsIncrease(proposers: NodeKind<Proposer>): Property {
  return alwaysStep(
    'ballots increase',
    proposers,
    ({ round }) => round,
    (before, round) =>
      round >= before || `the proposer's round went back from ${before} to ${round}`,
  )
}

/**
 * A proposer proposes only once a majority of the acceptors has promised to accept nothing below
 * its ballot (§2.2, phase 2a).
 */
function majorityPromisesFirst(
  proposers: NodeKind<Proposer>,
  acceptors: NodeKind<Acceptor>,
  acceptorQuorums: Deciders,
): Property {
  return createMemoryProperty('a majority promises first', [proposers.kind], {
    memory: () => ({}),
    observer(nodes) {
      const acceptorNodes = filterByKind(nodes, acceptors)
      return (_memory, state, { id }) => {
        const { attempt } = state as Proposer
        // The promises are discarded when phase 2 begins.
        if (attempt === null || attempt.promises !== null) return null
        const promised = acceptorNodes.filter(
          (node) => compareBallots(node.state.promised, attempt.ballot) >= 0,
        )
        return (
          formsQuorum(acceptorQuorums, 1, listIds(promised)) ||
          `${id} proposes in ballot ${formatBallot(attempt.ballot)}, which only ${promised.length} have promised`
        )
      }
    },
  })
}

/** A value that may have been chosen is proposed again in higher ballots (P2c, §2.2). */
function acceptedValuesAreKept(acceptors: NodeKind<Acceptor>, acceptorQuorums: Deciders): Property {
  return createMemoryProperty('accepted values are kept', [acceptors.kind], {
    memory: createProposalHistory,
    observer(nodes) {
      return (proposals, state, { index }) => {
        const { accepted } = state as Acceptor
        return accepted === null
          ? null
          : checkAcceptedProposal(proposals, accepted, index, nodes, acceptorQuorums)
      }
    },
  })
}

/** Learners learn only a value that a quorum has accepted (§2.1). */
function onlyChosenIsLearned(
  acceptors: NodeKind<Acceptor>,
  learners: NodeKind<Learner>,
  acceptorQuorums: Deciders,
): Property {
  return createMemoryProperty(
    'only what is chosen is learned',
    [...new Set([acceptors.kind, learners.kind])],
    {
      memory: () => ({
        /** The indexes of the acceptors that accepted each ballot and value. */
        voters: {} as Record<string, number[]>,
        chosen: [] as string[],
      }),
      observer:
        (nodes) =>
        (memory, state, { id, index }) => {
          const { accepted, decided } = state as Partial<Acceptor & Learner>
          if (accepted) {
            const value = fingerprint(accepted.value)
            const voters = (memory.voters[`${formatBallot(accepted.ballot)} ${value}`] ??= [])
            addOnce(voters, index)
            const isChosen = formsQuorumByIndex(nodes, acceptorQuorums, 2, voters)
            if (isChosen && !memory.chosen.includes(value)) memory.chosen.push(value)
          }
          if (decided === null || decided === undefined) return null
          const learned = fingerprint(decided)
          return (
            memory.chosen.includes(learned) || `${id} has learned ${learned}, which is not chosen`
          )
        },
    },
  )
}

/**
 * Every invariant of `paxos()` nodes: agreement, and the steps of its proof (`paxosRules`). A
 * violation is reported at the step that breaks a rule. Validity depends on the proposed values, so
 * add `paxosValidity(values)` separately.
 * @param acceptors the number of acceptors, or their quorums
 */
export function paxosInvariants(acceptors: Deciders): readonly Property[] {
  checkDeciders(acceptors, 'paxosInvariants(acceptors)')
  return shippedList('paxosInvariants', [
    paxosAgreement,
    paxosPromisesKept,
    oneValueChosenByPaxos(acceptors),
    ...paxosRules(acceptors),
  ])
}
