import {
  always,
  type Context,
  defineNode,
  each,
  eventually,
  type LockAnswer,
  ms,
  type NodeFactory,
  part,
  sometimes,
} from 'lightcone'

// A user of a lock client that often gives up waiting, and soon asks again. The withdrawn request
// may still be granted, and must neither count for the next one nor keep the lock.

export interface Locker {
  status: 'idle' | 'waiting' | 'holding'
  turns: number
}

type Timeout = 'lock' | 'unlock'

const name = '/jobs/nightly'
const turnCount = 4

/** Returns the node, its `reaches` goals, and properties that hold while no session is lost. */
export function defineImpatientLocker<State, Options>(
  client: NodeFactory<State, Options>,
  options: Options,
) {
  const lock = part('lock', client, {
    options: () => options,
    answered(state: Locker, answer: LockAnswer, ctx: Context<never, object, Timeout>) {
      if (answer.type !== 'locked') return
      state.status = 'holding'
      state.turns++
      ctx.after([ms(20), ms(100)], 'unlock')
    },
  })
  const locker = defineNode<Locker, never, object, Timeout>('impatient-locker', {
    initial: () => ({ status: 'idle', turns: 0 }),
    parts: [lock],
    boot: (_state, ctx) => ctx.after([0, ms(100)], 'lock'),
    timeout: {
      lock(state, ctx) {
        state.status = 'waiting'
        lock.ask(state, ctx, { type: 'lock', name })
        if (ctx.now > ms(500) && ctx.random.chance(1, 2)) ctx.after([ms(1), ms(60)], 'unlock')
      },
      unlock(state, ctx) {
        if (state.status === 'waiting') ctx.note('a locker withdraws its request')
        state.status = 'idle'
        lock.ask(state, ctx, { type: 'unlock', name })
        if (state.turns < turnCount) ctx.after([0, ms(20)], 'lock')
      },
    },
  })
  const properties = [
    always('at most one locker holds the lock', locker, (lockers) => {
      const holders = lockers.filter(({ status }) => status === 'holding').length
      return holders <= 1 || `${holders} lockers hold it`
    }),
    eventually(
      'every locker has its turns',
      locker,
      each(({ turns }, { id }) => turns >= turnCount || `${id} has had ${turns} turns`),
    ),
  ]
  return { locker, properties, goals: [sometimes('a locker withdraws its request')] }
}
