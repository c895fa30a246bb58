import { fingerprint } from '../../../simulator/data/fingerprint.ts'
import { alwaysStepUncopied } from '../../../simulator/properties/always-step.ts'
import { alwaysWithMemory } from '../../../simulator/properties/always-with-memory.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { listMissingFollowers } from '../../../simulator/properties/healthy-nodes.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { compareAppliedLogs, sameLogSameState } from '../../problems/replicated-log.ts'
import { checkDeciders, type Deciders, formsQuorum } from '../acceptor-quorums.ts'
import { compareBallots, describeDecrease, formatBallot } from '../ballot.ts'
import { multiPaxos } from './multi-paxos.ts'

/** No two replicas apply different values in one slot. */
export const multiPaxosStateMachineSafety = compareAppliedLogs(multiPaxos, {
  lastApplied: (server) => server.lastApplied,
  entry: ({ chosen, snapshot }, slot) => (slot <= snapshot.slot ? undefined : chosen[slot]),
})

/** Replicas that have applied the same slots have the same state. */
export const multiPaxosStatesAgree = sameLogSameState(multiPaxos, {
  lastApplied: (server) => server.lastApplied,
  applied: (server) => server.replica,
})

/**
 * At most one value is chosen in each slot (P2, Lamport 2001, §2.2). Checked on acceptor state,
 * before any replica knows.
 * @param replicas The number of replicas, or their quorums.
 */
export function oneValueChosenPerSlot(replicas: Deciders): Property {
  checkDeciders(replicas, 'oneValueChosenPerSlot(replicas)')
  return alwaysWithMemory(
    'one value is chosen per slot',
    multiPaxos,
    () => ({
      // The replicas that accepted each slot and ballot, and each slot's first chosen value.
      votes: {} as Record<string, string[]>,
      chosen: {} as Record<string, { value: string; ballot: string }>,
    }),
    (memory, { accepted }, { id }) => {
      for (const [slot, { ballot: acceptedBallot, value: acceptedValue }] of Object.entries(
        accepted,
      )) {
        const ballot = formatBallot(acceptedBallot)
        const voters = (memory.votes[`${slot} ${ballot}`] ??= [])
        if (voters.includes(id)) continue
        voters.push(id)
        if (!formsQuorum(replicas, 2, voters)) continue
        const value = fingerprint(acceptedValue)
        const before = (memory.chosen[slot] ??= { value, ballot })
        if (before.value !== value)
          return `${value} is chosen in slot ${slot} by ballot ${ballot}, where ${before.value} was chosen by ballot ${before.ballot}`
      }
      return true
    },
  )
}

/**
 * A replica never forgets a promise, or an accepted proposal for a slot that it does not know to be
 * chosen (P1a and §2.5, Lamport 2001). A new leader may depend on it to learn the value.
 */
export const multiPaxosPromisesKept = alwaysStepUncopied(
  'promises are kept',
  multiPaxos,
  ({ promised, accepted }) => ({ promised, accepted: { ...accepted } }),
  (before, { promised, accepted }, { state: { chosen, snapshot } }) => {
    if (compareBallots(promised, before.promised) < 0)
      return describeDecrease('promised', before.promised!, promised)
    for (const [key, { ballot }] of Object.entries(before.accepted)) {
      const slot = Number(key)
      if (slot <= snapshot.slot || chosen[slot] !== undefined) continue
      if (compareBallots(accepted[slot]?.ballot ?? null, ballot) < 0)
        return `what ${formatBallot(ballot)} proposed for slot ${slot} was accepted, and is forgotten`
    }
    return true
  },
)

/**
 * Progress: once a majority is up and messages arrive, there is a leader that all others follow.
 * `within` is the deadline after faults stop, in µs.
 */
export function multiPaxosLeader(options: EventuallyOptions = {}): Property {
  return eventually(
    'a leader is followed',
    multiPaxos,
    (_states, nodes) => {
      const leader = nodes
        .filter(({ up, state }) => up && state.role.type === 'leader')
        .sort((a, b) => compareBallots(a.state.promised!, b.state.promised!))
        .at(-1)
      if (!leader) return 'nobody leads'
      const others = listMissingFollowers(
        leader,
        nodes,
        ({ up, state: { role } }) => !up || (role.type === 'follower' && role.leader === leader.id),
      )
      return (
        others.length === 0 || `${others.map(({ id }) => id).join(', ')} do not follow ${leader.id}`
      )
    },
    options,
  )
}
