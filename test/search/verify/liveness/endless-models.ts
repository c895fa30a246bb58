// Random models of two nodes whose messages and timers can go on for ever, as data.

import { type Context, defineNode, ms, Random } from 'lightcone'

export const timerNames = ['t0', 't1'] as const
export const messageTypes = ['m0', 'm1'] as const
const inputs = ['boot', ...messageTypes, ...timerNames] as const

export type TimerName = (typeof timerNames)[number]
export type Input = (typeof inputs)[number]
type Message = { type: (typeof messageTypes)[number] }

interface Reaction {
  readonly mode: number
  readonly send: Message['type'] | null
  readonly set: readonly TimerName[]
  readonly cancel: readonly TimerName[]
  readonly delay: number
}

/** A node's reactions, by mode and input. */
type Table = readonly Record<Input, Reaction>[]

export interface EndlessModel {
  readonly tables: readonly [Table, Table]
  readonly bounds: {
    readonly network: 'unordered' | 'duplicating'
    readonly drops: number
    readonly stronglyFair: readonly TimerName[]
  }
}

/** The goal is that the first node is in this mode, which its timeouts mostly lead to. */
export const goalMode = 2

export function generateModel(seed: number): EndlessModel {
  const random = new Random(`endless/${seed}`)
  const network = random.pick(['unordered', 'duplicating'] as const)
  const drawTimers = (inTen: number) => timerNames.filter(() => random.chance(inTen, 10))
  const drawReaction = (input: Input): Reaction => {
    const isTimeout = timerNames.includes(input as TimerName)
    // Outside a set, the messages of timers would pile up.
    const maySend = !isTimeout || network === 'duplicating'
    return {
      mode: random.chance(isTimeout ? 7 : 2, 10) ? goalMode : random.int(0, 1),
      send: maySend && random.chance(2, 3) ? random.pick(messageTypes) : null,
      set: drawTimers(5),
      cancel: drawTimers(1),
      delay: ms(random.int(4, 12)),
    }
  }
  const drawRow = () =>
    Object.fromEntries(inputs.map((input) => [input, drawReaction(input)])) as Table[number]
  const row = drawRow()
  // The second node stays in one mode, which keeps the graph small.
  for (const input of inputs) row[input] = { ...row[input], mode: 0 }
  return {
    tables: [[drawRow(), drawRow(), drawRow()], [row]],
    bounds: { network, drops: random.int(0, 1), stronglyFair: drawTimers(3) },
  }
}

function react(
  input: Input,
  state: { mode: number },
  ctx: Context<Message, { table: Table }, TimerName>,
): void {
  const { mode, send, set, cancel, delay } = ctx.options.table[state.mode]![input]
  state.mode = mode
  if (send !== null) ctx.broadcast({ type: send })
  for (const timer of cancel) ctx.cancel(timer)
  for (const timer of set) ctx.after(delay, timer)
}

export const endlessNode = defineNode<{ mode: number }, Message, { table: Table }, TimerName>(
  'endless',
  {
    initial: () => ({ mode: 0 }),
    boot: (state, ctx) => react('boot', state, ctx),
    on: {
      m0: (state, _message, ctx) => react('m0', state, ctx),
      m1: (state, _message, ctx) => react('m1', state, ctx),
    },
    timeout: {
      t0: (state, ctx) => react('t0', state, ctx),
      t1: (state, ctx) => react('t1', state, ctx),
    },
  },
)
