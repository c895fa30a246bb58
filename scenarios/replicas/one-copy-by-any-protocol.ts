import {
  cluster,
  crashes,
  everyOperationReturns,
  keyValueModel,
  linearizable,
  logClient,
  ms,
  type NodeSpec,
  percent,
  scenario,
  seconds,
  uniform,
} from 'lightcone'
import { chainMaster, chainServer } from 'lightcone/chain-replication'
import { multiPaxos } from 'lightcone/paxos'
import { primaryBackup, primaryBackupMaster } from 'lightcone/primary-backup'
import { raft } from 'lightcone/raft'
import { viewstampedReplication } from 'lightcone/viewstamped-replication'

const servers = ['n1', 'n2', 'n3', 'n4', 'n5']
const master = 'master'

const protocols: Readonly<Record<string, Readonly<Record<string, NodeSpec>>>> = {
  raft: cluster(5, raft()),
  'multi-paxos': cluster(5, multiPaxos()),
  'viewstamped-replication': cluster(5, viewstampedReplication()),
  'chain-replication': { ...cluster(5, chainServer({ master })), master: chainMaster({ servers }) },
  craq: { ...cluster(5, chainServer({ master, reads: 'any' })), master: chainMaster({ servers }) },
  'primary-backup': {
    ...cluster(5, primaryBackup({ master })),
    master: primaryBackupMaster({ servers }),
  },
}

// Only this parameter depends on the protocol.
export default scenario({ protocol: 'raft' }, ({ protocol }) => ({
  title: 'Five servers crash one at a time, and every replication protocol stays linearizable',
  nodes: { ...protocols[protocol], ...cluster(3, logClient({ servers }), 'c') },
  network: { latency: uniform(ms(1), ms(10)), loss: percent(1), duplication: percent(1) },
  faults: [crashes({ nodes: servers, every: ms(1_200), downFor: [ms(10), ms(500)], atMost: 1 })],
  healAt: seconds(3),
  until: seconds(8),
  holds: [linearizable(keyValueModel()), everyOperationReturns()],
}))
