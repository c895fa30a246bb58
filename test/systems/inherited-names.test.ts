import { describe, expect, it } from 'vitest'
import { newEndpoint, seal, unseal } from '../../src/entries/authentication.ts'
import { cachingCluster, webServer } from '../../src/entries/caching.ts'
import { crdtCluster, pnCounter } from '../../src/entries/crdts.ts'
import { searchCluster } from '../../src/entries/search.ts'
import { defineProgram, ms, type NodeSpec, Simulation, scenario, seconds } from '../../src/index.ts'
import type { SystemCluster } from '../../src/problems/system-cluster.ts'

type Message = { readonly type: string; readonly [field: string]: unknown }

/** Sends the requests one by one, and returns the replies and the final states. */
function call(
  { nodes, safety }: SystemCluster<object>,
  to: string,
  requests: readonly Message[],
  others: Record<string, NodeSpec> = {},
) {
  const replies: (Message | null)[] = []
  const caller = defineProgram<object, Message>('caller', {
    initial: () => ({}),
    *run(_state, ctx) {
      for (const request of requests) {
        replies.push(yield* ctx.call(to, request, ms(200)))
        yield* ctx.sleep(ms(100))
      }
    },
  })
  const world = scenario({
    title: 'Calls',
    nodes: { ...nodes, ...others, caller: caller() },
    until: seconds(2),
    holds: safety,
  })
  const simulation = new Simulation(world, { seed: 1 })
  expect(simulation.run().violations).toEqual([])
  return { replies, states: simulation.states as Record<string, Record<string, object>> }
}

describe.each(['__proto__', 'constructor'])('%s, which every object inherits,', (name) => {
  it('is cached and invalidated like any key', () => {
    const caching = cachingCluster({ servers: 1 })
    const requests = ['load', 'load', 'store', 'load', 'load'].map((type) => ({ type, key: name }))
    const { replies, states } = call(caching, 'web', requests, { web: webServer(caching.client) })
    expect(replies.map((reply) => reply?.version)).toEqual([0, 0, 1, 1, 1])
    expect(states.cache1).toMatchObject({ hits: 2, misses: 2 })
  })

  it('is the id of an update that applies once', () => {
    const update = { type: 'update', id: name, update: { f: 'add', value: 3 } }
    const { replies } = call(crdtCluster({ data: pnCounter }), 'n1', [
      update,
      update,
      { type: 'read', id: 'r' },
    ])
    expect(replies[2]).toMatchObject({ value: 3 })
  })

  it('is the id of a click that is counted', () => {
    const search = searchCluster({ documents: [], shards: 1, replicas: 1 })
    const { states } = call(search, 'root', [{ type: 'click', id: name, document: 'd1' }])
    expect(Object.entries(states.s1r1!.clicks!)).toEqual([[name, 'd1']])
  })

  it('is an endpoint whose messages are accepted once', () => {
    const endpoint = newEndpoint(name, { secrets: ['a'] })
    const sealed = seal(endpoint, name, { type: 'note' })
    expect([unseal(endpoint, sealed), unseal(endpoint, sealed)]).toEqual(['accepted', 'replayed'])
  })
})
