import type { LogResponse } from '../../../protocols/problems/replicated-log.ts'
import type { RaftOptions } from '../../../protocols/raft/options.ts'
import { raft } from '../../../protocols/raft/raft.ts'
import type { RaftServer } from '../../../protocols/raft/state.ts'
import { getField } from '../../../simulator/data/kind.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type LeaseLockBug, selectRules } from './bugs.ts'
import {
  findQueueEntry,
  lockQueues,
  type QueueCommand,
  type QueueEntry,
  type Queues,
} from './queues.ts'
import type { Rules } from './rules.ts'

/** Messages between lease lock clients and servers. */
export type LeaseMessage = Readonly<
  /**
   * Joins a lock's queue, or renews the owner's lease there. `sent` is the client's time, echoed in
   * the reply.
   */
  | { type: 'renew'; name: string; owner: string; sent: Micros }
  | { type: 'release'; name: string; owner: string }
  /**
   * The lease was renewed. `token` is the fencing token, or `null` while the owner is still
   * waiting.
   */
  | { type: 'renewed'; owner: string; sent: Micros; token: number | null }
  | { type: 'notLeading'; leader: NodeId | null }
>

/** Options of `leaseServer`. */
export interface LeaseServerOptions extends Pick<RaftOptions, 'electionTimeout' | 'heartbeat'> {
  /**
   * Lease duration in µs. Clients must be configured with the same value.
   * @defaultValue 10 s
   */
  readonly ttl?: Micros
  /**
   * How often the leader checks for expired leases, in µs.
   * @defaultValue `ttl` / 8
   */
  readonly lookEvery?: Micros
  /** A deliberate bug to enable, by its name in `leaseLockBugs`. */
  readonly bug?: LeaseLockBug
}

interface Settings {
  readonly ttl: Micros
  readonly lookEvery: Micros
  readonly raft: RaftOptions
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

/** State of a lease lock server. */
export interface LeaseServer {
  /** Volatile leader state; `null` on other servers. */
  reign: LeaderState | null
}

interface LeaderState {
  readonly term: number
  /** The leader's client session with the log, once registered. */
  session: string | null
  sequence: number
  /** Lease expiry time by owner. */
  leases: Record<string, Micros>
  /** Owners whose removal has been proposed. */
  ending: string[]
}

/**
 * Context of a log request. `renewal` is set if the request serves a client's renewal; its `sent`
 * is the client's send time, to be echoed.
 */
interface RequestContext {
  readonly term: number
  readonly renewal?: { readonly caller: Caller; readonly owner: string; readonly sent: Micros }
}

type Ctx = Context<LeaseMessage, Settings, 'look'>

/**
 * The Raft instance nested in the server. `changed` runs after each of its events, and `answered`
 * receives its responses to `log.ask`. `log.at(state)` returns its state.
 */
const log = part('log', raft, {
  options: ({ raft }: Settings) => raft,
  changed(state: LeaseServer, { role, currentTerm }: RaftServer, ctx: Ctx) {
    const term = role.type === 'leader' ? currentTerm : null
    if (term === (state.reign?.term ?? null)) return
    state.reign = null
    if (term === null) return
    state.reign = { term, session: null, sequence: 0, leases: {}, ending: [] }
    log.ask(state, ctx, { type: 'register' }, { term })
  },
  answered(state: LeaseServer, response: LogResponse, ctx: Ctx, { term, renewal }: RequestContext) {
    const { reign: leaderState } = state
    if (leaderState?.term !== term) return
    if (response.type === 'registered') leaderState.session = response.session
    if (response.type !== 'result' || renewal === undefined) return
    const { caller, owner, sent } = renewal
    const entry = response.output as QueueEntry
    if (entry === null || leaderState.ending.includes(owner)) return
    leaderState.leases[owner] = ctx.steadyNow + ctx.options.ttl
    ctx.replyTo(caller, { type: 'renewed', owner, sent, token: entry.token })
  },
})

const server = defineNode<LeaseServer, LeaseMessage, Settings, 'look'>('lease-server', {
  initial: () => ({ reign: null }),
  parts: [log],
  boot: (_state, ctx) => ctx.after(ctx.options.lookEvery, 'look'),
  on: {
    renew(state, { name, owner, sent }, ctx) {
      const { reign: leaderState } = state
      if (leaderState === null) {
        const { role } = log.at(state)
        ctx.reply({ type: 'notLeading', leader: role.type === 'follower' ? role.leader : null })
        return
      }
      const { rules } = ctx.options
      if (leaderState.ending.includes(owner)) return
      const { term } = leaderState
      const renewal = { caller: ctx.caller, owner, sent }
      const queues = getAppliedQueues(state)
      // Read through the log to confirm leadership, because another leader may have reassigned the
      // lock.
      if (findQueueEntry(queues, name, owner) !== null) {
        log.ask(
          state,
          ctx,
          { type: 'query', command: { f: 'find', name, owner } },
          { term, renewal },
        )
        return
      }
      const { owners, token } = getField(queues, name) ?? { owners: [], token: 0 }
      // Only a deliberate bug grants the lock before that is replicated.
      if (rules.answersAtOnce() && owners.length === 0)
        ctx.reply({ type: 'renewed', owner, sent, token: token + 1 })
      propose(state, leaderState, { f: 'enter', name, owner }, ctx, renewal)
    },
    release(state, { name, owner }, ctx) {
      if (state.reign !== null) propose(state, state.reign, { f: 'leave', name, owner }, ctx)
    },
  },
  // `look` is the periodic check for expired leases. It runs on the monotonic (`steady`) clock.
  timeout: {
    /**
     * Removes owners whose lease has expired. A new leader gives every owner a full lease, because the
     * old leader may have renewed it.
     */
    look(state, ctx) {
      ctx.after(ctx.options.lookEvery, 'look')
      const { reign: leaderState } = state
      if (leaderState === null) return
      const { leases } = leaderState
      leaderState.ending = []
      for (const [name, { owners }] of Object.entries(getAppliedQueues(state)))
        for (const owner of owners) {
          const until = (leases[owner] ??= ctx.steadyNow + ctx.options.ttl)
          if (until > ctx.steadyNow) continue
          ctx.note('a lease ends')
          leaderState.ending.push(owner)
          propose(state, leaderState, { f: 'leave', name, owner }, ctx)
        }
    },
  },
  steady: ['look'],
})

export const serverShape: is.Shape<LeaseServerOptions> = {
  ttl: is.time(),
  lookEvery: is.time(),
  heartbeat: is.time(),
  electionTimeout: is.range({ example: '[ms(150), ms(300)]' }),
  bug: is.anything,
}

const checkOptions = is.options(serverShape)

/** A lease lock server. Raft replicates the lock queues, and the leader tracks lease expiry. */
export const leaseServer = withParsedOptions(server, (userOptions: LeaseServerOptions) => {
  const {
    ttl = seconds(10),
    lookEvery = Math.ceil(ttl / 8),
    bug,
    ...options
  } = checkOptions(userOptions, 'leaseServer()')
  return { ttl, lookEvery, raft: { ...options, machine: lockQueues }, rules: selectRules(bug) }
})

/** The queues as applied on this server, which may lag behind the log. */
function getAppliedQueues(state: LeaseServer): Queues {
  return log.at(state).replica.machine as Queues
}

function propose(
  state: LeaseServer,
  leaderState: LeaderState,
  command: QueueCommand,
  ctx: Ctx,
  renewal?: RequestContext['renewal'],
): void {
  const { session, term } = leaderState
  // The request is retried later.
  if (session === null) return
  const context = { term, ...(renewal && { renewal }) }
  log.ask(
    state,
    ctx,
    { type: 'command', session, sequence: ++leaderState.sequence, command },
    context,
  )
}
