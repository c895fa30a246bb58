import type { Micros } from '../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../simulator/node/context.ts'
import type { CommitStep, Decision, TransactionId } from '../problems/atomic-commit.ts'
import { without } from '../problems/node-lists.ts'
import type { TransactionalResource } from '../problems/transactional-resource.ts'
import type { ThreePhaseCommitBug } from './bugs.ts'
import type { SiteReport, ThreePhaseCommitMessage, UndecidedStatus } from './messages.ts'

/** Options for `threePhaseCommit`. */
export interface ThreePhaseCommitOptions {
  /**
   * If set, the site begins one transaction with these participants on its first start. Otherwise
   * only clients begin transactions.
   */
  readonly participants?: readonly NodeId[]
  /**
   * The site's vote if it has no `resource`.
   * @defaultValue 'yes'
   */
  readonly vote?: 'yes' | 'no'
  /** The data that the site manages, which determines its votes. */
  readonly resource?: TransactionalResource
  /**
   * The assumed upper bound on message delay, from the decision to send until handling, in µs. A
   * site that is silent for longer is considered failed, so the protocol is safe only if the bound
   * holds.
   * @defaultValue 10 ms
   */
  readonly bound?: Micros
  /**
   * The time to send each message of a broadcast, in µs, so that a crash can interrupt it.
   * @defaultValue 0
   */
  readonly sendingTime?: Micros
  /** A planted bug, by its name in `threePhaseCommitBugs`. */
  readonly bug?: ThreePhaseCommitBug
}

/** A record in the site's log, persisted before any message is sent. */
export type SiteRecord =
  | CommitStep
  | { type: 'committable'; transaction: TransactionId }
  /** The UP set: the sites that this one believes have not failed. */
  | { type: 'up'; transaction: TransactionId; up: readonly NodeId[] }

/** What a coordinator is waiting for. `missing` lists the sites that have not responded. */
export type Round =
  | { awaits: 'votes'; missing: NodeId[]; results: Record<NodeId, unknown>; client: Caller | null }
  | { awaits: 'acks'; missing: NodeId[]; results: Record<NodeId, unknown>; client: Caller | null }
  | { awaits: 'states'; reports: Record<NodeId, UndecidedStatus> }

/** A transaction that the site has not decided. */
export interface OpenTransaction {
  status: UndecidedStatus
  coordinator: NodeId
  participants: readonly NodeId[]
  /** This site's share of the transaction's operations. */
  work: unknown
  /** The UP set, in the order of succession. The first site is the current coordinator. */
  up: NodeId[]
  /** The responses awaited while this site is the coordinator. */
  round: Round | null
  /**
   * `null` unless the site has crashed since voting. After a crash, the reports of the recovered
   * sites.
   */
  recovered: Record<NodeId, SiteReport> | null
}

export type TransactionState = OpenTransaction | { status: Decision }

/** The state of a site. Any site may become the coordinator. */
export interface Site {
  log: SiteRecord[]
  /** The resource's committed state. */
  database: unknown
  /** Incarnation count. Part of transaction ids, so that they stay unique across crashes. */
  lives: number
  /** The latest request of each client. */
  requests: Record<NodeId, number>
  /** The number of transactions begun in this incarnation. */
  begun: number
  /**
   * The state of each transaction, rebuilt from the log. Decisions are kept because other sites may
   * request them.
   */
  transactions: Record<TransactionId, TransactionState>
  /** The locks held by undecided transactions. */
  locks: Record<string, TransactionId>
  /** The unsent messages of broadcasts in progress. */
  outbox: { to: NodeId; message: ThreePhaseCommitMessage }[]
  isSending: boolean
}

/**
 * The timers: `answers` waits for responses to the coordinator, `coordinator` waits for the
 * coordinator, `others` repeats a recovered site's decision request, and `sending` paces a
 * broadcast.
 */
export type ThreePhaseCommitTimeout = 'answers' | 'coordinator' | 'others' | 'sending'
export type Ctx = Context<ThreePhaseCommitMessage, ThreePhaseCommitOptions, ThreePhaseCommitTimeout>

/**
 * Returns the transaction if it is undecided and the site has not crashed since voting, or else
 * `null`.
 */
export function getActiveTransaction(
  { transactions }: Site,
  transaction: TransactionId,
): OpenTransaction | null {
  const entry = transactions[transaction]
  return isOpen(entry) && entry.recovered === null ? entry : null
}

export function isOpen(entry: TransactionState | undefined): entry is OpenTransaction {
  return entry?.status === 'uncertain' || entry?.status === 'committable'
}

/** All sites of a transaction, in the order in which they coordinate. */
export function listSites({
  coordinator,
  participants,
}: Pick<OpenTransaction, 'coordinator' | 'participants'>): NodeId[] {
  return [coordinator, ...without(participants, coordinator)]
}

/** Whether the site has voted yes on some transaction and does not know whether all have. */
export function isUncertainSite(site: Site): boolean {
  return hasStatus(site, 'uncertain')
}

/** Whether the site has a pre-committed transaction that it has not yet decided. */
export function isCommittable(site: Site): boolean {
  return hasStatus(site, 'committable')
}

/** Whether the site has reached `decision` on any transaction. */
export function siteHasDecided(site: Site, decision: Decision): boolean {
  return hasStatus(site, decision)
}

function hasStatus({ transactions }: Site, wanted: TransactionState['status']): boolean {
  return Object.values(transactions).some(({ status }) => status === wanted)
}
