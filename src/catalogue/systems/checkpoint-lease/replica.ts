import { withBug } from '../../../protocols/problems/planted-bug.ts'
import type { StateMachine } from '../../../protocols/problems/state-machine.ts'
import type { RaftOptions } from '../../../protocols/raft/options.ts'
import { raft } from '../../../protocols/raft/raft.ts'
import { findSilentFollowers } from '../../../protocols/raft/sending.ts'
import type { RaftServer } from '../../../protocols/raft/state.ts'
import { type Micros, ms, seconds } from '../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import * as is from '../../../simulator/options/checks.ts'
import { invalidValue } from '../../../simulator/options/messages.ts'
import { type CheckpointLeaseBug, checkpointLeaseBugs } from './bugs.ts'
import { type Rules, rules } from './rules.ts'

/** Permission for one replica to take a checkpoint between two wall-clock times. */
export interface Lease {
  /** Leases are numbered consecutively from 1. */
  readonly number: number
  readonly holder: NodeId
  /** Start and end of the lease in µs. */
  readonly since: Micros
  readonly until: Micros
}

/**
 * The replicated state: the latest lease, preceded by any that had not expired when it was granted.
 */
const leaseStateMachine: StateMachine<Lease[], Lease, null> = {
  name: 'checkpoint-leases',
  initial: () => [],
  apply(granted, lease) {
    // Ignore a grant from a leader that had not applied the latest lease.
    if (lease.number !== (granted.at(-1)?.number ?? 0) + 1) return null
    granted.push(lease)
    while (granted[0]!.until <= lease.since) granted.shift()
    return null
  },
  read: () => null,
}

/** Options of `checkpointingReplica`. */
export interface CheckpointingReplicaOptions
  extends Pick<RaftOptions, 'electionTimeout' | 'heartbeat'> {
  /**
   * Duration of a checkpoint in µs.
   * @defaultValue 500 ms
   */
  readonly takes?: Micros
  /**
   * Lease duration in µs.
   * @defaultValue 1 s
   */
  readonly lease?: Micros
  /** A deliberate bug to enable, by its name in `checkpointLeaseBugs`. */
  readonly bug?: CheckpointLeaseBug
}

export interface Settings {
  /** Duration of a checkpoint in µs. */
  readonly takes: Micros
  readonly lease: Micros
  readonly raft: RaftOptions
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

/** State of a checkpointing replica. */
export interface CheckpointingReplica {
  /** The latest lease whose checkpoint is known to be complete. Persistent. */
  checkpointed: number
  /** The latest lease executed from the log since the last start. */
  executed: number
  /** Whether a checkpoint is in progress, under lease `executed`. */
  isTaking: boolean
}

type Message = { readonly type: 'checkpointed'; readonly number: number }
type Ctx = Context<Message, Settings, 'grant' | 'finish'>

const grantInterval = ms(100)

/**
 * The Raft instance nested in the replica. `changed` runs after each of its events, and
 * `log.at(state)` returns its state.
 */
const log = part('log', raft, {
  options: ({ raft }: Settings) => raft,
  /**
   * Executes the leases in the log, pausing for a checkpoint at one that this replica holds and
   * that has enough time left.
   */
  changed(state: CheckpointingReplica, { role, replica }: RaftServer, ctx: Ctx) {
    const { takes, raft } = ctx.options
    const isLeader = role.type === 'leader'
    if (isLeader && state.isTaking) {
      ctx.note('a new leader gives up its checkpoint')
      state.isTaking = false
      ctx.cancel('finish')
    }
    for (const { number, holder, since, until } of replica.machine as Lease[]) {
      if (state.isTaking || number <= Math.max(state.executed, state.checkpointed)) continue
      state.executed = number
      state.isTaking = holder === ctx.self && !isLeader && ctx.now + takes < until
      if (state.isTaking) ctx.after(takes, 'finish')
      // The holder learns of the commit from the leader's next message. If a heartbeat might come
      // too late, a read makes the leader send one now. `ctx.now - since` bounds that message's
      // delay.
      const slack = until - takes - ctx.now
      if (isLeader && slack > 0 && slack <= (raft.heartbeat ?? ms(50)) + ctx.now - since)
        log.ask(state, ctx, { type: 'query', command: null })
    }
  },
  answered() {},
})

/** The state of a replica's Raft server. */
export const getRaftServer = (state: CheckpointingReplica): RaftServer => log.at(state)

/** The leader grants the lease to its responsive followers in round-robin order. */
function grantNextLease(state: CheckpointingReplica, ctx: Ctx): void {
  ctx.after(grantInterval, 'grant')
  const { role, replica } = log.at(state)
  const { now, peers, self, options } = ctx
  if (role.type !== 'leader' || peers.length === 0) return
  const { number = 0, until = now, holder } = (replica.machine as Lease[]).at(-1) ?? {}
  // `mayReplace` requires the last lease to be over, unless a deliberate bug overrides it.
  if (!options.rules.mayReplace(until <= now || number <= state.checkpointed, holder === self))
    return
  // A lease for a dead follower would keep the others waiting until it expires.
  const silent = findSilentFollowers(role)
  const inTurn = peers.map((_, offset) => peers[(number + offset) % peers.length]!)
  const command: Lease = {
    number: number + 1,
    holder: inTurn.find((peer) => !silent.includes(peer)) ?? inTurn[0]!,
    since: now,
    until: now + options.lease,
  }
  // Propose the lease without a Raft client session; its number already prevents duplicates.
  log.ask(state, ctx, { type: 'command', session: '', sequence: 0, command })
}

const definition = defineNode<CheckpointingReplica, Message, Settings, 'grant' | 'finish'>(
  'checkpointing-replica',
  {
    initial: () => ({ checkpointed: 0, executed: 0, isTaking: false }),
    persistent: ['checkpointed'],
    parts: [log],
    steady: ['grant', 'finish'],
    boot: (_state, ctx) => ctx.after(grantInterval, 'grant'),
    on: {
      checkpointed(state, { number }) {
        state.checkpointed = Math.max(state.checkpointed, number)
      },
    },
    timeout: {
      grant: grantNextLease,
      finish(state, ctx) {
        ctx.note('a checkpoint is complete')
        state.isTaking = false
        state.checkpointed = Math.max(state.checkpointed, state.executed)
        ctx.broadcast({ type: 'checkpointed', number: state.executed })
      },
    },
  },
)

export const replicaShape: is.Shape<CheckpointingReplicaOptions> = {
  takes: is.time(),
  lease: is.time(),
  heartbeat: is.time(),
  electionTimeout: is.range({ example: '[ms(150), ms(300)]' }),
  bug: is.anything,
}

const checkOptions = is.options(replicaShape)

/**
 * A replica of a Raft group whose leader lets one follower at a time take a checkpoint, using
 * leases in the log (after the CheckpointCoordination specification in tlaplus/Examples).
 * @throws UsageError if an option is invalid.
 */
export const checkpointingReplica = withParsedOptions(
  definition,
  (userOptions: CheckpointingReplicaOptions) => {
    const {
      takes = ms(500),
      lease = seconds(1),
      bug,
      ...options
    } = checkOptions(userOptions, 'checkpointingReplica()')
    if (lease <= takes)
      throw invalidValue(
        'checkpointingReplica({ lease })',
        `longer than takes (${takes} µs)`,
        lease,
      )
    return {
      takes,
      lease,
      raft: { ...options, machine: leaseStateMachine },
      rules: withBug(rules, checkpointLeaseBugs, bug),
    }
  },
)
