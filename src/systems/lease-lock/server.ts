import { type Micros, seconds } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Caller, Context } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { part } from '../../node/parts/part.ts'
import * as is from '../../options/checks.ts'
import type { LogResponse } from '../../problems/replicated-log.ts'
import type { RaftOptions } from '../../protocols/raft/options.ts'
import { raft } from '../../protocols/raft/raft.ts'
import type { Server } from '../../protocols/raft/state.ts'
import { type LeaseLockBug, selectRules } from './bugs.ts'
import type { LeaseMessage, Messages } from './messages.ts'
import { lockQueues, type Place, placeOf, type QueueCommand, type Queues } from './queues.ts'
import type { Rules } from './rules.ts'

/** How a server of lease locks is set up; all of it optional. */
export interface LeaseServerOptions extends Pick<RaftOptions, 'electionTimeout' | 'heartbeat'> {
  /** For how long a lock is kept for who is silent, µs; 10 s unless told. Clients have to know it. */
  readonly ttl?: Micros
  /** How often the leader looks for leases that have ended, µs; eight times in `ttl` unless told. */
  readonly lookEvery?: Micros
  /** A planted bug, by its name in `leaseLockBugs`. */
  readonly bug?: LeaseLockBug
}

interface Settings {
  readonly ttl: Micros
  readonly lookEvery: Micros
  readonly raft: RaftOptions
  readonly rules: Rules
}

/** A server of lease locks. */
export interface LeaseServer {
  /** What the leader knows; `null` of others. */
  reign: Reign | null
}

interface Reign {
  readonly term: number
  /** Its session with the log, once there is one. */
  session: string | null
  sequence: number
  /** Until when each owner keeps his place. */
  leases: Record<string, Micros>
  /** Whose places are being taken away. */
  ending: string[]
}

/** What was asked of the log: a client's renewal, or something of the leader's own. */
interface About {
  readonly term: number
  readonly renewal?: { readonly caller: Caller; readonly owner: string; readonly sent: Micros }
}

type Ctx = Context<LeaseMessage, Settings, 'look'>

const log = part('log', raft, {
  options: ({ raft }: Settings) => raft,
  changed(state: LeaseServer, { role, currentTerm }: Server, ctx: Ctx) {
    const term = role.type === 'leader' ? currentTerm : null
    if (term === (state.reign?.term ?? null)) return
    state.reign = null
    if (term === null) return
    state.reign = { term, session: null, sequence: 0, leases: {}, ending: [] }
    log.ask(state, ctx, { type: 'register' }, { term })
  },
  answered(state: LeaseServer, answer: LogResponse, ctx: Ctx, { term, renewal }: About) {
    const { reign } = state
    if (reign?.term !== term) return
    if (answer.type === 'registered') reign.session = answer.session
    if (answer.type !== 'result' || renewal === undefined) return
    const { caller, owner, sent } = renewal
    const place = answer.output as Place
    if (place === null || reign.ending.includes(owner)) return
    reign.leases[owner] = ctx.steadyNow + ctx.options.ttl
    ctx.replyTo(caller, { type: 'renewed', owner, sent, token: place.token })
  },
})

const server = defineNode<LeaseServer, LeaseMessage, Settings, 'look'>('lease-server', {
  initial: () => ({ reign: null }),
  parts: [log],
  boot: (_state, ctx) => ctx.after(ctx.options.lookEvery, 'look'),
  on: {
    renew,
    release(state, { name, owner }, ctx) {
      if (state.reign !== null) propose(state, state.reign, { f: 'leave', name, owner }, ctx)
    },
  },
  timeout: { look },
  steady: ['look'],
})

const checkOptions = is.options<LeaseServerOptions>({
  ttl: is.time(),
  lookEvery: is.time(),
  heartbeat: is.time(),
  electionTimeout: is.range('[ms(150), ms(300)]'),
  bug: is.anything,
})

/** A server of lease locks: Raft keeps who came first, and its leader how long each may stay silent. */
export const leaseServer: NodeFactory<LeaseServer, LeaseServerOptions> = configured(
  server,
  (given: LeaseServerOptions) => {
    const {
      ttl = seconds(10),
      lookEvery = Math.ceil(ttl / 8),
      bug,
      ...options
    } = checkOptions(given, 'leaseServer()')
    return { ttl, lookEvery, raft: { ...options, machine: lockQueues }, rules: selectRules(bug) }
  },
)

/** What this server has applied; there may be more in the log. */
function queuesOf(state: LeaseServer): Queues {
  return log.at(state).replica.machine as Queues
}

function renew(state: LeaseServer, { name, owner, sent }: Messages['renew'], ctx: Ctx): void {
  const { reign } = state
  if (reign === null) {
    const { role } = log.at(state)
    ctx.reply({ type: 'notLeading', leader: role.type === 'follower' ? role.leader : null })
    return
  }
  const { rules } = ctx.options
  if (reign.ending.includes(owner)) return
  const { term } = reign
  const renewal = { caller: ctx.caller, owner, sent }
  const queues = queuesOf(state)
  // A read of the log says that this server still leads: another one may have given the lock away.
  if (placeOf(queues, name, owner) !== null) {
    log.ask(state, ctx, { type: 'query', command: { f: 'find', name, owner } }, { term, renewal })
    return
  }
  const { owners, token } = queues[name] ?? { owners: [], token: 0 }
  if (rules.answersAtOnce() && owners.length === 0)
    ctx.reply({ type: 'renewed', owner, sent, token: token + 1 })
  propose(state, reign, { f: 'enter', name, owner }, ctx, renewal)
}

function propose(
  state: LeaseServer,
  reign: Reign,
  command: QueueCommand,
  ctx: Ctx,
  renewal?: About['renewal'],
): void {
  const { session, term } = reign
  // Who asks asks again.
  if (session === null) return
  const about = { term, ...(renewal && { renewal }) }
  log.ask(state, ctx, { type: 'command', session, sequence: ++reign.sequence, command }, about)
}

/** Whoever has been silent for too long loses his place. A new leader begins all leases anew: the old one may have renewed them. */
function look(state: LeaseServer, ctx: Ctx): void {
  ctx.after(ctx.options.lookEvery, 'look')
  const { reign } = state
  if (reign === null) return
  const { leases } = reign
  reign.ending = []
  for (const [name, { owners }] of Object.entries(queuesOf(state)))
    for (const owner of owners) {
      const until = (leases[owner] ??= ctx.steadyNow + ctx.options.ttl)
      if (until > ctx.steadyNow) continue
      ctx.note('a lease ends')
      reign.ending.push(owner)
      propose(state, reign, { f: 'leave', name, owner }, ctx)
    }
}
