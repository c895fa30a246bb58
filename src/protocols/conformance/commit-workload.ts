/** The clients and the data of the atomic commit suite. */

import { fromKeys } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId, ProgramContext, Wait } from '../../simulator/node/context.ts'
import { defineNode, defineProgram } from '../../simulator/node/define-node.ts'
import type { CommitRequest, CommitResponse } from '../problems/atomic-commit.ts'
import type { TransactionalResource } from '../problems/transactional-resource.ts'

/** A participant's share of a transaction: append `id` to the lists named by `keys`. */
export interface AppendWork {
  /** Identifies the client's request. */
  readonly id: string
  readonly keys: readonly string[]
  /**
   * The vote that the participant should give: `no` if the work cannot be done. With `if-even`, it
   * can be done only while its lists have even lengths, so a vote on outdated data is wrong.
   */
  readonly vote: 'yes' | 'no' | 'if-even'
}

/** The input of an operation in the history: the work by participant. */
export type Transaction = Readonly<Record<NodeId, AppendWork>>

/** For each key, the ids of the requests that have been applied to it, in order. */
export type Lists = Record<string, string[]>

const allKeys = ['x', 'y']

/** Each transaction reads its lists before it appends, and so reveals what was applied. */
export const appendResource: TransactionalResource<Lists, AppendWork> = {
  initial: () => fromKeys(allKeys, () => []),
  locks: ({ keys }) => keys,
  // Whether the participant can vote yes.
  canPromise: (lists, { keys, vote }) =>
    vote === 'if-even' ? keys.every((key) => lists[key]!.length % 2 === 0) : vote === 'yes',
  read: (lists, { keys }) => fromKeys(keys, (key) => [...lists[key]!]),
  apply(lists, { id, keys }) {
    for (const key of keys) lists[key]!.push(id)
  },
}

/** Times are in µs. */
interface ClientOptions {
  readonly participants: readonly NodeId[]
  readonly timeout: Micros
  /** When workers stop and the auditor begins. */
  readonly stableAt: Micros
}

type Message = CommitRequest | CommitResponse

/** Sends one request without retrying it. Returns whether it is known to have committed. */
function* transact(
  ctx: ProgramContext<Message, ClientOptions>,
  request: number,
  work: Transaction,
): Wait<boolean> {
  const operation = ctx.invoke(work)
  const begin = { type: 'begin', request, work } as const
  const response = yield* ctx.call('coordinator', begin, 3 * ctx.options.timeout)
  if (response?.type !== 'outcome') return false
  const { transaction, decision, results } = response
  if (decision === 'commit') ctx.complete(operation, { transaction, results })
  else ctx.fail(operation, { transaction })
  return decision === 'commit'
}

/** The exceptional votes, by the result of a draw from 1 to 20. */
const votesByDraw: Readonly<Record<number, AppendWork['vote']>> = {
  1: 'no',
  2: 'if-even',
  3: 'if-even',
}

/** Runs random transactions until faults stop. About one in ten votes is no. */
export const worker = defineProgram<
  object,
  Message,
  ClientOptions & { readonly thinkTime: readonly [min: Micros, max: Micros] }
>('commit-client', {
  client: true,
  initial: () => ({}),
  operations({ participants, stableAt, thinkTime }, random, { self }) {
    const operations: { after: Micros; input: Transaction }[] = []
    for (let time = 0; time < stableAt; time += operations.at(-1)!.after) {
      const id = `${self}.${operations.length + 1}`
      // Some transactions take both locks, so that lock sets overlap in part.
      const keys = random.int(1, 5) === 1 ? allKeys : [random.pick(allKeys)]
      const absent = random.int(0, 3) === 0 ? random.pick(participants) : null
      const input: Record<NodeId, AppendWork> = {}
      for (const participant of participants)
        if (participant !== absent || participants.length === 1)
          input[participant] = { id, keys, vote: votesByDraw[random.int(1, 20)] ?? 'yes' }
      operations.push({ after: random.int(...thinkTime), input })
    }
    return operations
  },
  *run(_state, ctx) {
    const operations = ctx.operations as readonly { after: Micros; input: Transaction }[]
    for (const [index, { after, input }] of operations.entries()) {
      yield* ctx.sleep(after)
      if (ctx.now >= ctx.options.stableAt) return
      yield* transact(ctx, index + 1, input)
    }
  },
})

/**
 * The client for model checking: begins one transaction, on which `refuser`, if set, must vote no.
 */
export const boundedWorker = defineNode<
  { refuser: NodeId | null; pending: number | null },
  Message,
  Pick<ClientOptions, 'participants'>
>('commit-bounded-client', {
  client: true,
  initial: () => ({ refuser: null, pending: null }),
  boot(state, ctx) {
    const work = fromKeys(
      ctx.options.participants,
      (id): AppendWork => ({
        id: `${ctx.self}.1`,
        keys: ['x'],
        vote: id === state.refuser ? 'no' : 'yes',
      }),
    )
    state.pending = ctx.invoke(work)
    ctx.send('coordinator', { type: 'begin', request: 1, work })
  },
  on: {
    outcome(state, { transaction, decision, results }, ctx) {
      if (state.pending === null) return
      if (decision === 'commit') ctx.complete(state.pending, { transaction, results })
      else ctx.fail(state.pending, { transaction })
      state.pending = null
    },
  },
})

/** After the faults, tries a transaction on all data until one commits. */
export const auditor = defineProgram<{ over: number; planned: number }, Message, ClientOptions>(
  'commit-auditor',
  {
    client: true,
    initial: () => ({ over: 0, planned: 1 }),
    *run(state, ctx) {
      const { participants, stableAt, timeout } = ctx.options
      yield* ctx.sleep(stableAt)
      for (let request = 1; state.over === 0; request++) {
        yield* ctx.sleep(2 * timeout)
        const work: AppendWork = { id: `${ctx.self}.${request}`, keys: allKeys, vote: 'yes' }
        if (
          yield* transact(
            ctx,
            request,
            fromKeys(participants, () => work),
          )
        )
          state.over++
      }
    },
  },
)
