// The failures in this folder were saved by 0.5.0, whose trigger did not wait for its message.

import { always, crash, defineNode, faultTrigger, ms, scenario, seconds, us } from 'lightcone'

const store = defineNode('store', {
  initial: () => ({ value: null }),
  on: {
    put(state, { value }, ctx) {
      state.value = value
      ctx.reply({ type: 'stored' })
    },
  },
})

const writer = defineNode('writer', {
  client: true,
  initial: () => ({ isStored: false }),
  boot: (_state, ctx) => ctx.after(0, 'put'),
  timeout: {
    put(_state, ctx) {
      ctx.send('store', { type: 'put', value: 7 })
      ctx.after(ms(50), 'put')
    },
  },
  on: {
    stored(state) {
      state.isStored = true
    },
  },
})

export default scenario({
  title: 'An acknowledged write survives a crash',
  nodes: { store: store(), writer: writer() },
  handling: us(100),
  faults: [
    faultTrigger('crash after the reply', {
      times: 1,
      skip: 1,
      onSend: ({ from, message }) => (message.type === 'stored' ? crash(from, { lasts: ms(5) }) : null),
    }),
  ],
  until: seconds(1),
  holds: [
    always(
      'nothing acknowledged is lost',
      { store, writer },
      (all) => !all.writer[0].isStored || all.store[0].value === 7,
    ),
  ],
})
