import {
  chaos,
  cluster,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  raft,
  raftSafety,
  type Scenario,
  scenario,
  seconds,
  uniform,
} from 'lightcone'

/** A typical first scenario: three servers, two clients, chaos and the protocol's properties. */
export function plainRaft(bug?: string, faults: Scenario['faults'] = [chaos()]): Scenario {
  const nodes: Scenario['nodes'] = {
    ...cluster(3, raft(bug === undefined ? {} : { bug })),
    ...cluster(2, logClient({ servers: ['n1', 'n2', 'n3'], operations: 10 }), 'c'),
  }
  return scenario({
    title: 'A Raft cluster under chaos',
    nodes,
    network: { latency: uniform(ms(1), ms(10)) },
    faults,
    healAt: seconds(5),
    until: seconds(15),
    holds: [...raftSafety, linearizable(keyValueModel()), everyOperationReturns()],
  })
}
