import {
  cluster,
  crash,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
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

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title:
    'The middle server crashes, and the head resends the updates that the tail has not acknowledged (§3.2)',
  nodes: {
    ...cluster(3, chainServer({ master: 'master' })),
    master: chainMaster({ servers }),
    ...cluster(3, logClient({ servers }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    {
      when: ({ n1, n2 }) => n2.applied > 10 && n1.applied > n2.applied,
      fault: crash('n2', { lasts: ms(600) }),
    },
  ],
  healAt: seconds(2),
  until: seconds(5),
  holds: [
    ...chainInvariants,
    linearizable(keyValueModel()),
    chainIsWhole(),
    everyOperationReturns(),
  ],
  reaches: [sometimes('a server is taken out of the chain'), sometimes('the chain has a new tail')],
})
