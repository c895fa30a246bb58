import { cassandra, cassandraClient } from '../../src/entries/cassandra.ts'
import { chainMaster, chainServer } from '../../src/entries/chain-replication.ts'
import { chubby, chubbyFileClient } from '../../src/entries/chubby.ts'
import { additions, crdtClient, crdtReplica, pnCounter } from '../../src/entries/crdts.ts'
import { leaseLock, leaseServer } from '../../src/entries/lease-lock.ts'
import { hierarchical } from '../../src/entries/quorums.ts'
import { raft } from '../../src/entries/raft.ts'
import { placementDriver, rangeClient, rangeStore } from '../../src/entries/ranges.ts'
import { redlock, redlockInstance } from '../../src/entries/redlock.ts'
import { zookeeper, zookeeperStoreClient } from '../../src/entries/zookeeper.ts'
import {
  cluster,
  guardedStore,
  lockWorker,
  logClient,
  ms,
  type NodeSpec,
  scenario,
  simulate,
} from '../../src/index.ts'
import { nanosecondsPer } from '../stopwatch.ts'

const servers = ['n1', 'n2', 'n3']
const thinkTime = [ms(50), ms(150)] as const
const other = 'other'
const ttl = ms(1_000)

interface Pace {
  readonly operations: number
  readonly thinkTime: typeof thinkTime
}

const workerOptions = ({ operations }: Pace) => ({ store: other, turns: operations, thinkTime })

const services: Readonly<
  Record<string, (pace: Pace) => [server: NodeSpec, client: NodeSpec, other?: NodeSpec]>
> = {
  Chubby: (pace) => [chubby(), chubbyFileClient({ cell: servers, ...pace })],
  ZooKeeper: (pace) => [zookeeper(), zookeeperStoreClient({ ensemble: servers, ...pace })],
  'lease-lock': (pace) => [
    leaseServer({ ttl }),
    lockWorker(leaseLock)({ service: { servers, ttl }, ...workerOptions(pace) }),
    guardedStore(),
  ],
  Redlock: (pace) => [
    redlockInstance({ longestTtl: ttl }),
    lockWorker(redlock)({ service: { instances: servers, ttl }, ...workerOptions(pace) }),
    guardedStore(),
  ],
  CRDTs: (pace) => [
    crdtReplica({ data: pnCounter }),
    crdtClient({ replica: 'n1', updates: additions, ...pace }),
  ],
  quorums: (pace) => [
    raft({ quorums: hierarchical(servers.map((server) => [server])) }),
    logClient({ servers, ...pace }),
  ],
  ranges: (pace) => [
    rangeStore({ driver: other }),
    rangeClient({ driver: other, ...pace }),
    placementDriver({ stores: servers, draws: 5 }),
  ],
  Cassandra: (pace) => [cassandra(), cassandraClient({ nodes: servers, ...pace })],
  CRAQ: (pace) => [
    chainServer({ master: other, reads: 'any' }),
    logClient({ servers, ...pace }),
    chainMaster({ servers }),
  ],
}

/**
 * Nanoseconds per event for three servers and clients that each run about `operations` operations.
 */
export function serviceEvent(name: string, operations: number, clients: number): number {
  const [server, client, third] = services[name]!({ operations, thinkTime })
  const benchScenario = scenario({
    title: name,
    nodes: {
      ...cluster(3, server),
      ...cluster(clients, client, 'c'),
      ...(third && { [other]: third }),
    },
    until: operations * ms(100),
  })
  let seed = 0
  return nanosecondsPer(() => simulate(benchScenario, { seed: ++seed }).events, 1_000)
}
