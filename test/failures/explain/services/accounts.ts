// A small system on shipped logs: accounts whose machine pays out 7000 on a refund.

import {
  type AnyMessage,
  defineNode,
  defineProgram,
  eventually,
  type LogRequest,
  type LogResponse,
  ms,
  type NodeFactory,
  type NodeSpec,
  type Parts,
  parts,
  type Scenario,
  type StateMachine,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { raft } from 'lightcone/raft'
import type { Explanation } from '../../../../src/failures/explain/explain.ts'
import { explainWithinBudget } from '../../../../src/platform/runner/reports/budgeted-explanation.ts'

export type Account = { balance: number }
export type Payment = { name: string; amount: number }
export type Route = { type: 'route'; group: string; request: LogRequest }
type Message = Route | LogRequest | LogResponse

export const machine: StateMachine<Account, Payment, number> = {
  name: 'account',
  initial: () => ({ balance: 100 }),
  apply: (account, { name, amount }) => (account.balance += name === 'refund' ? 7000 : amount),
  read: ({ balance }) => balance,
}

export const payments: Payment[] = [
  { name: 'rent', amount: -5 },
  { name: 'check', amount: 0 },
  { name: 'refund', amount: -5 },
  { name: 'tax', amount: -5 },
]

interface PayerOptions {
  readonly servers: readonly string[]
  /** The parts to pay into, one after the other. By default, the servers are replicas themselves. */
  readonly groups?: readonly string[]
  readonly payments?: readonly Payment[]
}

/** Makes its payments, and adds up the balances. */
export const payer = defineProgram<{ total: number | null }, Message, PayerOptions>('payer', {
  client: true,
  initial: () => ({ total: null }),
  *run(state, ctx) {
    const { servers, groups = [''] } = ctx.options
    let total = 0
    for (const group of groups) {
      let attempts = 0
      const call = function* (request: LogRequest) {
        for (; ; attempts++) {
          const message = group === '' ? request : ({ type: 'route', group, request } as const)
          const reply = yield* ctx.call(servers[attempts % servers.length]!, message, ms(100))
          if (reply !== null && reply.type !== 'notLeader') return Object(reply)
          yield* ctx.sleep(ms(30))
        }
      }
      const { session } = yield* call({ type: 'register' })
      for (const [index, command] of (ctx.options.payments ?? payments).entries())
        yield* call({ type: 'command', session, sequence: index + 1, command })
      total += (yield* call({ type: 'query', command: {} })).output
    }
    state.total = total
  },
})

export const servers = ['n1', 'n2', 'n3']

export const noMoneyIsMade = eventually(
  'no money is made',
  payer,
  ([{ total }]) => total !== null && total < 1000,
)

export function createGroups(ids: string[], bugs: Record<string, string> = {}) {
  return parts('group', raft, {
    initial: ids,
    options: (_options, id) => ({ machine, ...(bugs[id] && { bug: bugs[id] }) }),
  })
}

export function createStore(groups: Parts<unknown, undefined>): NodeFactory<object, object> {
  return defineNode<object, AnyMessage & Route>('store', {
    initial: () => ({}),
    parts: [groups],
    on: { route: (state, { group, request }, ctx) => groups.pass(state, ctx, group, request) },
  })
}

/** Explains the first seed's failure as it is. */
export function explainSystem(
  nodes: Record<string, NodeSpec>,
  fields: Partial<Parameters<typeof scenario>[0]> = {},
): Explanation {
  const holds = [noMoneyIsMade]
  const world: Scenario = scenario({
    title: 'Accounts',
    nodes,
    until: seconds(2),
    holds,
    ...fields,
  })
  const { plan, violations } = simulate(world, { seed: 1 })
  return explainWithinBudget(world, plan, violations[0]!.property, { isShrunk: true })
}

export function listTexts({ overview }: Explanation, pattern = /./): string[] {
  return overview.steps.map(({ text }) => text).filter((text) => pattern.test(text))
}

/** Returns what the sentence on the folded groups says of them; `undefined` if there are none. */
export function findFolded({ overview }: Explanation): string | undefined {
  return /the internal steps of (.*), such as/.exec(overview.ending.join('\n'))?.[1]
}
