import { always, clockSkews, defineProgram, ms, scenario, seconds } from 'lightcone'

type Message = { type: 'ask' } | { type: 'granted' }

/** Grants a lock to one client at a time, for 100 ms each. */
const lock = defineProgram<object, Message>('lock', {
  initial: () => ({}),
  steady: true,
  *run(_state, ctx) {
    for (;;) {
      const request = yield* ctx.receive()
      ctx.replyTo(request!.caller, { type: 'granted' })
      yield* ctx.sleep(ms(100))
    }
  },
})

/**
 * Repeatedly acquires the lock and releases it after 80 ms, on the monotonic clock if `steady`,
 * else on the wall clock.
 */
const defineHolder = (kind: string, steady: boolean) =>
  defineProgram<{ holds: boolean }, Message, { lock: string }>(kind, {
    initial: () => ({ holds: false }),
    steady,
    *run(state, ctx) {
      for (;;) {
        state.holds = (yield* ctx.call(ctx.options.lock, { type: 'ask' }, ms(300))) !== null
        yield* ctx.sleep(ms(80))
        state.holds = false
      }
    },
  })
const careful = defineHolder('carefulHolder', true)
const careless = defineHolder('carelessHolder', false)

const oneAtATime = (kind: typeof careful) =>
  always(`one ${kind.kind} at a time`, kind, (all) => all.filter(({ holds }) => holds).length <= 1)

export default scenario({
  title: 'The wall clock jumps back, and a lease timed by it lasts too long',
  nodes: {
    ...{ a: lock(), a1: careful({ lock: 'a' }), a2: careful({ lock: 'a' }) },
    ...{ b: lock(), b1: careless({ lock: 'b' }), b2: careless({ lock: 'b' }) },
  },
  faults: [clockSkews({ every: ms(200), lastFor: [ms(50), ms(500)], kinds: ['clockJump'] })],
  until: seconds(5),
  holds: [oneAtATime(careful)],
  violates: [oneAtATime(careless)],
})
