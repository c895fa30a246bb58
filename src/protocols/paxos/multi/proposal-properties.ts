// The steps of the Multi-Paxos safety proof, as properties. An observer returns `true`, a violation
// message, or `null` when it has nothing to check.

import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import {
  type CheckResult,
  createKindProperty,
  createMemoryProperty,
  type Property,
} from '../../../simulator/properties/property.ts'
import { shippedList } from '../../../simulator/properties/shipped-list.ts'
import { addOnce, listIds } from '../../problems/node-lists.ts'
import {
  checkDeciders,
  type Deciders,
  formsQuorum,
  formsQuorumByIndex,
} from '../acceptor-quorums.ts'
import { compareBallots, formatBallot } from '../ballot.ts'
import {
  checkAcceptedProposal,
  createProposalHistory,
  type ProposalHistory,
} from '../proposal-history.ts'
import { multiPaxos } from './multi-paxos.ts'
import type { MultiPaxosNode } from './state.ts'

/**
 * The rules that imply one value per slot, as separate properties. They catch a faulty replica long
 * before two values are chosen.
 * @param replicas The number of replicas, or their quorums.
 */
export function multiPaxosRules(replicas: Deciders): readonly Property[] {
  checkDeciders(replicas, 'multiPaxosRules(replicas)')
  return shippedList('multiPaxosRules', [
    majorityPromisesFirst(replicas),
    acceptedValuesAreKept(replicas),
    onlyChosenIsApplied(replicas),
  ])
}

/** A leader has promises for its ballot from a quorum (Lamport 2001, §2.2 and §3). */
function majorityPromisesFirst(replicas: Deciders): Property {
  return createKindProperty('a majority promises first', multiPaxos, {
    /** The last ballot in which each replica was observed leading. */
    memory: () => ({}) as Record<number, string>,
    observer(replicaNodes) {
      return (leaderBallots, { role, promised }, { id, index }) => {
        if (role.type !== 'leader') return null
        const ballot = formatBallot(promised!)
        if (leaderBallots[index] === ballot) return null
        leaderBallots[index] = ballot
        const promising = replicaNodes.filter(
          (node) => compareBallots(node.state.promised, promised) >= 0,
        )
        const voters = listIds(promising)
        return (
          formsQuorum(replicas, 1, voters) ||
          `${id} leads by ballot ${ballot}, which only ${voters.length} have promised`
        )
      }
    },
  })
}

/**
 * A value that may have been chosen in a slot is proposed there again (P2c, Lamport 2001, §2.2).
 */
function acceptedValuesAreKept(replicas: Deciders): Property {
  return createMemoryProperty('accepted values are kept', [multiPaxos.kind], {
    /** The proposals accepted so far, by slot. */
    memory: () => ({}) as Record<string, ProposalHistory>,
    observer(nodes) {
      return (slots, state, { index }) => {
        let result: CheckResult | null = null
        for (const [slot, proposal] of Object.entries((state as MultiPaxosNode).accepted)) {
          slots[slot] ??= createProposalHistory()
          result = checkAcceptedProposal(slots[slot], proposal, index, nodes, replicas) ?? result
          if (typeof result === 'string') return `in slot ${slot} ${result}`
        }
        return result
      }
    },
  })
}

/** Replicas apply only values that a quorum has accepted (Lamport 2001, §2.1). */
function onlyChosenIsApplied(replicas: Deciders): Property {
  return createMemoryProperty('only what is chosen is applied', [multiPaxos.kind], {
    memory: () => ({
      /** The indexes of the replicas that accepted each slot, ballot and value. */
      voters: {} as Record<string, number[]>,
      /**
       * The fingerprint of each slot's chosen value; `null` if a snapshot replaced the value in the
       * very step that chose it.
       */
      chosen: {} as Record<number, string | null>,
      /** How far each replica has applied the log. */
      applied: {} as Record<number, number>,
    }),
    observer:
      (nodes) =>
      ({ voters, chosen, applied }, state, { id, index }) => {
        const { accepted, chosen: learned, lastApplied } = state as MultiPaxosNode
        for (const [slot, { ballot, value }] of Object.entries(accepted)) {
          if (chosen[Number(slot)] !== undefined) continue
          const valueKey = fingerprint(value)
          const slotVoters = (voters[`${slot} ${formatBallot(ballot)} ${valueKey}`] ??= [])
          addOnce(slotVoters, index)
          const isChosen = formsQuorumByIndex(nodes, replicas, 2, slotVoters)
          if (isChosen) chosen[Number(slot)] = valueKey
        }
        const before = applied[index] ?? 0
        if (lastApplied === before) return null
        applied[index] = lastApplied
        // A replica that is a quorum by itself accepts and learns in one step.
        const isQuorum = formsQuorum(replicas, 2, [id])
        for (let slot = before + 1; slot <= lastApplied; slot++) {
          const value = learned[slot]
          const valueKey = value === undefined ? null : fingerprint(value)
          if (isQuorum) chosen[slot] ??= valueKey
          if (valueKey === null || chosen[slot] === null || chosen[slot] === valueKey) continue
          return `${id} has applied ${formatValue(value)} in slot ${slot}, where ${chosen[slot] ?? 'nothing'} is chosen`
        }
        return true
      },
  })
}
