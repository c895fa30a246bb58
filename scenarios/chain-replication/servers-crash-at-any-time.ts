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
  title: 'Chain servers crash and rejoin as the new tail, and the store stays linearizable',
  nodes: {
    ...cluster(4, chainServer({ master: 'master' })),
    master: chainMaster({ servers }),
    ...cluster(3, logClient({ servers, operations: 20 }), 'c'),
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
  reaches: [sometimes('a server is taken out of the chain'), sometimes('the chain has a new tail')],
})
