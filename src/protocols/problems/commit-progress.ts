// The liveness properties of atomic commitment: processes that voted yes reach a decision.

import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import { createHealthCheck } from '../../simulator/properties/healthy-nodes.ts'
import {
  type CheckResult,
  type NodeView,
  type Property,
  type Rule,
  undecided,
  type WatchedNodes,
} from '../../simulator/properties/property.ts'
import {
  type CommitProcess,
  type CommitStep,
  readSteps,
  type TransactionId,
} from './atomic-commit.ts'

interface ProgressOptions {
  /** How long a running process may stay undecided, in µs. */
  readonly within: Micros
}

/** A yes vote with no decision yet. */
interface OpenVote {
  readonly voter: NodeId
  readonly transaction: TransactionId
  /** The nodes that may know the outcome: the coordinator and the other participants. */
  readonly waitsFor: readonly NodeId[]
}

interface TimedVote extends OpenVote {
  /** When the process started waiting, in µs; `null` while it is down. */
  since: Micros | null
}

/** By node and transaction: whether an undecided vote is deleted. `false` for a node that is down. */
type VoteMemory = Record<NodeId, Record<TransactionId, boolean> | false>

/**
 * Non-blocking: every running process decides within a bound after its yes vote (or its recovery),
 * regardless of other failures. Two-phase commit violates this (Bernstein, Hadzilacos & Goodman
 * 1987, §7.4), although it stays safe. The model checker has no clock, so it checks instead that no
 * running process stays undecided forever, assuming that messages arrive and timers fire but not
 * that crashed nodes recover. A deleted yes vote stays undecided. So does one that is lost in a
 * crash, but only a run notices that.
 */
export function nonBlocking(
  processes: readonly CommitProcess[],
  options: ProgressOptions,
): Property {
  return decidesWithin('non-blocking', processes, options, false)
}

/**
 * AC5: when all failures are repaired and no new ones occur for long enough, all processes reach a
 * decision. The model checker has no clock, so it checks that no process stays undecided forever
 * once all nodes stay up.
 */
export function allDecideAfterRepair(
  processes: readonly CommitProcess[],
  options: ProgressOptions,
): Property {
  return decidesWithin('AC5 all decide after repair', processes, options, true)
}

function decidesWithin(
  name: string,
  processes: readonly CommitProcess[],
  options: ProgressOptions,
  startsWhenFaultsStop: boolean,
): Property {
  // `is.limit` also accepts `Infinity`.
  const { within } = is.settings({ within: is.limit(is.time({ min: 0 })) })(
    options,
    `the property '${name}'`,
  )
  return {
    name,
    type: 'eventually',
    kinds: processes.map(({ kind }) => kind),
    rule: {
      type: 'progress',
      begin: (nodes) => createUnblockedCheck(processes, nodes, startsWhenFaultsStop),
      guard:
        processes.some(({ isAppendOnly }) => !isAppendOnly) &&
        rememberDeletedVotes(processes, startsWhenFaultsStop),
    },
    monitor(nodes) {
      const seen = {}
      const openVotes = new Map<string, TimedVote>()
      let faultsStoppedAt: Micros | null = startsWhenFaultsStop ? null : 0
      let yesVoteCount = 0
      /** The earliest deadline of any open vote, in µs. */
      let nextDeadline = Infinity
      const trackNode = (node: NodeView, now: Micros) => {
        for (const step of readSteps(processes, node, seen)) {
          const key = `${node.id}/${step.transaction}`
          if (step.type !== 'yes') openVotes.delete(key)
          else {
            yesVoteCount++
            // A vote that is read again keeps its deadline.
            openVotes.set(key, { since: now, ...openVotes.get(key), ...toOpenVote(node.id, step) })
          }
        }
        // A crash can lose a decision that was not yet synced to disk, which reopens the vote. A
        // lost vote stays open.
        if (!node.up)
          for (const vote of findOpenVotes(processes, node))
            openVotes.set(`${node.id}/${vote.transaction}`, { ...vote, since: null })
        for (const vote of openVotes.values())
          if (vote.voter === node.id) vote.since = node.up ? (vote.since ?? now) : null
        nextDeadline = findNextDeadline()
      }
      const isHealthy = createHealthCheck(nodes)
      const getWaitStart = ({ since, voter }: TimedVote) =>
        since === null || !isHealthy(voter) || faultsStoppedAt === null
          ? Infinity
          : Math.max(since, faultsStoppedAt)
      const findNextDeadline = () => {
        let min = Infinity
        for (const vote of openVotes.values()) min = Math.min(min, getWaitStart(vote) + within)
        return min
      }
      const checkDeadline = (now: Micros) => {
        if (now <= nextDeadline) return null
        const late = [...openVotes.values()].filter((vote) => getWaitStart(vote) + within < now)
        return `no decision within ${formatTime(within)}: ${describeBlockedVotes(late, nodes)}`
      }
      const changed = (node: NodeView, now: Micros) => {
        const message = checkDeadline(now)
        if (message === null) trackNode(node, now)
        return message
      }
      return {
        changed,
        // A process that has left the cluster is not running.
        regrouped: changed,
        // Called when the scenario's faults stop.
        healed(now) {
          if (startsWhenFaultsStop) faultsStoppedAt = now
          nextDeadline = findNextDeadline()
          return null
        },
        ended({ at }) {
          const message = checkDeadline(at)
          if (message !== null) return message
          if (faultsStoppedAt === null) return undecided
          return [...openVotes.values()].some((vote) => getWaitStart(vote) < Infinity)
            ? undecided
            : null
        },
        // The number of checks that could have failed.
        exercised: () => yesVoteCount,
      }
    },
  }
}

/**
 * Creates a check that no running process is waiting for a decision. It returns `true` or a
 * message. With `onlyIfAllAreUp`, it also passes while any node is down.
 */
function createUnblockedCheck(
  processes: readonly CommitProcess[],
  nodes: WatchedNodes,
  onlyIfAllAreUp: boolean,
): () => CheckResult {
  const members = nodes.filter(({ kind }) => processes.some((process) => process.kind === kind))
  return () => {
    if (onlyIfAllAreUp && nodes.some(({ up }) => !up)) return true
    const openVotes = members
      .filter(({ up }) => up)
      .flatMap((node) => findOpenVotes(processes, node))
    return openVotes.length === 0 || describeBlockedVotes(openVotes, nodes)
  }
}

/**
 * The model checker finds open votes in the current state, so a deleted vote would count as
 * decided. The memory holds each running node's undecided transactions, and whether their votes
 * have been deleted. Until one is, it follows from the node's state and adds no states.
 */
function rememberDeletedVotes(processes: readonly CommitProcess[], onlyIfAllAreUp: boolean): Rule {
  return {
    type: 'memory',
    memory: () => ({}),
    observer: () => (data, _state, node) => {
      const memory = data as VoteMemory
      const votes = memory[node.id] || {}
      for (const transaction in votes) votes[transaction] = true
      for (const { type, transaction } of readSteps(processes, node))
        if (type === 'yes') votes[transaction] = false
        else delete votes[transaction]
      memory[node.id] = node.up && votes
      return null
    },
    isPending(memory) {
      const nodes = Object.values(memory)
      return (
        !(onlyIfAllAreUp && nodes.includes(false)) && nodes.flatMap(Object.values).includes(true)
      )
    },
  }
}

function findOpenVotes(processes: readonly CommitProcess[], node: NodeView): OpenVote[] {
  const openVotes = new Map<TransactionId, OpenVote>()
  for (const step of readSteps(processes, node))
    if (step.type === 'yes') openVotes.set(step.transaction, toOpenVote(node.id, step))
    else openVotes.delete(step.transaction)
  return [...openVotes.values()]
}

function toOpenVote(
  voter: NodeId,
  { transaction, coordinator, participants }: Extract<CommitStep, { type: 'yes' }>,
): OpenVote {
  return {
    voter,
    transaction,
    waitsFor: [coordinator, ...participants].filter((id) => id !== voter),
  }
}

function describeBlockedVotes(votes: readonly OpenVote[], nodes: WatchedNodes): string {
  const isUp = (id: NodeId) => nodes.find((node) => node.id === id)?.up ?? false
  const messages = votes.map(
    ({ voter, transaction, waitsFor }) =>
      `${voter} is blocked on ${transaction}, waiting for ${waitsFor.map((id) => (isUp(id) ? id : `${id} (down)`)).join(', ')}`,
  )
  return messages.join('; ')
}
