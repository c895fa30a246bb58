// A key-value store without a leader: each read and each write goes to a majority of the servers.
// It has one bug, which docs/key-value.md finds and fixes.
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const self = process.env.HOSTNAME
const servers = process.env.SERVERS.split(',')
const majority = Math.floor(servers.length / 2) + 1
const entries = new Map()
let writeCount = 0

const getEntry = (key) => entries.get(key) ?? { version: 0, writeId: '', value: null }
const isNewer = (a, b) => (a.version === b.version ? a.writeId > b.writeId : a.version > b.version)

async function call(server, route, body) {
  if (server === self) return routes[route](body)
  const options = { method: 'POST', body: JSON.stringify(body) }
  return (await fetch(`http://${server}:8000/${route}`, options)).json()
}

/** Calls all servers, and resolves with the replies of the first majority. */
function callMajority(route, body) {
  return new Promise((resolve, reject) => {
    const replies = []
    const calls = servers.map(async (server) => {
      replies.push(await call(server, route, body))
      if (replies.length === majority) resolve([...replies])
    })
    Promise.allSettled(calls).then(() => reject(new Error('no majority')))
  })
}

async function findNewest(key) {
  const replies = await callMajority('load', { key })
  return replies.reduce((newest, entry) => (isNewer(entry, newest) ? entry : newest))
}

const routes = {
  load: ({ key }) => getEntry(key),
  store({ key, entry }) {
    if (isNewer(entry, getEntry(key))) entries.set(key, entry)
    return {}
  },
  async put({ key, value }) {
    const { version } = await findNewest(key)
    const entry = { version: version + 1, writeId: `${self}/${++writeCount}`, value }
    await callMajority('store', { key, entry })
    return {}
  },
  async get({ key }) {
    const entry = await findNewest(key)
    return { value: entry.value }
  },
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await routes[request.url.slice(1)](await json(request))))
  } catch (error) {
    response.writeHead(503).end(error.message)
  }
}).listen(8000)
