// The client that requests leadership transfers and membership changes in the suite for logs. It
// sends each request to all servers, any of which may decline. Like an operator who sees no effect,
// it often repeats a request, which then meets what the failed attempt has left behind.

import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import { ignore } from '../../simulator/node/ignore.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { sometimes } from '../../simulator/properties/sometimes.ts'
import type { FaultProfile } from './fault-profiles.ts'
import type { Variant } from './suite.ts'

type Request =
  | { readonly type: 'transferLeadership'; readonly to: NodeId }
  | { readonly type: 'changeMembership'; readonly members: readonly NodeId[] }

export type AdminRequestType = Request['type']

type Message =
  | Request
  | { readonly type: 'leadershipTransferred' | 'membershipChanged' | 'refused' | 'notLeader' }

interface Options extends Variant {
  readonly requests: readonly AdminRequestType[]
}

interface Operation {
  readonly at: Micros
  readonly request: Request
}

/** The mean number of times that a request is sent in a row. */
const attemptsMean = 4

const acceptanceNotes: Readonly<Record<AdminRequestType, string>> = {
  transferLeadership: 'a leadership transfer is accepted',
  changeMembership: 'a membership change is accepted',
}

export const logAdministrator = defineNode<object, Message, Options, 'request' | 'restore'>(
  'log-administrator',
  {
    client: true,
    initial: () => ({}),
    operations: planRequests,
    boot(_state, ctx) {
      for (const [index, { at }] of (ctx.operations as readonly Operation[]).entries())
        ctx.after(at, 'request', String(index))
      if (ctx.options.requests.includes('changeMembership'))
        ctx.after(ctx.options.stableAt, 'restore')
    },
    on: {
      leadershipTransferred: (_state, _message, ctx) =>
        ctx.note(acceptanceNotes.transferLeadership),
      membershipChanged: (_state, _message, ctx) => ctx.note(acceptanceNotes.changeMembership),
      refused: ignore,
      notLeader: ignore,
    },
    timeout: {
      request(_state, ctx, index) {
        const { request } = ctx.operations[Number(index)] as Operation
        const named = 'to' in request ? [request.to] : request.members
        const servers = listPresentServers(ctx)
        if (named.every((id) => servers.includes(id))) ctx.broadcast(request, servers)
      },
      // Not an operation, so that shrinking cannot leave a server outside the cluster.
      restore(_state, ctx) {
        const members = listPresentServers(ctx)
        ctx.broadcast({ type: 'changeMembership', members }, members)
        ctx.after(ctx.options.timeout, 'restore')
      },
    },
    steady: ['request', 'restore'],
  },
)

function planRequests(options: Options, random: Random): Operation[] {
  const { requests, stableAt, timeout, isRough } = options
  if (requests.length === 0) return []
  const operations: Operation[] = []
  const drawPause = () => random.int(1, isRough ? timeout >> 1 : timeout)
  let request = drawRequest(options, random)
  for (let at = drawPause(); at < stableAt; at += drawPause()) {
    operations.push({ at, request })
    if (random.chance(1, attemptsMean)) request = drawRequest(options, random)
  }
  return operations
}

function drawRequest({ requests, servers }: Options, random: Random): Request {
  const server = random.pick(servers)
  const type = random.pick(requests)
  return type === 'changeMembership'
    ? { type, members: servers.filter((id) => id !== server) }
    : { type, to: server }
}

/** Shrinking may remove servers. */
function listPresentServers({
  options,
  nodes,
}: Pick<Context<Message, Options>, 'options' | 'nodes'>): NodeId[] {
  return options.servers.filter((id) => nodes.includes(id))
}

/** A minority of all servers that fails for good may be half of a smaller membership. */
export function listSafeRequests(
  requests: readonly AdminRequestType[],
  profile: FaultProfile,
  serverCount: number,
): AdminRequestType[] {
  const mayShrink = serverCount > 1 && profile !== 'minority-down' && profile !== 'liveness'
  return requests.filter((type) => mayShrink || type !== 'changeMembership')
}

/** Without these, a server that ignores the requests would pass. */
export function listAcceptanceGoals(requests: readonly AdminRequestType[]): Property[] {
  return [...new Set(requests)].map((type) => sometimes(acceptanceNotes[type]))
}
