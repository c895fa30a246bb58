import {
  cluster,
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
  title: 'The head acknowledges an update before the tail has it',
  nodes: {
    ...cluster(3, chainServer({ master: 'master', bug: 'the-head-answers-updates' })),
    master: chainMaster({ servers }),
    ...cluster(3, logClient({ servers, operations: 15, thinkTime: [0, ms(5)] }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(2),
  violates: [linearizable(keyValueModel())],
})
