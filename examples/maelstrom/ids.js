// The echo and unique-ids workloads. With --counting, IDs come from a counter that a crash resets.
import { randomUUID } from 'node:crypto'
import { node, serve } from './node.js'

let count = 0

serve({
  echo: ({ echo }) => ({ echo }),
  generate: () => ({
    id: process.argv.includes('--counting') ? `${node.id}-${++count}` : randomUUID(),
  }),
})
