import { cluster, keyValueWorkload, logClient, scenario, seconds, simulate } from 'lightcone'
import { multiPaxos } from 'lightcone/paxos'
import { raft } from 'lightcone/raft'
import { expect, test } from 'vitest'

const shop = { name: 'shop', initial: () => ({ left: 1 }), apply: () => 1, read: () => 1 }

function listWarnings(server, clientOptions = {}) {
  const client = logClient({ servers: ['n1'], ...clientOptions })
  const nodes = { ...cluster(1, server), client }
  const run = simulate(scenario({ title: 'A shop', nodes, until: seconds(3) }), { seed: 1 })
  expect(run.history.length).toBeGreaterThan(0)
  return run.diagnostics ?? []
}

test.each([
  ['Raft', raft],
  ['Multi-Paxos', multiPaxos],
])("the default workload warns if it meets a user's machine on %s", (_, server) => {
  expect(listWarnings(server({ machine: shop }))).toMatchObject([
    { subject: 'default-workload', message: expect.stringContaining("the machine 'shop'") },
  ])
})

test('it does not warn with the default machine, or if the workload is given', () => {
  expect(listWarnings(raft())).toEqual([])
  expect(listWarnings(raft({ machine: shop }), { workload: keyValueWorkload() })).toEqual([])
})
