// A Chubby replica: a master on top of an embedded Multi-Paxos log. Section numbers (§) refer to
// the Chubby paper (Burrows, 2006).

import { masterUntil } from '../../../protocols/paxos/multi/master-lease.ts'
import { multiPaxos } from '../../../protocols/paxos/multi/multi-paxos.ts'
import type { MultiPaxosNode } from '../../../protocols/paxos/multi/state.ts'
import type { LogResponse } from '../../../protocols/problems/replicated-log.ts'
import { ms, seconds } from '../../../simulator/kernel/time.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import { type Change, chubbyDatabase, type Database } from './database.ts'
import { handleCall, handleCommitted } from './files.ts'
import { endLockDelay, grantWaitingLocks } from './lock-queue.ts'
import {
  createMaster,
  endOrphanedSessions,
  expireSession,
  handleKeepAlive,
  sweepEphemeralFiles,
  takeOver,
} from './mastership.ts'
import type { ChubbyMessage, Outcome } from './messages.ts'
import { type CellSettings, resolveCellSettings } from './options.ts'
import { replyToKeepAliveWhenDue } from './sessions.ts'
import type { ChubbyReplica, Ctx, Master, MasterContext, Purpose, Timeout } from './state.ts'

/**
 * Identifies the proposal behind a log request. Number 0 is the registration of the master's own
 * log session.
 */
interface ProposalId {
  readonly epoch: number
  readonly number: number
}

/**
 * Proposals are retried because a log that catches up from a snapshot never responds to the
 * commands it skipped.
 */
const proposalRetryInterval = seconds(1)

/**
 * The replicated log: a nested Multi-Paxos node. `changed` runs when its state changes, and
 * `answered` when it responds to a request sent with `log.ask`.
 */
const log = part('log', multiPaxos, {
  options: ({ masterLease, driftBound }: CellSettings) => ({
    machine: chubbyDatabase,
    masterLease,
    driftBound,
    // The lease is renewed several times before it expires, and no election starts while it is
    // valid.
    heartbeat: Math.max(ms(50), Math.floor(masterLease / 8)),
    leaderTimeout: [
      Math.max(ms(150), Math.floor(masterLease / 2)),
      Math.max(ms(300), masterLease),
    ] as const,
  }),
  changed(state: ChubbyReplica, replica: MultiPaxosNode, ctx: Ctx) {
    // 0 unless this replica leads and has applied everything chosen before its ballot.
    const masterLeaseEnd = masterUntil(replica)
    const epoch = masterLeaseEnd > 0 ? ballotToEpoch(replica.promised!.round, ctx) : null
    if (epoch === (state.master?.epoch ?? null)) return
    state.master = null
    if (epoch === null || masterLeaseEnd <= ctx.steadyNow) return
    state.master = createMaster(epoch)
    log.ask(state, ctx, { type: 'register' }, { epoch, number: 0 })
    ctx.after(proposalRetryInterval, 'proposeAgain')
    takeOver(getMasterContext(state, ctx)!)
  },
  answered(state: ChubbyReplica, response: LogResponse, ctx: Ctx, { epoch, number }: ProposalId) {
    const { master } = state
    if (master?.epoch !== epoch) return
    const proposal = master.proposals[number]
    const cell = getMasterContext(state, ctx)
    if (response.type === 'result' && proposal && (cell !== null || proposal.isRetried))
      proposal.outcome = response.output as Outcome
    if (cell === null) return
    if (response.type === 'registered' && master.log === null) {
      master.log = { session: response.session, sequence: 0 }
      for (const proposalNumber of Object.keys(master.proposals))
        submitToLog(state, master, Number(proposalNumber), ctx)
    }
    if (response.type !== 'result') return
    // Without a proposal, this was a retry of one that is complete. The retry may have acquired a
    // lock that the original was refused, and its waiter must then get that result.
    if (proposal) completeProposal(cell, number)
    else grantWaitingLocks(cell)
  },
})

function completeProposal(cell: MasterContext, number: number): void {
  const { outcome, purpose } = cell.master.proposals[number]!
  delete cell.master.proposals[number]
  handleCommitted(cell, outcome!, purpose)
}

/**
 * Two replicas may lead the same round in succession, so epochs follow the full ballot order,
 * including node ids.
 */
function ballotToEpoch(round: number, { self, peers }: Ctx): number {
  let epoch = round * (peers.length + 1)
  for (const peer of peers) if (peer > self) epoch--
  return epoch
}

/** Submits a proposal to the log. Does nothing until the master has a log session. */
function submitToLog(
  state: ChubbyReplica,
  { log: logSession, proposals, epoch }: Master,
  number: number,
  ctx: Ctx,
): void {
  if (logSession === null) return
  const proposal = proposals[number]!
  // The time of the last submission, for retries.
  proposal.proposed = ctx.steadyNow
  const { session } = logSession
  const command = {
    type: 'command',
    session,
    sequence: ++logSession.sequence,
    command: proposal.change,
  }
  log.ask(state, ctx, command, { epoch, number })
}

/**
 * Retrying is safe: client requests are deduplicated by number, ending a session or a lock-delay is
 * idempotent, and a session that a retry opens in addition is ended here.
 */
function retryProposals(cell: MasterContext, state: ChubbyReplica): void {
  const { master, ctx } = cell
  if (master.log === null)
    log.ask(state, ctx, { type: 'register' }, { epoch: master.epoch, number: 0 })
  for (const [number, proposal] of Object.entries(master.proposals))
    if (proposal.outcome) completeProposal(cell, Number(number))
    else if (proposal.proposed <= ctx.steadyNow - proposalRetryInterval) {
      proposal.isRetried = true
      submitToLog(state, master, Number(number), ctx)
    }
  endOrphanedSessions(cell)
  ctx.after(proposalRetryInterval, 'proposeAgain')
}

/**
 * A replica of a Chubby cell (Burrows, "The Chubby lock service for loosely-coupled distributed
 * systems", 2006): a small file system whose files are also locks, replicated with Multi-Paxos and
 * served by a single master.
 */
const replica = defineNode<ChubbyReplica, ChubbyMessage, CellSettings, Timeout>('chubby', {
  initial: () => ({ master: null }),
  parts: [log],
  on: {
    masterLocation(state, _message, ctx) {
      if (getMasterContext(state, ctx) !== null) replyWithMaster(state, ctx)
    },
    openSession(state, { sent }, ctx) {
      const { from: client, caller, steadyNow: since } = ctx
      getMasterContext(state, ctx)?.propose(
        { f: 'openSession', client },
        { type: 'openSession', caller, sent, since },
      )
    },
    keepAlive: inCurrentEpoch(handleKeepAlive),
    call: inCurrentEpoch(handleCall),
  },
  timeout: {
    keepAlive: asMaster('keepAlive', replyToKeepAliveWhenDue),
    lease: asMaster('lease', expireSession),
    lockDelay: asMaster('lockDelay', endLockDelay),
    // Deletes the ephemeral files that no client has reopened since the failover.
    sweep: asMaster('sweep', sweepEphemeralFiles),
    proposeAgain: asMaster('proposeAgain', (cell, _key, state) => retryProposals(cell, state)),
  },
  // These timers run on the monotonic clock (`ctx.steadyNow`).
  steady: ['keepAlive', 'lease', 'lockDelay', 'sweep', 'proposeAgain'],
})

/** A Chubby replica. All such nodes in a scenario form one cell. */
export const chubby = withParsedOptions(replica, resolveCellSettings)

function replyWithMaster({ master }: ChubbyReplica, ctx: Ctx): void {
  ctx.reply({ type: 'master', master: ctx.self, epoch: master!.epoch })
}

/**
 * Wraps a master-only timer handler. The timer is postponed while the master's lease is not valid.
 */
function asMaster(
  timeout: Timeout,
  handler: (cell: MasterContext, key: string, state: ChubbyReplica) => void,
) {
  return (state: ChubbyReplica, ctx: Ctx, key: string) => {
    const cell = getMasterContext(state, ctx)
    if (cell !== null) handler(cell, key, state)
    else if (state.master !== null) ctx.after(ms(100), timeout, key)
  }
}

/**
 * Returns the master's handler context, or `null` if this replica is not the master or its lease
 * has expired.
 */
function getMasterContext(state: ChubbyReplica, ctx: Ctx): MasterContext | null {
  const { master } = state
  const replica = log.at(state)
  if (master === null || !ctx.options.rules.mayAnswer(masterUntil(replica) > ctx.steadyNow))
    return null
  // `change` is replicated; `purpose` stays here and says what to do once it is committed.
  const propose = (change: Change, purpose: Purpose) => {
    const number = ++master.lastProposal
    master.proposals[number] = { change, purpose, proposed: ctx.steadyNow }
    submitToLog(state, master, number, ctx)
  }
  return { master, database: getDatabase(state), ctx, propose }
}

/** The database as applied on this replica. */
export function getDatabase(state: ChubbyReplica): Database {
  return log.at(state).replica.machine as Database
}

/** Redirects a message of an older epoch, which may be meant for another master (§2.9, step 1). */
function inCurrentEpoch<Message extends { readonly epoch: number }>(
  handler: (cell: MasterContext, message: Message) => void,
) {
  return (state: ChubbyReplica, message: Message, ctx: Ctx) => {
    const cell = getMasterContext(state, ctx)
    if (cell === null) return
    if (message.epoch === cell.master.epoch) handler(cell, message)
    else replyWithMaster(state, ctx)
  }
}
