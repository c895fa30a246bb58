// Each system with its safety properties.

import {
  cluster,
  crashes,
  fencingTokensIncrease,
  guardedStore,
  keyValueWorkload,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  oneHolderAtATime,
  percent,
  poisson,
  registerWorkload,
  seconds,
} from 'lightcone'
import { authenticity, correspondent, noReplay } from 'lightcone/authentication'
import { database, memcached, noStaleSet, oneFillAtATime, webServer } from 'lightcone/caching'
import { cassandra, cassandraClient } from 'lightcone/cassandra'
import { checkpointingReplica, oneCheckpointAtATime } from 'lightcone/checkpoint-lease'
import { chubby, chubbyFileClient, chubbySafety } from 'lightcone/chubby'
import { additions, crdtClient, crdtReplica, dataMeansItsUpdates, pnCounter } from 'lightcone/crdts'
import { hdfsCluster, hdfsSafety, hdfsUser } from 'lightcone/hdfs'
import { kafka, kafkaConsumer, kafkaInvariants, kafkaProducer } from 'lightcone/kafka'
import { leaseLock, leaseServer } from 'lightcone/lease-lock'
import {
  backend,
  balancer,
  loadsAreBounded,
  onlyUsableServersAreChosen,
  traffic,
} from 'lightcone/load-balancing'
import { invertedIndex, mapReduceCluster, mapReduceSafety } from 'lightcone/mapreduce'
import { raftSafety } from 'lightcone/raft'
import { eachKeyHasOneRange, placementDriver, rangeClient, rangeStore } from 'lightcone/ranges'
import { redlock, redlockInstance } from 'lightcone/redlock'
import { sampleDocuments, searchCluster, searchUsers } from 'lightcone/search'
import { type SparkContext, sparkCluster, sparkSafety } from 'lightcone/spark'
import { zabInvariants, zabSafety, zookeeper, zookeeperStoreClient } from 'lightcone/zookeeper'
import { type GrowthCases, keys, longScenario, servers, thinkTime } from './scenario.ts'

const operations = 300
const getLoad = (scale: number) => ({
  operations: scale * operations,
  thinkTime,
  workload: registerWorkload({ keys }),
})
const getDuration = (scale: number) => seconds(1) + scale * operations * ms(30)
const lockSafety = [oneHolderAtATime, mutualExclusionAtStore]

export const systemCases: GrowthCases = {
  authentication: (scale) =>
    longScenario({
      nodes: cluster(3, correspondent({ secrets: ['secret'], arrivals: poisson(100) })),
      until: seconds(4 * scale),
      holds: [authenticity, noReplay],
    }),
  caching: (scale) =>
    longScenario({
      nodes: {
        master: database({ caches: servers }),
        ...cluster(3, memcached({ capacity: keys })),
        web: webServer({
          arrivals: poisson(100),
          keys,
          writes: percent(50),
          caches: servers,
          database: 'master',
        }),
      },
      until: seconds(5 * scale),
      holds: [noStaleSet, oneFillAtATime],
    }),
  cassandra: (scale) =>
    longScenario({
      nodes: {
        ...cluster(3, cassandra()),
        client: cassandraClient({ servers, ...getLoad(scale) }),
      },
      until: getDuration(scale),
    }),
  'checkpoint-lease': (scale) =>
    longScenario({
      nodes: cluster(3, checkpointingReplica()),
      until: seconds(20 * scale),
      holds: [oneCheckpointAtATime],
    }),
  chubby: (scale) =>
    longScenario({
      nodes: { ...cluster(3, chubby()), client: chubbyFileClient({ servers, ...getLoad(scale) }) },
      until: 3 * getDuration(scale),
      holds: chubbySafety,
    }),
  crdts: (scale) =>
    longScenario({
      nodes: {
        ...cluster(3, crdtReplica({ data: pnCounter })),
        client: crdtClient({
          replica: 'n1',
          updates: additions,
          operations: scale * operations,
          thinkTime,
        }),
      },
      until: getDuration(scale),
      holds: [dataMeansItsUpdates(pnCounter)],
    }),
  hdfs(scale) {
    const { nodes, machines, client } = hdfsCluster({ racks: { r1: ['d1', 'd2'], r2: ['d3'] } })
    return longScenario({
      nodes: { ...nodes, user: hdfsUser({ hdfs: client, operations: 40 * scale }) },
      machines,
      until: seconds(40 * scale),
      holds: hdfsSafety,
    })
  },
  kafka: (scale) =>
    longScenario({
      nodes: {
        ...kafka({ brokers: 3, topics: { orders: { partitions: 2 } } }),
        producer: kafkaProducer({
          topic: 'orders',
          records: scale * operations,
          keys,
          thinkTime: [ms(10), ms(30)],
        }),
        consumer: kafkaConsumer({ topics: ['orders'] }),
      },
      until: getDuration(scale),
      holds: kafkaInvariants,
    }),
  'lease-lock': (scale) =>
    longScenario({
      nodes: {
        ...cluster(3, leaseServer({ ttl: seconds(1) })),
        ...cluster(
          2,
          lockWorker(leaseLock)({
            service: { servers, ttl: seconds(1) },
            store: 'store',
            turns: 50 * scale,
          }),
          'w',
        ),
        store: guardedStore(),
      },
      until: seconds(20 * scale),
      holds: [...lockSafety, fencingTokensIncrease],
    }),
  'load-balancing': (scale) =>
    longScenario({
      nodes: {
        users: traffic({ to: ['balancer'], arrivals: poisson(100) }),
        balancer: balancer({ servers }),
        ...cluster(3, backend()),
      },
      until: seconds(10 * scale),
      holds: [loadsAreBounded, onlyUsableServersAreChosen],
    }),
  mapreduce(scale) {
    const hadoop = mapReduceCluster({
      files: {
        '/texts/a': [['hamlet', 'to be or not to be']],
        '/texts/b': [['song', 'let it be']],
      },
      jobs: Array.from({ length: 3 * scale }, (_, index) => ({
        ...invertedIndex({ input: '/texts', output: `/index${index}`, at: seconds(10 * index) }),
        name: `index${index}`,
      })),
    })
    const { nodes, machines } = hadoop
    return longScenario({
      nodes,
      machines,
      until: seconds(30 * scale),
      holds: mapReduceSafety(hadoop),
    })
  },
  ranges: (scale) =>
    longScenario({
      nodes: {
        ...cluster(3, rangeStore({ driver: 'driver' })),
        driver: placementDriver({ stores: servers }),
        client: rangeClient({
          driver: 'driver',
          ...getLoad(scale),
          workload: keyValueWorkload({ keys }),
        }),
      },
      until: getDuration(scale),
      holds: [...raftSafety, eachKeyHasOneRange],
    }),
  redlock: (scale) =>
    longScenario({
      nodes: {
        ...cluster(3, redlockInstance({ longestTtl: seconds(1) })),
        ...cluster(
          2,
          lockWorker(redlock)({
            service: { servers, ttl: seconds(1) },
            store: 'store',
            turns: 50 * scale,
          }),
          'w',
        ),
        store: guardedStore(),
      },
      until: seconds(20 * scale),
      holds: lockSafety,
    }),
  search(scale) {
    const { nodes, safety } = searchCluster(
      { documents: sampleDocuments(40), shards: 3 },
      { users: searchUsers({ arrivals: poisson(30), clicks: percent(30) }) },
    )
    return longScenario({ nodes, until: seconds(5 * scale), holds: safety })
  },
  spark(scale) {
    function* program(context: SparkContext) {
      for (let job = 0; job < 5 * scale; job++)
        yield* context.parallelize([1, 2, 3, 4, job], 3).distinct().collect()
    }
    const spark = sparkCluster({ files: {}, applications: [{ name: 'distinct', program }] })
    const { nodes, machines } = spark
    return longScenario({ nodes, machines, until: seconds(20 * scale), holds: sparkSafety(spark) })
  },
  zookeeper: (scale) =>
    longScenario({
      nodes: {
        ...cluster(3, zookeeper()),
        client: zookeeperStoreClient({ servers, ...getLoad(scale) }),
      },
      until: getDuration(scale),
      holds: zabInvariants,
    }),
  // Few keys, because each restart and each snapshot copies the tree.
  'zookeeper-restarts': (scale) =>
    longScenario({
      nodes: {
        ...cluster(3, zookeeper({ tick: ms(100), snapCount: 20 })),
        ...cluster(2, zookeeperStoreClient({ servers, operations: 1_000 * scale, thinkTime }), 'c'),
      },
      faults: [crashes({ nodes: servers, atMost: 1, every: ms(400), downFor: [ms(5), ms(50)] })],
      until: seconds(10 * scale),
      holds: zabSafety,
    }),
}
