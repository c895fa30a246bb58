import {
  cluster,
  crashes,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import {
  chainInvariants,
  chainIsWhole,
  chainMaster,
  chainServer,
} from 'lightcone/chain-replication'

const servers = ['n1', 'n2', 'n3', 'n4'] as const

export default scenario({
  title:
    'CRAQ: any server serves reads, asking the tail about dirty versions, and the store stays linearizable',
  nodes: {
    ...cluster(4, chainServer({ master: 'master', reads: 'any' })),
    master: chainMaster({ servers }),
    c1: logClient({ servers, operations: 15 }),
    c2: logClient({ servers: ['n2', 'n3', 'n4', 'n1'], operations: 15 }),
    c3: logClient({ servers: ['n3', 'n4', 'n1', 'n2'], operations: 15 }),
  },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(1), duplication: percent(1) },
  faults: [crashes({ nodes: servers, every: ms(900), downFor: [ms(1), ms(800)], atMost: 1 })],
  healAt: seconds(5),
  until: seconds(12),
  holds: [
    ...chainInvariants,
    linearizable(keyValueModel()),
    chainIsWhole({ within: seconds(5) }),
    everyOperationReturns(),
  ],
  reaches: [
    sometimes('a dirty read has asked the tail for its version'),
    sometimes('a server is taken out of the chain'),
    sometimes('the chain has a new tail'),
  ],
})
