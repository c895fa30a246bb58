// A library for checkConformance, whose replicas keep their items on a server. With the bug, the
// server hides the first item from n2, or all items of a store.
import { createServer } from 'node:http'
import { program } from 'lightcone/host'
import { checkConformance } from 'lightcone/inline'
import { defineServer } from './nodes.mjs'
import { optionCases } from './option-cases.mjs'

/** Keeps a copy of the server's items. */
function start(node) {
  const replica = { node, items: [] }
  const adopt = (items) => {
    if (items.length > replica.items.length) replica.items = items
  }
  setInterval(() => node.call('server', `/${node.name}/`).then(adopt, () => {}), 200)
  return replica
}

function createReplicas(kind) {
  const request = async (host, item = '') => (await fetch(`http://${host}/${item}`)).json()
  if (kind === 'programs')
    return { program: () => program('./replica.mjs'), submit: request, read: request }
  const calls = {
    submit: ({ node }, item) => node.call('server', `/${node.name}/${item}`),
    read: ({ items }) => items,
  }
  if (kind === 'async code') return { start, ...calls }
  // Both members refuse the other kinds of node.
  return { [kind === 'external' ? 'program' : 'start']: defineServer(kind, 'log', {}), ...calls }
}

/** Each write is an item, and a key has the value of its last one. */
function toStore({ submit, read: _, ...replicas }) {
  const findValue = (items, key) =>
    items.findLast((item) => item.startsWith(`${key}=`))?.split('=')[1]
  return {
    ...replicas,
    put: (replica, key, value) => submit(replica, `${key}=${value}`),
    get: async (replica, key) => findValue(await submit(replica, ''), key),
  }
}

export function checkLibrary({ suite, kind, optionCase, hasBug }, options) {
  const problem = /'(.*)'/.exec(suite)[1]
  const hiddenCount = problem === 'key-value' ? Infinity : 1
  const server = (node) => {
    const items = node.load('items') ?? []
    const respond = (path) => {
      const [, replica, item] = path.split('/')
      if (item && !items.includes(item)) {
        items.push(item)
        node.save('items', items)
      }
      return items.slice(hasBug && replica === 'n2' ? hiddenCount : 0)
    }
    node.onMessage(respond)
    createServer(({ url }, response) => response.end(JSON.stringify(respond(url)))).listen(80)
  }
  const replicas = createReplicas(kind)
  const read = async (replica) => {
    const items = await replicas.read(replica)
    return problem === 'consensus' ? items[0] : items
  }
  // Long outages make large runs.
  const swarm = { outage: [1] }
  return checkConformance(
    problem,
    { server, ...(problem === 'key-value' ? toStore(replicas) : { ...replicas, read }) },
    { seeds: 1, servers: [2], swarm, ...options, ...optionCases[suite]?.[optionCase]?.[0] },
  )
}
