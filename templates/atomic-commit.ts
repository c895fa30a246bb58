// Two-phase commit for a world without faults, in the suite that tests atomic commit. It passes
// there (`--param faults=none`). The other fault profiles show what it lacks: timeouts, duplicate
// detection and recovery. See docs/conformance.md for the contract.
import {
  type Caller,
  type CommitRequest,
  type CommitResponse,
  type Decision,
  defineNode,
  ms,
  type TransactionalResource,
} from 'lightcone'
import { atomicCommitSuite } from 'lightcone/conformance'

type Message =
  | CommitRequest
  | CommitResponse
  | { type: 'prepare'; transaction: string; work: unknown }
  | { type: 'vote'; transaction: string; isYes: boolean; result: unknown }
  | { type: 'decision'; transaction: string; decision: Decision }

interface Voting {
  client: Caller
  participants: string[]
  /** What each participant that has voted yes read. */
  results: Record<string, unknown>
}

export const coordinator = defineNode<{ voting: Record<string, Voting> }, Message>('coordinator', {
  initial: () => ({ voting: {} }),
  on: {
    begin(state, { request, work }, ctx) {
      const transaction = `${ctx.from}/${request}`
      const participants = Object.keys(work)
      state.voting[transaction] = { client: ctx.caller, participants, results: {} }
      for (const id of participants) ctx.send(id, { type: 'prepare', transaction, work: work[id] })
    },
    vote(state, { transaction, isYes, result }, ctx) {
      const voting = state.voting[transaction]
      // A late yes for a transaction that has been aborted.
      if (voting === undefined)
        return ctx.reply({ type: 'decision', transaction, decision: 'abort' })
      const { client, participants, results } = voting
      if (isYes) results[ctx.from] = result
      if (isYes && !participants.every((id) => id in results)) return
      const decision = isYes ? 'commit' : 'abort'
      delete state.voting[transaction]
      ctx.broadcast({ type: 'decision', transaction, decision }, participants)
      ctx.replyTo(client, { type: 'outcome', transaction, decision, results })
    },
  },
})

interface Participant {
  database: unknown
  /** The work of each transaction that it has voted yes on, and not yet decided. */
  prepared: Record<string, unknown>
}

export const participant = defineNode<Participant, Message, { resource: TransactionalResource }>(
  'participant',
  {
    initial: ({ resource }) => ({ database: resource.initial(), prepared: {} }),
    on: {
      prepare(state, { transaction, work }, ctx) {
        const { resource } = ctx.options
        const held = Object.values(state.prepared).flatMap((other) => resource.locks(other))
        const isFree = resource.locks(work).every((lock) => !held.includes(lock))
        const isYes = isFree && resource.canPromise(state.database, work)
        if (isYes) {
          state.prepared[transaction] = work
          ctx.output({ type: 'prepared', transaction, work })
        }
        ctx.reply({ type: 'vote', transaction, isYes, result: resource.read(state.database, work) })
      },
      decision(state, { transaction, decision }, ctx) {
        if (!(transaction in state.prepared)) return
        if (decision === 'commit')
          ctx.options.resource.apply(state.database, state.prepared[transaction])
        delete state.prepared[transaction]
        ctx.output({ type: 'decided', transaction, decision })
      },
    },
  },
)

export default atomicCommitSuite({ coordinator, participant }, { timeout: ms(300) })
