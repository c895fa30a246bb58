// Two-phase commit whose second phase is tried once. A recovery task then compares each worker's
// prepared transactions with the commit records. With the race, it deletes a record because an old
// list lacks the transaction, and later aborts it. That takes a slow reply and a lost commit.

import {
  type Caller,
  type CommitRequest,
  type CommitResponse,
  type Context,
  type Decision,
  defineNode,
  ms,
  type Scenario,
  type TransactionalResource,
} from '../../../src/engine.ts'
import {
  type AtomicCommitSuiteOptions,
  atomicCommitSuite,
} from '../../../src/entries/conformance.ts'

const patience = ms(100)
const recoveryInterval = ms(300)

type Message =
  | CommitRequest
  | CommitResponse
  | { type: 'prepare'; id: string; work: unknown }
  | { type: 'vote'; id: string; isYes: boolean; result: unknown }
  | { type: 'finish'; id: string; decision: Decision }
  | { type: 'finished'; id: string }
  | { type: 'list'; round: number }
  | { type: 'listed'; round: number; ids: string[] }

interface Transaction {
  client: Caller
  workers: string[]
  results: Record<string, unknown>
  isDecided: boolean
}

interface Scan {
  round: number
  /** The transactions when the first list arrived. */
  first: Record<'prepared' | 'active' | 'records', string[]> | null
}

interface Coordinator {
  seen: Record<string, number>
  rounds: number
  /** The committed transactions, by worker. */
  records: Record<string, string[]>
  active: Record<string, Transaction>
  scans: Record<string, Scan>
}

interface Worker {
  database: unknown
  prepared: Record<string, unknown>
  seen: Record<string, boolean>
}

type Options = { hasRace: boolean }
type Timer = 'give up' | 'recover'

function decide(
  state: Coordinator,
  ctx: Context<Message, Options, Timer>,
  id: string,
  decision: Decision,
): void {
  const transaction = state.active[id]!
  const { client, workers, results } = transaction
  transaction.isDecided = true
  if (decision === 'commit')
    for (const worker of workers) state.records[worker] = [...(state.records[worker] ?? []), id]
  ctx.replyTo(client, { type: 'outcome', transaction: id, decision, results: { ...results } })
  ctx.broadcast({ type: 'finish', id, decision }, workers)
  ctx.after(patience, 'give up', id)
}

const coordinator = defineNode<Coordinator, Message, Options, Timer>('recovering-coordinator', {
  initial: () => ({ seen: {}, rounds: 0, records: {}, active: {}, scans: {} }),
  persistent: ['seen', 'rounds', 'records'],
  boot: (_state, ctx) => ctx.after([ms(1), recoveryInterval], 'recover'),
  on: {
    begin(state, { request, work }, ctx) {
      if (request <= (state.seen[ctx.from] ?? 0)) return
      state.seen[ctx.from] = request
      const id = `${ctx.from}/${request}`
      const workers = Object.keys(work)
      state.active[id] = { client: ctx.caller, workers, results: {}, isDecided: false }
      for (const worker of workers) ctx.send(worker, { type: 'prepare', id, work: work[worker] })
      ctx.after(patience, 'give up', id)
    },
    vote(state, { id, isYes, result }, ctx) {
      const transaction = state.active[id]
      if (transaction?.isDecided !== false) return
      if (!isYes) return decide(state, ctx, id, 'abort')
      transaction.results[ctx.from] = result
      if (transaction.workers.every((worker) => worker in transaction.results))
        decide(state, ctx, id, 'commit')
    },
    finished(state, { id }, ctx) {
      const transaction = state.active[id]
      if (!transaction?.isDecided) return
      transaction.workers = transaction.workers.filter((worker) => worker !== ctx.from)
      if (transaction.workers.length === 0) delete state.active[id]
    },
    listed(state, { round, ids }, ctx) {
      const scan = state.scans[ctx.from]
      if (scan?.round !== round) return
      if (scan.first === null) {
        const records = [...(state.records[ctx.from] ?? [])]
        scan.first = { prepared: [...ids], active: Object.keys(state.active), records }
        // A transaction may have prepared and committed since the first list.
        if (!ctx.options.hasRace) {
          scan.round = ++state.rounds
          return ctx.reply({ type: 'list', round: scan.round })
        }
      }
      const { prepared, active, records } = scan.first
      delete state.scans[ctx.from]
      for (const id of prepared)
        if (!active.includes(id))
          ctx.reply({ type: 'finish', id, decision: records.includes(id) ? 'commit' : 'abort' })
      const spent = records.filter((id) => ![...active, ...prepared, ...ids].includes(id))
      if (spent.length > 0)
        state.records[ctx.from] = state.records[ctx.from]!.filter((id) => !spent.includes(id))
    },
  },
  timeout: {
    'give up'(state, ctx, id) {
      if (state.active[id]?.isDecided === false) decide(state, ctx, id, 'abort')
      else delete state.active[id]
    },
    recover(state, ctx) {
      for (const worker of ctx.nodes.filter((id) => /^n\d/.test(id))) {
        state.scans[worker] = { round: ++state.rounds, first: null }
        ctx.send(worker, { type: 'list', round: state.rounds })
      }
      ctx.after(recoveryInterval, 'recover')
    },
  },
})

const participant = defineNode<Worker, Message, { resource: TransactionalResource }>('worker', {
  initial: ({ resource }) => ({ database: resource.initial(), prepared: {}, seen: {} }),
  persistent: ['database', 'prepared', 'seen'],
  on: {
    prepare(state, { id, work }, ctx) {
      if (state.seen[id]) return
      state.seen[id] = true
      const { resource } = ctx.options
      const held = Object.values(state.prepared).flatMap((other) => resource.locks(other))
      const isFree = resource.locks(work).every((lock) => !held.includes(lock))
      const isYes = isFree && resource.canPromise(state.database, work)
      if (isYes) {
        state.prepared[id] = work
        ctx.output({ type: 'prepared', transaction: id, work })
      }
      ctx.reply({ type: 'vote', id, isYes, result: resource.read(state.database, work) })
    },
    finish(state, { id, decision }, ctx) {
      ctx.reply({ type: 'finished', id })
      state.seen[id] = true
      if (!(id in state.prepared)) return
      if (decision === 'commit') ctx.options.resource.apply(state.database, state.prepared[id])
      delete state.prepared[id]
      ctx.output({ type: 'decided', transaction: id, decision })
    },
    list: (state, { round }, ctx) =>
      ctx.reply({ type: 'listed', round, ids: Object.keys(state.prepared) }),
  },
})

export function createRecoverySuite(
  hasRace: boolean,
  options?: AtomicCommitSuiteOptions,
): Scenario {
  return atomicCommitSuite({ coordinator: () => coordinator({ hasRace }), participant }, options)
}
