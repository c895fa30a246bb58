import {
  at,
  cluster,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  partition,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { chainMaster, chainServer } from 'lightcone/chain-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'A partitioned tail is wrongly declared dead, and keeps serving stale reads (§3.2)',
  nodes: {
    ...cluster(3, chainServer({ master: 'master' })),
    master: chainMaster({ servers }),
    ...cluster(2, logClient({ servers, operations: 15 }), 'c'),
    // These clients try the old tail first.
    ...cluster(5, logClient({ servers: ['n3', 'n2', 'n1'], operations: 15 }), 'reader'),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [at(ms(500), partition([['n3'], ['n1', 'n2', 'master']]))],
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
