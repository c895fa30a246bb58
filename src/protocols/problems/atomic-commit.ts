// Atomic commitment: the client messages, and the safety properties AC1 to AC4 that every commit
// protocol is checked against.

import type { NodeId, NodeKind } from '../../simulator/node/context.ts'
import {
  type CheckResult,
  createMemoryProperty,
  type NodeView,
  type Property,
  type WatchedNodes,
} from '../../simulator/properties/property.ts'

/** A unique transaction identifier. */
export type TransactionId = string
/** The outcome of a transaction. */
export type Decision = 'commit' | 'abort'

/**
 * A client's request to a coordinator to begin a transaction; `work` maps each participant to its
 * operations. In *atomic commitment* (Bernstein, Hadzilacos & Goodman 1987, §7.3), all processes of
 * the transaction must agree on whether it commits.
 */
export type CommitRequest = {
  readonly type: 'begin'
  /** Per-client sequence number, starting at 1. Used to ignore duplicate requests. */
  readonly request: number
  readonly work: Readonly<Record<NodeId, unknown>>
}

/**
 * The response to a client. If the transaction committed, `results` holds each participant's reads.
 */
export type CommitResponse = {
  readonly type: 'outcome'
  readonly transaction: TransactionId
  readonly decision: Decision
  readonly results: Readonly<Record<NodeId, unknown>>
}

/**
 * A process's yes vote or decision on a transaction. An abort with no earlier yes vote is a no
 * vote.
 */
export type CommitStep =
  | {
      readonly type: 'yes'
      readonly transaction: TransactionId
      readonly coordinator: NodeId
      readonly participants: readonly NodeId[]
      readonly work: unknown
    }
  | { readonly type: Decision; readonly transaction: TransactionId }

/**
 * A process's steps in order, durable or not. A crash may lose the most recent ones. A step that
 * replaces another counts as a further step, so properties read all steps after every event.
 */
export interface CommitSteps {
  readonly length: number
  /** Returns `null` for an entry that is neither a yes vote nor a decision. */
  readonly at: (index: number) => CommitStep | null
}

/** Adapts a node kind of a commit protocol to the atomic commitment properties. */
export interface CommitProcess {
  readonly kind: string
  /** Returns the steps that a process has taken so far. */
  readonly steps: (state: unknown) => CommitSteps
  /** @internal Whether steps are never replaced, so that only new ones need to be read. */
  readonly isAppendOnly?: boolean
}

/**
 * Creates a `CommitProcess` from a node kind and a function that reads the steps from its state.
 */
export function commitProcess<State>(
  kind: NodeKind<State>,
  steps: (state: State) => CommitSteps,
): CommitProcess {
  // The cast is safe: properties pass only states of this node kind.
  return { kind: kind.kind, steps: steps as (state: unknown) => CommitSteps }
}

/**
 * What has been read from each node: the number of steps of an append-only process, or else the
 * type and transaction of each step, in one flat list.
 */
export type StepCursors = Record<NodeId, number | string[]>

/**
 * Returns a node's steps from the first that differs from its cursor, and advances the cursor.
 * Steps that have only moved are returned again.
 */
export function readSteps(
  processes: readonly CommitProcess[],
  node: NodeView,
  seen: StepCursors = {},
): CommitStep[] {
  const { id, kind, state } = node as WatchedNodes[number]
  const process = processes.find((process) => process.kind === kind)!
  const steps = process.steps(state)
  const cursor = (seen[id] ??= process.isAppendOnly ? 0 : [])
  const isCount = typeof cursor === 'number'
  const newSteps: CommitStep[] = []
  let end = 0
  for (let index = isCount ? cursor : 0; index < steps.length; index++) {
    const step = steps.at(index)
    if (step === null) continue
    if (!isCount) {
      // This runs for every step after every event, so it must not allocate for an old step.
      end += 2
      if (cursor[end - 2] === step.type && cursor[end - 1] === step.transaction) continue
      cursor.splice(end - 2, Infinity, step.type, step.transaction)
    }
    newSteps.push(step)
  }
  // A crash may have truncated the steps.
  if (isCount) seen[id] = steps.length
  else cursor.length = end
  return newSteps
}

/**
 * Creates a safety property that checks each new step. Its memory is a history variable: plain data
 * about the run so far, which the nodes never see. `check` returns a `CheckResult` (`true`, or a
 * violation message), or `null` if the step could not have violated the property.
 */
function alwaysByStep<Memory extends object>(
  name: string,
  processes: readonly CommitProcess[],
  createMemory: () => Memory,
  check: (memory: Memory, step: CommitStep, nodeId: NodeId) => CheckResult | null,
): Property {
  const kinds = processes.map(({ kind }) => kind)
  return createMemoryProperty(name, kinds, {
    memory: () => ({ seen: {} as StepCursors, of: createMemory() }),
    observer:
      () =>
      ({ seen, of: memory }, _state, node) => {
        let result: CheckResult | null = null
        for (const step of readSteps(processes, node, seen)) {
          result = check(memory, step, node.id) ?? result
          if (result !== null && result !== true) return result
        }
        return result
      },
  })
}

/** AC1: all processes that reach a decision reach the same one. */
export function commitAgreement(processes: readonly CommitProcess[]): Property {
  return alwaysByStep(
    'AC1 agreement',
    processes,
    () => ({}) as Record<TransactionId, { readonly decision: Decision; readonly by: NodeId }>,
    (firstDecisions, step, nodeId) => {
      if (step.type === 'yes') return null
      const earlier = firstDecisions[step.transaction]
      if (earlier === undefined) {
        firstDecisions[step.transaction] = { decision: step.type, by: nodeId }
        return null
      }
      return (
        earlier.decision === step.type ||
        `${nodeId} decided to ${step.type} ${step.transaction}, ${earlier.by} to ${earlier.decision} it`
      )
    },
  )
}

/** AC2: a process cannot reverse its decision after it has reached one. */
export function noReversal(processes: readonly CommitProcess[]): Property {
  return alwaysByStep(
    'AC2 no reversal',
    processes,
    () => ({}) as Record<string, Decision>,
    (decisions, step, nodeId) => {
      if (step.type === 'yes') return null
      const key = `${nodeId}/${step.transaction}`
      const before = decisions[key] ?? step.type
      decisions[key] = step.type
      return (
        before === step.type ||
        `${nodeId} decided to ${before} ${step.transaction}, and later to ${step.type} it`
      )
    },
  )
}

/** For each transaction, its participants and the yes votes so far. */
type VoteTallies = Record<
  TransactionId,
  { participants: readonly NodeId[]; yes: Record<NodeId, true> }
>

function countVote(tallies: VoteTallies, step: CommitStep, voter: NodeId): void {
  if (step.type !== 'yes') return
  const votes = (tallies[step.transaction] ??= { participants: [], yes: {} })
  votes.participants = step.participants
  votes.yes[voter] = true
}

/** Returns the participants that have not voted yes, or `null` if there are no yes votes yet. */
function findMissingYesVotes(
  tallies: VoteTallies,
  transaction: TransactionId,
): readonly NodeId[] | null {
  const votes = tallies[transaction]
  return votes === undefined ? null : votes.participants.filter((id) => votes.yes[id] === undefined)
}

/** AC3: the commit decision can only be reached if all processes voted yes. */
export function commitOnlyIfAllVotedYes(processes: readonly CommitProcess[]): Property {
  return alwaysByStep(
    'AC3 commit only if all voted yes',
    processes,
    (): VoteTallies => ({}),
    (tallies, step, nodeId) => {
      countVote(tallies, step, nodeId)
      if (step.type !== 'commit') return null
      const missing = findMissingYesVotes(tallies, step.transaction)
      if (missing === null)
        return `${nodeId} decided to commit ${step.transaction}, for which nobody voted`
      return (
        missing.length === 0 ||
        `${nodeId} decided to commit ${step.transaction} without a yes of ${missing.join(', ')}`
      )
    },
  )
}

/**
 * AC4: if there are no failures and all processes voted yes, the decision is to commit. Only for
 * scenarios without failures, and with latencies far below the protocol's timeouts.
 */
export function commitIfAllVotedYes(processes: readonly CommitProcess[]): Property {
  return alwaysByStep(
    'AC4 commit if all voted yes',
    processes,
    () => ({ ballots: {} as VoteTallies, aborted: {} as Record<TransactionId, NodeId> }),
    ({ ballots: tallies, aborted }, step, nodeId) => {
      countVote(tallies, step, nodeId)
      if (step.type === 'abort') aborted[step.transaction] = nodeId
      if (findMissingYesVotes(tallies, step.transaction)?.length !== 0) return null
      const abortedBy = aborted[step.transaction]
      return (
        abortedBy === undefined ||
        `${abortedBy} decided to abort ${step.transaction}, for which all voted yes`
      )
    },
  )
}
