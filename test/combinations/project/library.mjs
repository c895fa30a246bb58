// A library for checkConformance, whose replicas keep their items on a server. With the bug, the
// server hides the first item from n2.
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

export function checkLibrary({ suite, kind, optionCase, hasBug }, options) {
  const problem = /'(.*)'/.exec(suite)[1]
  const server = (node) => {
    const items = node.load('items') ?? []
    const respond = (path) => {
      const [, replica, item] = path.split('/')
      if (item && !items.includes(item)) {
        items.push(item)
        node.save('items', items)
      }
      return items.slice(hasBug && replica === 'n2' ? 1 : 0)
    }
    node.onMessage(respond)
    createServer(({ url }, response) => response.end(JSON.stringify(respond(url)))).listen(80)
  }
  const replicas = createReplicas(kind)
  const read = async (replica) => {
    const items = await replicas.read(replica)
    return problem === 'consensus' ? items[0] : items
  }
  // Long outages make long runs.
  const swarm = { outage: [1] }
  return checkConformance(
    problem,
    { server, ...replicas, read },
    { seeds: 1, servers: [2], swarm, ...options, ...optionCases[suite]?.[optionCase]?.[0] },
  )
}
