import { ms, seconds } from '../../kernel/time.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { part } from '../../node/parts/part.ts'
import type { LogResponse } from '../../problems/replicated-log.ts'
import { masterUntil } from '../../protocols/paxos/multi/master-lease.ts'
import { multiPaxos } from '../../protocols/paxos/multi/multi-paxos.ts'
import type { MultiPaxosNode } from '../../protocols/paxos/multi/state.ts'
import { type Change, chubbyDatabase, type Database } from './database.ts'
import { endLockDelay, made, serve } from './files.ts'
import { endLease, keepAlive, newMaster, sweep, takeOver } from './mastership.ts'
import type { ChubbyMessage, Outcome } from './messages.ts'
import { type CellSettings, type ChubbyOptions, cellSettings } from './options.ts'
import { answerInTime } from './sessions.ts'
import type { Cell, ChubbyReplica, Ctx, Master, Purpose, Timeout } from './state.ts'

/** Which proposal of which master a command in the log is; number 0 is the master's own session with the log. */
interface About {
  readonly epoch: number
  readonly number: number
}

/** A log that catches up by a snapshot answers nobody who waits for what it has skipped. */
const patience = seconds(1)

const log = part('log', multiPaxos, {
  options: ({ masterLease, driftBound }: CellSettings) => ({
    machine: chubbyDatabase,
    masterLease,
    driftBound,
    // A lease is renewed several times before it ends, and nobody is elected while it runs.
    heartbeat: Math.max(ms(50), Math.floor(masterLease / 8)),
    leaderTimeout: [Math.max(ms(150), Math.floor(masterLease / 2)), Math.max(ms(300), masterLease)] as const,
  }),
  changed(state: ChubbyReplica, replica: MultiPaxosNode, ctx: Ctx) {
    const until = masterUntil(replica)
    const epoch = until > 0 ? epochOf(replica.promised!.round, ctx) : null
    if (epoch === (state.master?.epoch ?? null)) return
    state.master = null
    if (epoch === null || until <= ctx.steadyNow) return
    state.master = newMaster(epoch)
    log.ask(state, ctx, { type: 'register' }, { epoch, number: 0 })
    ctx.after(patience, 'proposeAgain')
    takeOver(cellOf(state, ctx)!)
  },
  answered(state: ChubbyReplica, answer: LogResponse, ctx: Ctx, { epoch, number }: About) {
    const cell = cellOf(state, ctx)
    if (cell === null || cell.master.epoch !== epoch) return
    const { master } = cell
    if (answer.type === 'registered' && master.log === null) {
      master.log = { session: answer.session, sequence: 0 }
      for (const waiting of Object.keys(master.proposals)) writeDown(state, master, Number(waiting), ctx)
    }
    const proposal = master.proposals[number]
    if (answer.type !== 'result' || proposal === undefined) return
    delete master.proposals[number]
    made(cell, answer.output as Outcome, proposal.purpose)
  },
})

/** Two replicas may lead in one round, one after the other: epochs are in the order of ballots, names included. */
function epochOf(round: number, { self, peers }: Ctx): number {
  let epoch = round * (peers.length + 1)
  for (const peer of peers) if (peer > self) epoch--
  return epoch
}

/** Has a proposal take its place in the log, once the master has a session there. */
function writeDown(
  state: ChubbyReplica,
  { log: own, proposals, epoch }: Master,
  number: number,
  ctx: Ctx,
): void {
  if (own === null) return
  const proposal = proposals[number]!
  proposal.proposed = ctx.steadyNow
  const { session } = own
  const command = { type: 'command', session, sequence: ++own.sequence, command: proposal.change }
  log.ask(state, ctx, command, { epoch, number })
}

/** What is made twice does no harm: requests are known by their numbers, and what has ended has ended. */
function proposeAgain({ master, ctx }: Cell, state: ChubbyReplica): void {
  if (master.log === null) log.ask(state, ctx, { type: 'register' }, { epoch: master.epoch, number: 0 })
  for (const [number, { proposed }] of Object.entries(master.proposals))
    if (proposed <= ctx.steadyNow - patience) writeDown(state, master, Number(number), ctx)
  ctx.after(patience, 'proposeAgain')
}

/**
 * A replica of a Chubby cell (Burrows, "The Chubby lock service for loosely-coupled distributed systems", 2006): a small
 * file system whose files are locks, kept alike by Multi-Paxos and served by the one replica that is the master.
 */
const replica = defineNode<ChubbyReplica, ChubbyMessage, CellSettings, Timeout>('chubby', {
  initial: () => ({ master: null }),
  parts: [log],
  on: {
    masterLocation(state, _message, ctx) {
      if (cellOf(state, ctx) !== null) tellMaster(state, ctx)
    },
    openSession(state, { sent }, ctx) {
      const { from: client, caller, steadyNow: since } = ctx
      cellOf(state, ctx)?.propose({ f: 'openSession', client }, { type: 'openSession', caller, sent, since })
    },
    keepAlive(state, message, ctx) {
      const cell = cellOf(state, ctx)
      if (cell === null) return
      if (message.epoch === cell.master.epoch) keepAlive(cell, message)
      else tellMaster(state, ctx)
    },
    call(state, message, ctx) {
      const cell = cellOf(state, ctx)
      if (cell === null) return
      // Of an older epoch: it may have been meant for another master (§2.9, step 1).
      if (message.epoch === cell.master.epoch) serve(cell, message)
      else tellMaster(state, ctx)
    },
  },
  timeout: {
    keepAlive: asMaster('keepAlive', answerInTime),
    lease: asMaster('lease', endLease),
    lockDelay: asMaster('lockDelay', endLockDelay),
    sweep: asMaster('sweep', sweep),
    proposeAgain: asMaster('proposeAgain', (cell, _key, state) => proposeAgain(cell, state)),
  },
  steady: ['keepAlive', 'lease', 'lockDelay', 'sweep', 'proposeAgain'],
})

/** A replica of a Chubby cell; all of a scenario are one cell. */
export const chubby: NodeFactory<ChubbyReplica, ChubbyOptions> = Object.assign(
  (options: ChubbyOptions = {}) => replica(cellSettings(options)),
  { kind: replica.kind, definition: replica.definition! },
)

function tellMaster({ master }: ChubbyReplica, ctx: Ctx): void {
  ctx.reply({ type: 'master', master: ctx.self, epoch: master!.epoch })
}

/** What is due waits for a master that does not know at the moment whether it is one. */
function asMaster(timeout: Timeout, act: (cell: Cell, key: string, state: ChubbyReplica) => void) {
  return (state: ChubbyReplica, ctx: Ctx, key: string) => {
    const cell = cellOf(state, ctx)
    if (cell !== null) act(cell, key, state)
    else if (state.master !== null) ctx.after(ms(100), timeout, key)
  }
}

/** What a master works with; `null` for a replica that is none, or not for sure any more. */
function cellOf(state: ChubbyReplica, ctx: Ctx): Cell | null {
  const { master } = state
  const replica = log.at(state)
  if (master === null || !ctx.options.rules.mayAnswer(masterUntil(replica) > ctx.steadyNow)) return null
  const propose = (change: Change, purpose: Purpose) => {
    const number = ++master.lastProposal
    master.proposals[number] = { change, purpose, proposed: ctx.steadyNow }
    writeDown(state, master, number, ctx)
  }
  return { master, database: replica.replica.machine as Database, ctx, propose }
}
