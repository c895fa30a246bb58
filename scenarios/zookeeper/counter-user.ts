import { always, type Context, defineNode, each, eventuallyAlways, ms, part } from 'lightcone'
import {
  type Stat,
  type ZookeeperAnswer,
  type ZookeeperClientOptions,
  zookeeperClient,
} from 'lightcone/zookeeper'

// A client for the swarm test. It increments a shared counter with a `multi` that also creates a
// receipt, so the counter's value, its version and the number of receipts must always agree. Two
// watchers in its session follow the value, and a third follows the receipts.

const watchers = ['first', 'second', 'receipts'] as const
type Watcher = (typeof watchers)[number]

export interface CounterUser {
  /** The number of increments attempted. Persistent, so that receipts have unique names. */
  attempts: number
  /** The latest count that each watcher has read. */
  seen: Record<Watcher, number>
  /** The receipts of increments that were acknowledged, and of those that were definitely refused. */
  acknowledged: string[]
  refused: string[]
  receipts: readonly string[]
  /** The first response that ZooKeeper must not give. */
  error: string | null
}

type Ctx = Context<never, ZookeeperClientOptions, 'increment'>

const path = '/counter'
const attemptCount = 10

const session = part('session', zookeeperClient, {
  options: (options: ZookeeperClientOptions) => options,
  answered(state: CounterUser, answer: ZookeeperAnswer, ctx: Ctx, about: string) {
    const watcher = watchers.find((name) => name === about)
    if (watcher === undefined) {
      if (answer.type === 'done') state.acknowledged.push(about)
      else if (answer.type === 'refused' && answer.why !== 'connectionLoss')
        state.refused.push(about)
    } else if (answer.type === 'refused' && answer.why === 'noNode')
      session.ask(state, ctx, { type: 'create', path, data: '0' }, watcher)
    else if (answer.type === 'done' && answer.request.type !== 'create')
      record(state, watcher, answer.value)
    else watch(state, watcher, ctx)
  },
})

function watch(state: CounterUser, watcher: Watcher, ctx: Ctx): void {
  const type = watcher === 'receipts' ? 'getChildren' : 'getData'
  session.ask(state, ctx, { type, path, watch: true }, watcher)
}

function record(state: CounterUser, watcher: Watcher, value: unknown): void {
  const latest = Math.max(...Object.values(state.seen))
  if (watcher === 'receipts') {
    state.receipts = value as readonly string[]
    state.seen.receipts = state.receipts.length
    const lost = state.acknowledged.find((name) => !state.receipts.includes(name))
    if (lost !== undefined) state.error ??= `${lost} was acknowledged, and is missing`
  } else {
    const { data, stat } = value as { readonly data: string; readonly stat: Stat }
    state.seen[watcher] = stat.version
    if (Number(data) !== stat.version) state.error ??= `version ${stat.version} is '${data}'`
  }
  if (state.seen[watcher] < latest)
    state.error ??= `it reads ${state.seen[watcher]} after ${latest}`
}

export const counterUser = defineNode<CounterUser, never, ZookeeperClientOptions, 'increment'>(
  'counter-user',
  {
    initial: () => ({
      attempts: 0,
      seen: { first: 0, second: 0, receipts: 0 },
      acknowledged: [],
      refused: [],
      receipts: [],
      error: null,
    }),
    persistent: ['attempts'],
    parts: [session],
    boot(state, ctx) {
      for (const watcher of watchers) watch(state, watcher, ctx)
      ctx.after([0, ms(600)], 'increment')
    },
    timeout: {
      increment(state, ctx) {
        const receipt = `${ctx.self}-${++state.attempts}`
        const version = state.seen.first
        const operations = [
          { type: 'create', path: `${path}/${receipt}`, data: '' },
          { type: 'setData', path, data: String(version + 1), version },
        ]
        session.ask(state, ctx, { type: 'multi', operations }, receipt)
        if (state.attempts < attemptCount) ctx.after([0, ms(600)], 'increment')
      },
    },
    steady: ['increment'],
  },
)

export const counterProperties = [
  always(
    'responses are consistent',
    counterUser,
    each(({ error, refused, receipts }, { id }) => {
      const applied = refused.find((name) => receipts.includes(name))
      if (applied !== undefined) return `${applied} was refused, and exists`
      return error === null || `${id}: ${error}`
    }),
  ),
  eventuallyAlways('every watcher has the latest count', counterUser, (users) => {
    const counts = users.flatMap(({ seen }) => Object.values(seen))
    const acknowledged = users.flatMap((user) => user.acknowledged).length
    return (
      counts.every((count) => count === counts[0] && count >= acknowledged) ||
      `they have ${counts.join(', ')} after ${acknowledged} increments`
    )
  }),
]
