import { cluster, crash, logClient, ms, scenario, seconds, uniform } from 'lightcone'
import { chainMaster, chainServer, updatePropagation } from 'lightcone/chain-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title: 'The middle server crashes with in-flight updates that never reach the tail',
  nodes: {
    ...cluster(3, chainServer({ master: 'master', bug: 'sends-nothing-again' })),
    master: chainMaster({ servers }),
    ...cluster(3, logClient({ servers }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(5)) },
  faults: [
    { when: ({ n1, n2 }) => n2.applied > 10 && n1.applied > n2.applied, fault: crash('n2') },
  ],
  until: seconds(3),
  violates: [updatePropagation],
})
