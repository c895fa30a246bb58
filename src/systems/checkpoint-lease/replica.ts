import { type Micros, ms, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { part } from '../../node/parts/part.ts'
import * as is from '../../options/checks.ts'
import { invalidValue } from '../../options/messages.ts'
import { withBug } from '../../problems/planted-bug.ts'
import type { RaftOptions } from '../../protocols/raft/options.ts'
import { raft } from '../../protocols/raft/raft.ts'
import type { Server } from '../../protocols/raft/state.ts'
import { type CheckpointLeaseBug, checkpointLeaseBugs } from './bugs.ts'
import { type Lease, leases } from './leases.ts'
import { type Rules, rules } from './rules.ts'

/** How a replica is set up that takes turns with others at checkpoints; all of it optional. */
export interface CheckpointingReplicaOptions extends Pick<RaftOptions, 'electionTimeout' | 'heartbeat'> {
  /** How long a checkpoint takes, µs; 500 ms unless told. */
  readonly takes?: Micros
  /** After how long a lease times out, µs; 1 s unless told. */
  readonly lease?: Micros
  /** A planted bug, by its name in `checkpointLeaseBugs`. */
  readonly bug?: CheckpointLeaseBug
}

interface Settings {
  readonly takes: Micros
  readonly lease: Micros
  readonly raft: RaftOptions
  readonly rules: Rules
}

/** A replica that takes turns with others at checkpoints. */
export interface CheckpointingReplica {
  /** The latest lease under which it knows a checkpoint to be complete; on stable storage. */
  checkpointed: number
  /** The latest lease that it has come to in its log since it started. */
  executed: number
  /** Whether it is taking a checkpoint, under that lease. */
  isTaking: boolean
}

type Message = { readonly type: 'checkpointed'; readonly number: number }
type Ctx = Context<Message, Settings, 'grant' | 'finish'>

const grantEvery = ms(100)

const log = part('log', raft, { options: ({ raft }: Settings) => raft, changed: execute, answered() {} })

/** Goes through the leases in its log, and stops for a checkpoint at one of its own that leaves time for it. */
function execute(state: CheckpointingReplica, { role, replica }: Server, ctx: Ctx): void {
  const { takes } = ctx.options
  const leads = role.type === 'leader'
  if (leads && state.isTaking) {
    ctx.note('a new leader gives up its checkpoint')
    state.isTaking = false
    ctx.cancel('finish')
  }
  for (const { number, holder, until } of replica.machine as Lease[]) {
    if (state.isTaking || number <= Math.max(state.executed, state.checkpointed)) continue
    state.executed = number
    state.isTaking = holder === ctx.self && !leads && ctx.now + takes < until
    if (state.isTaking) ctx.after(takes, 'finish')
  }
}

/** The leader gives the lease to each of the others in turn. */
function grant(state: CheckpointingReplica, ctx: Ctx): void {
  ctx.after(grantEvery, 'grant')
  const { role, replica } = log.at(state)
  const { now, peers, self, options } = ctx
  if (role.type !== 'leader' || peers.length === 0) return
  const { number = 0, until = now, holder } = (replica.machine as Lease[]).at(-1) ?? {}
  if (!options.rules.mayReplace(until <= now || number <= state.checkpointed, holder === self)) return
  const command: Lease = {
    number: number + 1,
    holder: peers[number % peers.length]!,
    since: now,
    until: now + options.lease,
  }
  log.ask(state, ctx, { type: 'command', session: '', sequence: 0, command })
}

const definition = defineNode<CheckpointingReplica, Message, Settings, 'grant' | 'finish'>(
  'checkpointing-replica',
  {
    initial: () => ({ checkpointed: 0, executed: 0, isTaking: false }),
    persistent: ['checkpointed'],
    parts: [log],
    boot: (_state, ctx) => ctx.after(grantEvery, 'grant'),
    on: {
      checkpointed(state, { number }) {
        state.checkpointed = Math.max(state.checkpointed, number)
      },
    },
    timeout: {
      grant,
      finish(state, ctx) {
        ctx.note('a checkpoint is complete')
        state.isTaking = false
        state.checkpointed = Math.max(state.checkpointed, state.executed)
        ctx.broadcast({ type: 'checkpointed', number: state.executed })
      },
    },
  },
)

const checkOptions = is.options<CheckpointingReplicaOptions>({
  takes: is.time(),
  lease: is.time(),
  heartbeat: is.time(),
  electionTimeout: is.range('[ms(150), ms(300)]'),
  bug: is.anything,
})

/**
 * A replica of a Raft group whose leader lets one follower at a time take a checkpoint, by a lease in the log (after the specification
 * CheckpointCoordination of tlaplus/Examples).
 * @throws UsageError for options that make no sense.
 */
export const checkpointingReplica: NodeFactory<CheckpointingReplica, CheckpointingReplicaOptions> =
  configured(definition, (given: CheckpointingReplicaOptions) => {
    const {
      takes = ms(500),
      lease = seconds(1),
      bug,
      ...options
    } = checkOptions(given, 'checkpointingReplica()')
    if (lease <= takes)
      throw invalidValue('checkpointingReplica({ lease })', `longer than takes (${takes} µs)`, lease)
    return {
      takes,
      lease,
      raft: { ...options, machine: leases },
      rules: withBug(rules, checkpointLeaseBugs, bug),
    }
  })
