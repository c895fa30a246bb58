// The g-counter and pn-counter workloads, on top of seq-kv. With --trusting, reads may be stale.
// Only a write is sure to see seq-kv's latest state, so a read also increments the version.
import { call, serve, update } from './node.js'

const add = (delta) =>
  update('seq-kv', 'counter', (counter) => {
    counter.version = (counter.version ?? 0) + 1
    counter.sum = (counter.sum ?? 0) + (delta ?? 0)
    return delta === undefined ? { value: counter.sum } : {}
  })

serve({
  add: ({ delta }) => add(delta),
  async read() {
    if (!process.argv.includes('--trusting')) return add()
    const { value } = await call('seq-kv', { type: 'read', key: 'counter' })
    return { value: value?.sum ?? 0 }
  },
})
