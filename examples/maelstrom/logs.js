// The kafka workload, on top of lin-kv.
import { serve, update } from './node.js'

serve({
  send: ({ key, msg }) =>
    update('lin-kv', 'logs', (logs) => {
      logs[key] ??= []
      return { offset: logs[key].push([logs[key].length, msg]) - 1 }
    }),
  poll: ({ offsets }) =>
    update('lin-kv', 'logs', (logs) => ({
      msgs: Object.fromEntries(
        Object.entries(offsets).map(([key, from]) => [key, logs[key]?.slice(from) ?? []]),
      ),
    })),
  commit_offsets: ({ offsets }) =>
    update('lin-kv', 'committed', (committed) => {
      for (const [key, offset] of Object.entries(offsets))
        committed[key] = Math.max(committed[key] ?? 0, offset)
    }),
  list_committed_offsets: () => update('lin-kv', 'committed', (offsets) => ({ offsets })),
})
