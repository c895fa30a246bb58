// The broadcast and g-set workloads. With --once, lost messages are not retransmitted.
import { call, node, serve } from './node.js'

const known = new Set()
let neighbours

async function tell(neighbour, message) {
  const { type } = await call(neighbour, { type: 'broadcast', message })
  if (type === 'error' && !process.argv.includes('--once')) tell(neighbour, message)
}

function spread(message, from) {
  if (known.has(message)) return
  known.add(message)
  for (const neighbour of neighbours ?? node.peers) if (neighbour !== from) tell(neighbour, message)
}

serve({
  topology({ topology }) {
    neighbours = topology[node.id]
  },
  broadcast: ({ message }, from) => spread(message, from),
  add: ({ element }) => spread(element),
  read: () => ({ [neighbours ? 'messages' : 'value']: [...known] }),
})
