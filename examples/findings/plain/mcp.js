import { setTimeout as sleep } from 'node:timers/promises'
import { Client, StreamableHTTPClientTransport } from '@modelcontextprotocol/client'
import { McpServer, WebStandardStreamableHTTPServerTransport } from '@modelcontextprotocol/server'

function createEventStore(isSlow) {
  const rows = []
  return {
    async storeEvent(stream, message) {
      const id = String(rows.length + 1)
      rows.push({ id, stream, message })
      return id
    },
    async replayEventsAfter(lastId, { send }) {
      const { stream } = rows[Number(lastId) - 1]
      const missed = rows.slice(Number(lastId)).filter((row) => row.stream === stream)
      if (isSlow) await sleep(750)
      for (const { id, message } of missed) await send(id, message)
      return stream
    },
  }
}

async function startServer(eventStore) {
  const server = new McpServer({ name: 'tools', version: '1' }, { capabilities: { logging: {} } })
  server.registerTool('build', {}, async ({ mcpReq }) => {
    for (let data = 1; data <= 6; data++) {
      await mcpReq.notify({ method: 'notifications/message', params: { level: 'info', data } })
      await sleep(500)
    }
    return { content: [] }
  })
  const transport = new WebStandardStreamableHTTPServerTransport({
    sessionIdGenerator: () => 'session',
    eventStore,
  })
  await server.connect(transport)
  return transport
}

/** The stream of a tool call breaks after 200 ms, so the client resumes it. */
const createFetch = (transport) => async (url, init) => {
  const response = await transport.handleRequest(new Request(url, init))
  if (!init.body?.includes('tools/call')) return response
  const signal = AbortSignal.timeout(200)
  return new Response(response.body.pipeThrough(new TransformStream(), { signal }), response)
}

for (const isStoreSlow of [true, false]) {
  const fetch = createFetch(await startServer(createEventStore(isStoreSlow)))
  const client = new Client({ name: 'agent', version: '1' })
  const received = []
  client.setNotificationHandler('notifications/message', ({ params }) => {
    received.push(params.data)
  })
  await client.connect(
    new StreamableHTTPClientTransport(new URL('http://server.invalid'), { fetch }),
  )
  await client.callTool({ name: 'build' })
  console.log({ isStoreSlow, received })
}
process.exit()
