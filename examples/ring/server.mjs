// A hash ring with one copy of each key, in memory. It has a bug, which docs/key-value.md#add-and-remove-servers finds.

import { createHash } from 'node:crypto'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const { SELF: self, SERVERS } = process.env
const pointsPerServer = 8
const values = new Map()
// A new server is not in its own list, so it owns no key until it is added.
let members = SERVERS.split(',')
/** The list that a change in progress will install. */
let next = null

const hash = (text) => createHash('md5').update(text).digest().readUInt32BE()
const points = new Map()

function listPoints(name) {
  if (!points.has(name))
    points.set(
      name,
      Array.from({ length: pointsPerServer }, (_, index) => hash(`${name}/${index}`)),
    )
  return points.get(name)
}

/** The owner of a key has the next point on the ring. */
function findOwner(key, servers) {
  const position = hash(key)
  const distance = (name) => Math.min(...listPoints(name).map((point) => (point - position) >>> 0))
  return servers.reduce((best, name) => (distance(name) < distance(best) ? name : best))
}

async function call(host, route, body) {
  if (host === self) return routes[route](body)
  const options = { method: 'POST', body: JSON.stringify(body) }
  const response = await fetch(`http://${host}:8000/${route}`, options)
  if (!response.ok) throw new Error(await response.text())
  return response.json()
}

function requireOwnership(key) {
  if (findOwner(key, members) !== self) throw new Error('not the owner')
}

const routes = {
  put: (body) => call(findOwner(body.key, members), 'store', body),
  get: (body) => call(findOwner(body.key, members), 'load', body),
  store({ key, value }) {
    requireOwnership(key)
    values.set(key, value)
    return {}
  },
  load({ key }) {
    requireOwnership(key)
    return { value: values.get(key) ?? null }
  },

  // Each phase ends on all servers before the next begins, and can be repeated.
  async change({ name, list }) {
    const servers = [...new Set([...list, name])]
    const callAll = (route, body) => Promise.all(servers.map((host) => call(host, route, body)))
    const moving = await callAll('prepare', { list })
    await callAll('copy', { entries: moving.flat() })
    await callAll('commit', {})
    return {}
  },
  prepare({ list }) {
    if (list.join() !== members.join()) next = list
    return [...values].filter(([key]) => findOwner(key, list) !== self)
  },
  copy({ entries }) {
    for (const [key, value] of next ? entries : [])
      if (findOwner(key, next) === self) values.set(key, value)
    return {}
  },
  commit() {
    members = next ?? members
    next = null
    for (const key of values.keys()) if (findOwner(key, members) !== self) values.delete(key)
    return {}
  },
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await routes[request.url.slice(1)](await json(request))))
  } catch (error) {
    response.writeHead(503).end(error.message)
  }
}).listen(8000)
