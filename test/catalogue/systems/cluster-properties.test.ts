import { expect, it } from 'vitest'
import {
  at,
  crash,
  evenly,
  isolate,
  ms,
  type NodeSpec,
  type Property,
  percent,
  type Scenario,
  Simulation,
  scenario,
  seconds,
  simulate,
  wipe,
} from '../../../src/engine.ts'
import { authenticationCluster } from '../../../src/entries/authentication.ts'
import { cachingCluster, webServer } from '../../../src/entries/caching.ts'
import { additions, crdtClient, crdtCluster, pnCounter } from '../../../src/entries/crdts.ts'
import { loadBalancingCluster, traffic } from '../../../src/entries/load-balancing.ts'
import {
  resultsAreComplete,
  type SearchResult,
  sampleDocuments,
  searchCluster,
  searchUsers,
} from '../../../src/entries/search.ts'
import type { SystemCluster } from '../../../src/protocols/problems/system-cluster.ts'

const search = searchCluster(
  { documents: sampleDocuments(20), replicas: 1 },
  { users: searchUsers({ categories: 2 }) },
)
const caching = cachingCluster({ servers: 1 })
const web = {
  web: webServer({ ...caching.client, arrivals: evenly(100), keys: 2, writes: percent(20) }),
}
const crdt = crdtCluster({ data: pnCounter })
const adder = { adder: crdtClient({ replica: 'n1', updates: additions, thinkTime: [0, ms(10)] }) }
const service = loadBalancingCluster({ balancer: { healthChecks: { every: ms(50) } } })
const users = { users: traffic({ to: ['lb'], arrivals: evenly(50) }) }
const peers = authenticationCluster({ secrets: ['a'] })

/** A one-second run that checks only the named property. */
function createScenario(
  name: string,
  { nodes, safety, liveness }: SystemCluster<object>,
  clients: Record<string, NodeSpec>,
  overrides: Partial<Pick<Scenario, 'faults' | 'healAt'>> = {},
) {
  const holds = [...safety, ...liveness, resultsAreComplete(0)].filter(
    (property) => property.name === name,
  )
  return scenario({
    title: name,
    nodes: { ...nodes, ...clients },
    until: seconds(1),
    holds,
    ...overrides,
  })
}

const listViolated = ({ violations }: { violations: readonly { property: string }[] }) =>
  violations.map(({ property }) => property)

it.each<[string, SystemCluster<object>, Record<string, NodeSpec>, Scenario['faults']]>([
  ['every shard responds', search, {}, [at(0, crash('s2r1'))]],
  ['results are complete', search, {}, [at(ms(500), crash('s2r1', { lasts: ms(100) }))]],
  ['every update reaches every replica', crdt, adder, [at(0, isolate('n3'))]],
  ['updates are durable and causally ordered', crdt, adder, [at(ms(500), wipe('n1'))]],
  ['deltas have no gaps', crdt, adder, [at(ms(500), wipe('n1', { lasts: 1 }))]],
  ['databases keep their log', caching, web, [at(ms(500), wipe('db'))]],
  [
    'web servers mark, write and delete in order',
    caching,
    web,
    [at(ms(500), wipe('web', { lasts: 1 }))],
  ],
  ['balancers recover', service, users, [at(0, isolate('n1'))]],
  ['every channel recovers', peers, {}, [at(0, isolate('n1'))]],
])("'%s' fails under a fault that breaks it, and only then", (name, cluster, clients, faults) => {
  const run = (overrides: object) =>
    simulate(createScenario(name, cluster, clients, overrides), { seed: 1 })
  expect([listViolated(run({ faults })), run({}).verdict]).toEqual([[name], 'passed'])
})

/** The names of the properties that fail if a node's state is corrupted after half a second. */
function corrupt<State>(world: Scenario, node: string, change: (state: State) => unknown) {
  const simulation = new Simulation(world, { seed: 1 })
  while (simulation.now < ms(500)) simulation.step()
  change((simulation.states as Record<string, unknown>)[node] as State)
  return listViolated(simulation.run())
}

type Fields = Record<string, Record<string, unknown>>

it.each<
  [string, SystemCluster<object>, Record<string, NodeSpec>, string, (state: Fields) => unknown]
>([
  [
    'reads return written versions',
    caching,
    web,
    'db',
    (state) => Object.assign(state, { log: [] }),
  ],
  [
    'fills are as new as their lease',
    caching,
    web,
    'db',
    (state) => Object.defineProperty(state, 'versions', { get: () => ({}) }),
  ],
  [
    'requests are accounted for',
    service,
    users,
    'lb',
    (state) => Object.assign(state, { inFlight: 9 }),
  ],
  [
    'requests are accounted for',
    service,
    users,
    'n1',
    (state) => Object.assign(state, { running: 2 }),
  ],
])("'%s' fails for a corrupted state", (name, cluster, clients, node, change) => {
  expect(corrupt(createScenario(name, cluster, clients), node, change)).toEqual([name])
})

it("'health follows the checks' fails if a dead server is restored", () => {
  const name = 'health follows the checks'
  const world = createScenario(name, service, users, { faults: [at(0, crash('n1'))] })
  const restore = ({ upstreams }: Fields) => Object.assign(upstreams!.n1!, { isHealthy: true })
  expect(corrupt(world, 'lb', restore)).toEqual([name])
})

it("'invalidations arrive' fails if the database sends no more of its log", () => {
  const name = 'invalidations arrive'
  const world = createScenario(name, caching, web, {
    faults: [at(0, crash('cache1'))],
    healAt: ms(999),
  })
  expect(listViolated(simulate(world, { seed: 1 }))).toEqual([name])
})

it('a result that omits its largest category is not within its error', () => {
  const { history } = simulate(createScenario('each document once', search, {}), { seed: 1 })
  const check = (property: Property, skipped: number) => {
    const output = history[0]!.output as SearchResult
    const changed = { ...history[0]!, output: { ...output, counts: output.counts.slice(skipped) } }
    return property.monitor([]).ended!({ at: 0, history: [changed], notes: new Map() })
  }
  expect(check(search.countsWithinTheirError, 0)).toBeNull()
  expect(check(search.countsWithinTheirError, 1)).toContain('omits')
})
