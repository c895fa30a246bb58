import { type Ctx, isQuorum } from './context.ts'
import { follow } from './following.ts'
import { lead } from './leading.ts'
import { count, notificationOf, ownVote, tellAll, votesFor } from './looking.ts'
import type { Messages, Notification, Vote } from './messages.ts'
import type { Looking, ZabServer } from './state.ts'

export function notification(server: ZabServer, message: Messages['notification'], ctx: Ctx): void {
  const { role } = server
  const { vote, electionEpoch, state } = message
  if (role.type !== 'looking') {
    if (state === 'looking') ctx.reply(notificationOf(server))
    return
  }
  if (state !== 'looking') {
    hearOfLeader(server, role, message, ctx)
    return
  }
  if (electionEpoch < server.electionEpoch) {
    ctx.reply(notificationOf(server))
    return
  }
  if (electionEpoch > server.electionEpoch) {
    server.electionEpoch = electionEpoch
    role.votes = {}
    const own = ownVote(server, ctx)
    role.vote = isBetter(vote, own, ctx) ? vote : own
    tellAll(server, role, ctx)
  } else if (isBetter(vote, role.vote, ctx)) {
    role.vote = vote
    tellAll(server, role, ctx)
  }
  role.votes[ctx.from] = vote
  count(role, ctx)
}

/** Of two servers whose histories are as recent, the one with the later name. */
function isBetter(vote: Vote, than: Vote, { options: { rules }, nodes }: Ctx): boolean {
  if (rules.isMoreRecent(vote, than)) return true
  return !rules.isMoreRecent(than, vote) && nodes.indexOf(vote.leader) > nodes.indexOf(than.leader)
}

/** No better vote has come for a while. */
export function decide(server: ZabServer, ctx: Ctx): void {
  const { role } = server
  if (role.type === 'looking') settle(server, role, role.vote, ctx)
}

/** Others have a leader: one that says so itself, and has a majority, is joined. */
function hearOfLeader(
  server: ZabServer,
  role: Looking,
  { vote, electionEpoch }: Notification,
  ctx: Ctx,
): void {
  const { leader } = vote
  const { settled, votes } = role
  settled[ctx.from] = leader
  if (electionEpoch === server.electionEpoch) {
    votes[ctx.from] = vote
    count(role, ctx)
  }
  const followers = Object.values(settled).filter((other) => other === leader).length
  const isElected = isQuorum(followers, ctx) || isQuorum(votesFor(leader, votes), ctx)
  if (!isElected || settled[leader] !== leader) return
  server.electionEpoch = electionEpoch
  settle(server, role, vote, ctx)
}

function settle(server: ZabServer, { early }: Looking, vote: Vote, ctx: Ctx): void {
  ctx.cancel('decide')
  ctx.cancel('tellAgain')
  if (vote.leader === ctx.self) lead(server, vote, early, ctx)
  else {
    for (const { connection } of early) ctx.close(connection)
    follow(server, vote, ctx)
  }
}
