import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client'
import { McpServer, WebStandardStreamableHTTPServerTransport } from '@modelcontextprotocol/server'
import { serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { expectBug } from './finding.js'

const STEPS = [1, 2, 3, 4, 5, 6]

class EventTable {
  rows = []

  async insert(stream, message) {
    const id = String(this.rows.length + 1)
    this.rows.push({ id, stream, message })
    return id
  }

  async selectAfter(id) {
    const { stream } = this.rows[Number(id) - 1]
    return { stream, rows: this.rows.slice(Number(id)).filter((row) => row.stream === stream) }
  }
}

const createEventStore = (table) => ({
  storeEvent: (stream, message) => table.insert(stream, message),
  async replayEventsAfter(lastId, { send }) {
    const { stream, rows } = await table.selectAfter(lastId)
    for (const { id, message } of rows) await send(id, message)
    return stream
  },
})

function serve(transport) {
  async function respond(request, response) {
    const { method, headers, url } = request
    const body = method === 'POST' ? await text(request) : undefined
    const reply = await transport.handleRequest(
      new Request(`http://server${url}`, { method, headers, body }),
    )
    response.writeHead(reply.status, Object.fromEntries(reply.headers)).flushHeaders()
    const closed = new AbortController()
    response.on('close', () => closed.abort())
    const sink = new WritableStream({ write: (chunk) => response.write(chunk) })
    await reply.body?.pipeTo(sink, { signal: closed.signal })
    response.end()
  }
  createServer((request, response) =>
    respond(request, response).catch(() => response.destroy()),
  ).listen(80)
}

async function startServer(table) {
  const server = new McpServer({ name: 'tools', version: '1' }, { capabilities: { logging: {} } })
  server.registerTool('build', {}, async ({ mcpReq }) => {
    for (const step of STEPS) {
      await mcpReq.notify({
        method: 'notifications/message',
        params: { level: 'info', data: step },
      })
      await sleep(500)
    }
    return { content: [] }
  })
  const transport = new WebStandardStreamableHTTPServerTransport({
    sessionIdGenerator: () => 'session',
    eventStore: createEventStore(table),
  })
  await server.connect(transport)
  serve(transport)
}

const check = (createTable, options) =>
  simulated({ faults: [serviceFaults()], ...options }, async (sim) => {
    const table = createTable(sim)
    sim.node('server', () => startServer(table))
    const client = new Client({ name: 'agent', version: '1' })
    const received = new Set()
    client.setNotificationHandler('notifications/message', ({ params }) => {
      received.add(params.data)
    })
    // A fault may fail the call, but a call that succeeds must have delivered every event.
    const { isError } = await client
      .connect(new StreamableHTTPClientTransport(new URL('http://server/mcp')))
      .then(() => client.callTool({ name: 'build' }))
      .catch(() => ({ isError: true }))
    await sim.endFaults()
    if (!isError) expect([...received], 'an event is missing').toEqual(STEPS)
  })

test('a resumed stream lacks an event that was stored during the replay', () =>
  check((sim) => sim.fake('db', new EventTable()), expectBug(/an event is missing/)))

test('control: no event is missing if the store responds at once', () =>
  check(() => new EventTable()))
