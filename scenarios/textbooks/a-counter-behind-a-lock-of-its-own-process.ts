import {
  cluster,
  counterModel,
  defineNode,
  defineProgram,
  linearizable,
  ms,
  scenario,
  seconds,
} from 'lightcone'

type Message =
  | { readonly type: 'read' | 'written' }
  | { readonly type: 'value' | 'write'; readonly value: number }

const store = defineNode<{ value: number }, Message>('store', {
  initial: () => ({ value: 0 }),
  on: {
    read: ({ value }, _message, ctx) => ctx.reply({ type: 'value', value }),
    write(state, { value }, ctx) {
      state.value = value
      ctx.reply({ type: 'written' })
    },
  },
})

/**
 * Increments the counter with a read and a write under a lock. The lock is a local variable, so it
 * excludes only this process's threads: another process can read the same value, and one increment
 * is lost. The fix is a shared lock, or an atomic increment in the store.
 */
const adder = defineProgram<{ isLocked: boolean }, Message>('adder', {
  client: true,
  initial: () => ({ isLocked: false }),
  *run(state, ctx) {
    for (let turn = 1; turn <= 3; turn++) {
      while (state.isLocked) yield* ctx.sleep(ms(1))
      state.isLocked = true
      const operation = ctx.invoke({ f: 'add', value: 1 })
      const read = yield* ctx.call('store', { type: 'read' }, ms(100))
      if (read?.type === 'value') {
        const value = read.value + 1
        yield* ctx.call('store', { type: 'write', value }, ms(100))
        ctx.complete(operation, value)
      }
      state.isLocked = false
    }
  },
})

export default scenario({
  title: 'Two processes increment a counter under process-local locks, and increments are lost',
  nodes: { store: store(), ...cluster(2, adder(), 'adder') },
  until: seconds(1),
  violates: [linearizable(counterModel())],
})
