import { type Micros, ms } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import { validateDriftBound } from '../problems/leases.ts'
import { keyValueStore } from '../problems/machines/key-value-store.ts'
import { withBug } from '../problems/planted-bug.ts'
import type { Quorums } from '../problems/quorums/quorums.ts'
import { validateQuorums } from '../problems/quorums/validation.ts'
import { checkStateMachine, type StateMachine } from '../problems/state-machine.ts'
import { raftBugs } from './bugs.ts'
import type { MembershipChange } from './membership/configuration.ts'
import { type Rules, rules } from './rules.ts'

/**
 * The options of a Raft server. Give all servers of a cluster the same ones, except for `batch` and
 * the sizes of snapshots. Sections cite Ongaro & Ousterhout (2014), and "dissertation" Ongaro (2014).
 */
export interface RaftOptions {
  /**
   * The first configuration. Required if servers are added during the run.
   * @defaultValue all Raft servers that exist when this one first starts
   */
  readonly members?: readonly NodeId[]
  /**
   * The quorums that elect (phase 1) and commit (phase 2). They fix the membership.
   * @defaultValue majorities of the current members
   */
  readonly quorums?: Quorums
  /** The replicated state machine. @defaultValue `keyValueStore` */
  readonly machine?: StateMachine
  /** The range from which each election timeout is drawn, µs (§9.3). @defaultValue 150 to 300 ms */
  readonly electionTimeout?: readonly [min: Micros, max: Micros]
  /** The heartbeat interval, µs. @defaultValue a third of the minimum election timeout */
  readonly heartbeat?: Micros
  /**
   * Whether a server polls the others before it raises its term (dissertation §9.6).
   * @defaultValue true
   */
  readonly preVote?: boolean
  /**
   * Whether a leader that loses its majority steps down, and a server that has recently heard from
   * a leader ignores candidates of higher terms (dissertation §6.2 and §4.2.3).
   * @defaultValue true
   */
  readonly checkQuorum?: boolean
  /**
   * Whether queries wait for a round of heartbeats (dissertation §6.4) or use a lease (§6.4.1).
   * Leases require clocks that drift by at most `driftBound`.
   * @defaultValue 'read-index'
   */
  readonly reads?: 'read-index' | 'lease'
  /**
   * The maximum clock drift that leases allow for, in parts per million.
   * @defaultValue 10,000 (1%)
   */
  readonly driftBound?: number
  /** The number of applied entries at which a snapshot replaces them. @defaultValue 100 */
  readonly snapshotThreshold?: number
  /**
   * A snapshot is also put off until it covers this many times the entries of the last one. Above 1,
   * snapshots of a growing state take linear instead of quadratic time in total.
   * @defaultValue 1
   */
  readonly snapshotGrowth?: number
  /** The number of characters of a snapshot in one message. @defaultValue 1,024 */
  readonly snapshotChunk?: number
  /**
   * Whether a server outputs `restored` when it loads a snapshot, for the option `snapshots` of
   * `replicatedLogSuite`.
   * @defaultValue false
   */
  readonly outputsSnapshots?: boolean
  /** The maximum number of entries in one message. @defaultValue 64 */
  readonly batch?: number
  /** How the membership changes. @defaultValue 'joint' */
  readonly membershipChange?: MembershipChange
  /** A planted bug, by its name in `raftBugs`. */
  readonly bug?: string
}

/**
 * The options with their defaults filled in, and the decision `rules`, which a planted bug may
 * override.
 */
export type Settings = Required<Omit<RaftOptions, 'members' | 'quorums' | 'bug'>> & {
  readonly quorums?: Quorums
  readonly members: readonly NodeId[] | null
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

const checkOptions = is.options<RaftOptions>({
  members: is.names(),
  quorums: (value, option) => validateQuorums(value as Quorums, { option, oneLeader: true }),
  machine: checkStateMachine,
  electionTimeout: is.range({ example: '[ms(150), ms(300)]' }),
  heartbeat: is.time(),
  preVote: is.boolean(),
  checkQuorum: is.boolean(),
  reads: is.oneOf(['read-index', 'lease']),
  driftBound: validateDriftBound,
  snapshotThreshold: is.integer(),
  snapshotGrowth: is.number(),
  snapshotChunk: is.integer(),
  outputsSnapshots: is.boolean(),
  batch: is.integer(),
  membershipChange: is.oneOf(['joint', 'single-server']),
  bug: is.anything,
})

/** @throws UsageError for unknown or invalid options. */
export function resolveRaftOptions(options: RaftOptions): Settings {
  checkOptions(options, 'raft()')
  const electionTimeout = options.electionTimeout ?? [ms(150), ms(300)]
  const settings: Settings = {
    members: options.members ?? null,
    ...(options.quorums !== undefined && { quorums: options.quorums }),
    machine: options.machine ?? keyValueStore,
    electionTimeout,
    heartbeat: options.heartbeat ?? Math.max(1, Math.floor(electionTimeout[0] / 3)),
    preVote: options.preVote ?? true,
    checkQuorum: options.checkQuorum ?? true,
    reads: options.reads ?? 'read-index',
    driftBound: options.driftBound ?? 10_000,
    snapshotThreshold: options.snapshotThreshold ?? 100,
    snapshotGrowth: options.snapshotGrowth ?? 1,
    snapshotChunk: options.snapshotChunk ?? 1_024,
    outputsSnapshots: options.outputsSnapshots ?? false,
    batch: options.batch ?? 64,
    membershipChange: options.membershipChange ?? 'joint',
    rules: withBug(rules, raftBugs, options.bug, 'raft({ bug })'),
  }
  checkCombinations(settings)
  return settings
}

function checkCombinations(settings: Settings): void {
  const { electionTimeout, heartbeat, reads, checkQuorum, members, quorums } = settings
  is.ensure(
    heartbeat < electionTimeout[0],
    `Expected raft({ heartbeat }) to be less than the least election timeout (${electionTimeout[0]} µs), got ${heartbeat}.`,
  )
  is.ensure(
    reads !== 'lease' || checkQuorum,
    "Expected raft({ reads: 'lease' }) with checkQuorum, because leases rely on followers refusing votes while they hear from their leader; leave checkQuorum out.",
  )
  is.ensure(
    quorums === undefined || members === null,
    'Expected raft() to be given quorums or members, got both; leave members out, as quorums name them.',
  )
}
