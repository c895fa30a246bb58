import { always, defineNode, defineProgram, ms, scenario } from 'lightcone'

const store = defineNode('store', {
  initial: () => ({ size: 0 }),
  on: {
    put(state, { size }) {
      state.size += size
    },
  },
})

const client = defineProgram('client', {
  initial: () => ({}),
  operations: () => [],
  *run(_state, ctx) {
    for (const { bytes, tags } of ctx.operations) {
      yield* ctx.sleep(ms(1))
      // Only a Buffer has this method, and only an object without a prototype lacks `toString`.
      ctx.send('store', { type: 'put', size: 'toString' in tags ? 0 : bytes.readUInt8(0) })
    }
  },
})

const bystander = defineNode('bystander', { initial: () => ({}) })

export default scenario({
  title: 'A store that takes more than it can hold',
  nodes: { store: store(), client: client(), bystander: bystander() },
  until: ms(100),
  holds: [always('it fits', store, ([state]) => state.size < 300)],
})
