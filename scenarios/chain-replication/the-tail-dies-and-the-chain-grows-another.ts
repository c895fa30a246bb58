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
} from 'lightcone'
import { chainInvariants, chainMaster, chainServer } from 'lightcone/chain-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title:
    'The tail crashes, its predecessor takes over, and it rejoins with a copy of the history (§3.2)',
  nodes: {
    ...cluster(3, chainServer({ master: 'master' })),
    master: chainMaster({ servers }),
    client: logClient({ servers, operations: 6 }),
  },
  faults: [{ when: ({ n2 }) => n2.applied === 2, fault: crash('n3', { lasts: ms(400) }) }],
  healAt: seconds(1),
  until: seconds(3),
  holds: [...chainInvariants, linearizable(keyValueModel()), everyOperationReturns()],
  reaches: [sometimes('a new server gets the history'), sometimes('the chain has a new tail')],
})
