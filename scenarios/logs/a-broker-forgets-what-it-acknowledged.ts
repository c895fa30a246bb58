import {
  cluster,
  crashes,
  defineNode,
  defineProgram,
  intactLogs,
  ms,
  scenario,
  seconds,
} from 'lightcone'

type Message =
  | { type: 'send'; value: string }
  | { type: 'sent'; offset: number }
  | { type: 'poll'; from: number }
  | { type: 'records'; values: string[] }

const broker = defineNode<{ log: string[] }, Message>('broker', {
  // The bug: the log is volatile, so a crash loses acknowledged records. `persistent: ['log']`
  // fixes it.
  initial: () => ({ log: [] }),
  on: {
    send: (state, { value }, ctx) => ctx.reply({ type: 'sent', offset: state.log.push(value) - 1 }),
    poll: (state, { from }, ctx) => ctx.reply({ type: 'records', values: state.log.slice(from) }),
  },
})

/** Alternates between sending to the log and polling it, starting at offset 0. */
const client = defineProgram<{ next: number }, Message>('client', {
  client: true,
  initial: () => ({ next: 0 }),
  *run(state, ctx) {
    for (let number = 1; number <= 20; number++) {
      yield* ctx.sleep(ctx.random.int(ms(1), ms(50)))
      const value = `${ctx.self}-${number}`
      const send = ctx.invoke({ f: 'send', value: [['send', 'orders', value]] })
      const sent = yield* ctx.call('broker', { type: 'send', value }, ms(50))
      if (sent?.type === 'sent') ctx.complete(send, [['send', 'orders', [sent.offset, value]]])
      const poll = ctx.invoke({ f: 'poll', value: [['poll']] })
      const polled = yield* ctx.call('broker', { type: 'poll', from: state.next }, ms(50))
      if (polled?.type !== 'records') continue
      const orders = polled.values.map((record, index) => [state.next + index, record])
      state.next += orders.length
      ctx.complete(poll, [['poll', { orders }]])
    }
  },
})

export default scenario({
  title: 'A broker loses acknowledged records in a crash, and reuses their offsets',
  nodes: { broker: broker(), ...cluster(2, client(), 'c') },
  faults: [crashes({ every: ms(300), downFor: [ms(1), ms(20)] })],
  until: seconds(3),
  violates: [intactLogs()],
})
