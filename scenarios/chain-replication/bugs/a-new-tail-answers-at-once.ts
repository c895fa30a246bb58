import {
  at,
  cluster,
  crash,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { chainMaster, chainServer } from 'lightcone/chain-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'A restarted server becomes the tail without its history, and serves stale reads',
  nodes: {
    ...cluster(3, chainServer({ master: 'master', bug: 'a-new-tail-answers-at-once' })),
    master: chainMaster({ servers }),
    ...cluster(3, logClient({ servers, operations: 15 }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  faults: [300, 800].map((time) => at(ms(time), crash('n3', { lasts: ms(300) }))),
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
