// A library for checkConformance, whose replicas keep their items on a server. With the bug, the
// server hides the first item from n2.
import { createServer } from 'node:http'
import { program } from 'lightcone/host'
import { checkConformance } from 'lightcone/inline'
import { defineServer } from './nodes.mjs'
import { optionCases } from './option-cases.mjs'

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
  const request = async (replica, item = '') =>
    kind === 'programs'
      ? (await fetch(`http://${replica}/${item}`)).json()
      : replica.call('server', `/${replica.name}/${item}`)
  const replicas = {
    'async code': { start: (node) => node },
    programs: { program: () => program('./replica.mjs') },
    external: { program: defineServer('external', 'log', {}) },
  }[kind] ?? { start: defineServer(kind, 'log', {}) }
  const read = async (replica) => {
    const items = await request(replica)
    return problem === 'consensus' ? items[0] : items
  }
  // Long outages make long runs.
  const swarm = { outage: [1] }
  return checkConformance(
    problem,
    { server, ...replicas, submit: request, read },
    { seeds: 1, servers: [2], swarm, ...options, ...optionCases[suite]?.[optionCase]?.[0] },
  )
}
