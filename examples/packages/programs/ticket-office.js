// A fastify service (logging with pino) issues one ticket per order and announces it over ws.
import Fastify from 'fastify'
import { WebSocketServer } from 'ws'

const app = Fastify({ logger: true })
const news = new WebSocketServer({ server: app.server }).on('connection', (socket) =>
  socket.on('error', () => {}),
)
const tickets = new Map()

app.post(
  '/tickets',
  { schema: { body: { type: 'object', required: ['order'] } } },
  async ({ body: { order } }) => {
    if (!tickets.has(order)) {
      tickets.set(order, tickets.size + 1)
      for (const socket of news.clients) socket.send(JSON.stringify({ [order]: tickets.size }))
    }
    return { [order]: tickets.get(order) }
  },
)
await app.listen({ host: '0.0.0.0', port: 80 })
