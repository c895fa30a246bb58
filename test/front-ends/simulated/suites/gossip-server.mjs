// A grow-only set. POST adds a list of items, and every response lists them all.
import { createServer } from 'node:http'

const items = new Set()

createServer(async (request, response) => {
  let body = ''
  for await (const chunk of request) body += chunk
  for (const item of JSON.parse(body || '[]')) items.add(item)
  response.end(JSON.stringify([...items]))
}).listen(80)

if (!process.env.IS_MUTE)
  setInterval(() => {
    for (const host of process.env.NODES.split(','))
      fetch(`http://${host}`, { method: 'POST', body: JSON.stringify([...items]) })
        .then((response) => response.text())
        .catch(() => {})
  }, 1000)
