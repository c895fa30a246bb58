import {
  at,
  cluster,
  eventuallyAlways,
  everyPaxosNodeDecides,
  everyServerCatchesUp,
  isolate,
  logClient,
  ms,
  multiPaxos,
  multiPaxosLeader,
  paxos,
  permanentFaults,
  raft,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { expect, test } from 'vitest'
import { parseFault } from '../../../src/simulator/faults/parse.ts'
import { cases } from '../../cases.ts'

const client = logClient({ servers: ['n1', 'n2', 'n3'] })

const protocols = [
  { name: 'Raft', nodes: { ...cluster(3, raft()), client }, goal: everyServerCatchesUp() },
  { name: 'Paxos', nodes: cluster(3, paxos()), goal: everyPaxosNodeDecides() },
  { name: 'Multi-Paxos', nodes: { ...cluster(3, multiPaxos()), client }, goal: multiPaxosLeader() },
]

function run(nodes, faults, goal, seed = 1) {
  const timing = { healAt: seconds(1), until: seconds(8) }
  return simulate(scenario({ title: 'Liveness', nodes, faults, holds: [goal], ...timing }), {
    seed,
  })
}

test.for(protocols)('$name reaches its goal under permanent faults', ({ nodes, goal }) => {
  for (let seed = 1; seed <= cases(30, 6); seed++)
    expect(run(nodes, [permanentFaults({ between: [0, ms(300)] })], goal, seed).violations).toEqual(
      [],
    )
})

test.for(protocols)('$name misses its goal without a healthy majority', ({ nodes, goal }) => {
  const faults = ['n1', 'n2'].map((node) => at(0, { ...isolate(node), permanent: true }))
  expect(run(nodes, faults, goal).violations).toMatchObject([{ property: goal.name }])
})

test.for([
  { fault: parseFault('crash n2 for ever'), healthy: 'n1 n3' },
  { fault: parseFault('crash n2'), healthy: 'n1 n2 n3' },
  { cut: { shape: 'oneWay', from: ['n1', 'n2'], to: ['n3'] }, healthy: 'n1 n2' },
  { cut: { shape: 'groups', groups: [['n1'], ['n3']] }, healthy: 'n2 n3' },
])('a predicate sees that $healthy are healthy', ({ fault, cut, healthy }) => {
  const report = eventuallyAlways('report', { servers: paxos }, (_states, { servers }) =>
    servers.flatMap(({ id, isHealthy }) => (isHealthy ? id : [])).join(' '),
  )
  const faults = [at(0, fault ?? { type: 'partition', cut, permanent: true })]
  const [{ message }] = run(cluster(3, paxos()), faults, report).violations
  expect(message.split(': ').at(-1)).toBe(healthy)
})
