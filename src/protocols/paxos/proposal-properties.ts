import { alwaysStep } from '../../checkers/always-step.ts'
import { type NodeView, type Property, remembering } from '../../checkers/property.ts'
import { fingerprint } from '../../data/fingerprint.ts'
import type { NodeKind } from '../../node/context.ts'
import { type Acceptor, acceptor } from './acceptor.ts'
import { ballotText, compareBallots } from './ballot.ts'
import { areEnough, areEnoughAt, checkDeciders, type Deciders } from './deciders.ts'
import { type Learner, learner } from './learner.ts'
import { paxos } from './paxos.ts'
import { isRightlyAccepted, newProposals, withoutOthers } from './proposals.ts'
import { type Proposer, proposer } from './proposer.ts'

/**
 * The rules from which agreement follows, each for itself: a proposer that breaks one is caught long before two values are chosen.
 * Of nodes that have all roles; `acceptors` is how many there are, or the quorums that may decide.
 */
export const paxosRules = (acceptors: Deciders): readonly Property[] =>
  rulesOf({ proposers: paxos, acceptors: paxos, learners: paxos }, acceptors)
/** The same of roles that stand alone. */
export const paxosRulesOfRoles = (acceptors: Deciders): readonly Property[] =>
  rulesOf({ proposers: proposer, acceptors: acceptor, learners: learner }, acceptors)

interface Roles {
  readonly proposers: NodeKind<Proposer>
  readonly acceptors: NodeKind<Acceptor>
  readonly learners: NodeKind<Learner>
}

function rulesOf({ proposers, acceptors, learners }: Roles, deciders: Deciders): readonly Property[] {
  checkDeciders(deciders, 'the acceptors of paxosRules() or paxosRulesOfRoles()')
  return [
    ballotsIncrease(proposers),
    majorityPromisesFirst(proposers, acceptors, deciders),
    acceptedValuesAreKept(acceptors, deciders),
    onlyChosenIsLearned(acceptors, learners, deciders),
  ]
}

/**
 * "Each proposer remembers (in stable storage) the highest-numbered proposal it has tried to issue, and begins phase 1 with a
 * higher proposal number than any it has already used" (§2.5).
 */
function ballotsIncrease(proposers: NodeKind<Proposer>): Property {
  return alwaysStep(
    'ballots increase',
    proposers,
    ({ round }) => round,
    (before, round) => round >= before || `it had got to round ${before}, and begins again after ${round}`,
  )
}

/** A proposer proposes only once a majority of the acceptors has promised to accept nothing below its ballot (§2.2, phase 2a). */
function majorityPromisesFirst(
  proposers: NodeKind<Proposer>,
  acceptors: NodeKind<Acceptor>,
  deciders: Deciders,
): Property {
  return remembering('a majority promises first', [proposers.kind], {
    memory: () => ({}),
    observer(nodes) {
      const asked = nodes.filter(({ kind }) => kind === acceptors.kind) as unknown as NodeView<Acceptor>[]
      return (_memory, state, { id }) => {
        const { attempt } = state as Proposer
        if (attempt === null || attempt.promises !== null) return null
        const promised = asked.filter((one) => compareBallots(one.state.promised, attempt.ballot) >= 0)
        return (
          areEnough(
            deciders,
            1,
            promised.map((one) => one.id),
          ) ||
          `${id} proposes in ballot ${ballotText(attempt.ballot)}, which only ${promised.length} have promised`
        )
      }
    },
  })
}

/** What may have been chosen is proposed again (P2c, §2.2). */
function acceptedValuesAreKept(acceptors: NodeKind<Acceptor>, deciders: Deciders): Property {
  return remembering('accepted values are kept', [acceptors.kind], {
    memory: newProposals,
    observer(nodes) {
      const isEnoughWithout = withoutOthers(nodes, deciders)
      return (proposals, state, { index }) => {
        const { accepted } = state as Acceptor
        return accepted === null ? null : isRightlyAccepted(proposals, accepted, index, isEnoughWithout)
      }
    },
  })
}

/** "A process never learns that a value has been chosen unless it actually has been" (§2.1). */
function onlyChosenIsLearned(
  acceptors: NodeKind<Acceptor>,
  learners: NodeKind<Learner>,
  deciders: Deciders,
): Property {
  return remembering('only what is chosen is learned', [...new Set([acceptors.kind, learners.kind])], {
    memory: () => ({
      /** By ballot, who has accepted its value. */
      voters: {} as Record<string, number[]>,
      chosen: [] as string[],
    }),
    observer:
      (nodes) =>
      (memory, state, { id, index }) => {
        const { accepted, decided } = state as Partial<Acceptor & Learner>
        if (accepted) {
          const value = fingerprint(accepted.value)
          const voters = (memory.voters[`${ballotText(accepted.ballot)} ${value}`] ??= [])
          if (!voters.includes(index)) voters.push(index)
          const isChosen = areEnoughAt(nodes, deciders, 2, voters)
          if (isChosen && !memory.chosen.includes(value)) memory.chosen.push(value)
        }
        if (decided === null || decided === undefined) return null
        const learned = fingerprint(decided)
        return memory.chosen.includes(learned) || `${id} has learned ${learned}, which is not chosen`
      },
  })
}
