import {
  always,
  cluster,
  defineNode,
  defineProgram,
  ms,
  pauses,
  percent,
  scenario,
  seconds,
} from 'lightcone'

/**
 * A lock that expires by itself, as tutorials build it from a key with a TTL. Its holder checks the
 * clock, is paused (by garbage collection, say), and then writes to a file that has since been
 * leased to another client.
 */
type Message =
  { type: 'acquire' } | { type: 'lease'; token: number } | { type: 'write'; token: number }

const lock = defineNode<{ token: number; until: number }, Message>('lock', {
  initial: () => ({ token: 0, until: 0 }),
  on: {
    acquire(state, _message, ctx) {
      if (ctx.now < state.until) return
      state.until = ctx.now + ms(50)
      ctx.reply({ type: 'lease', token: ++state.token })
    },
  },
})

const file = defineNode<{ writers: number[] }, Message, { isFixed: boolean }>('file', {
  initial: () => ({ writers: [] }),
  on: {
    write({ writers }, { token }, ctx) {
      // <fix>
      // A fencing token: after seeing a later lease, reject writes from earlier ones.
      if (ctx.options.isFixed && token < (writers.at(-1) ?? 0)) return
      // </fix>
      writers.push(token)
    },
  },
})

const writer = defineProgram<object, Message>('writer', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (;;) {
      const lease = yield* ctx.call('lock', { type: 'acquire' }, ms(10))
      if (lease?.type !== 'lease') continue
      const until = ctx.now + ms(40)
      while (ctx.now < until) {
        yield* ctx.sleep(ms(5))
        ctx.send('file', { type: 'write', token: lease.token })
      }
    }
  },
})

const world = (isFixed: boolean) => ({
  nodes: { lock: lock(), file: file({ isFixed }), ...cluster(3, writer(), 'w') },
  network: { loss: percent(1) },
  faults: [pauses({ nodes: ['w1', 'w2', 'w3'], every: ms(200), lastFor: [ms(10), ms(200)] })],
  until: seconds(1),
})

const inTurn = always('writers take turns', file, ([{ writers } = { writers: [] }]) =>
  writers.every((token, index) => index === 0 || token >= writers[index - 1]!),
)

export default scenario({
  title: 'A lease alone is no lock: a holder that was paused writes among the lines of the next',
  ...world(false),
  violates: [inTurn],
})

export const mended = scenario({
  title: 'With fencing tokens, a file rejects writes from a holder whose lease has been superseded',
  ...world(true),
  holds: [inTurn],
})
