import { expect, test } from 'vitest'
import authentication from '../../../scenarios/authentication/late-but-honest.ts'
import cassandra from '../../../scenarios/cassandra/hint-is-delivered.ts'
import chain from '../../../scenarios/chain-replication/the-middle-dies-with-updates-in-flight.ts'
import checkpointLease from '../../../scenarios/checkpoint-lease/replicas-take-turns-under-chaos.ts'
import snapshots from '../../../scenarios/checkpointing/a-snapshot-counts-the-money.ts'
import streams from '../../../scenarios/checkpointing/aligned-barriers-under-chaos.ts'
import recovery from '../../../scenarios/checkpointing/domino-effect.ts'
import chubby from '../../../scenarios/chubby/workers-take-turns-under-chaos.ts'
import swim from '../../../scenarios/failure-detection/who-hears-nothing-doubts-itself.ts'
import hdfs from '../../../scenarios/hdfs/stale-replica-comes-back.ts'
import kafkaLogs from '../../../scenarios/kafka/a-divergent-follower-truncates.ts'
import kafkaGroups from '../../../scenarios/kafka/a-member-joins-three-groups.ts'
import leaseLock from '../../../scenarios/lease-lock/workers-take-turns-under-chaos.ts'
import mapreduce from '../../../scenarios/mapreduce/worker-dies-after-its-maps.ts'
import primaryBackup from '../../../scenarios/primary-backup/servers-crash-at-any-time.ts'
import ranges from '../../../scenarios/ranges/a-range-splits-under-writes.ts'
import redlock from '../../../scenarios/redlock/a-pause-outlives-the-lease.ts'
import scheduling from '../../../scenarios/scheduling/cpu-user-meets-memory-user.ts'
import search from '../../../scenarios/search/a-slow-replica-is-put-on-probation.ts'
import spark from '../../../scenarios/spark/lineage-rebuilds-what-was-lost.ts'
import viewstamped from '../../../scenarios/viewstamped-replication/a-view-change-keeps-what-was-acknowledged.ts'
import zookeeper from '../../../scenarios/zookeeper/workers-take-turns-under-chaos.ts'
import { ms } from '../../../src/simulator/kernel/time.ts'
import type { Scenario } from '../../../src/simulator/simulation/scenario/scenario.ts'
import { renderViewAsText } from './render-view-text.ts'

// The text starts with each node's role, as shown on its lane.
test.each<[view: string, Scenario, at: number, shown: string[]]>([
  [
    'chain-replication',
    chain,
    ms(100),
    ['n2: middle', 'master: master', 'n1head|✓|↓|', 'n2middle|✓|✓|', 'n3tail|✓|✓|'],
  ],
  ['chubby', chubby, ms(1_000), ['c3: master', '/ls/local/store||worker1, exclusive (1)||']],
  [
    'failure-detection',
    swim,
    ms(1_500),
    ['deaf1: suspects 1', 'deaf1, up||20 of 23|', 'n7, up||n18 deaf1|'],
  ],
  ['cassandra', cassandra, ms(1_500), ['k1|"new"|"new"||', 'n3|member|']],
  ['ranges', ranges, ms(1_500), ['s2: leads 2', 'r1.2|[k4, ∞)|v2|v2, leads|v2|']],
  ['lease-lock', leaseLock, ms(700), ['worker2#1|store|3|936 ms|', 'worker3#2|store|waits|']],
  ['checkpoint-lease', checkpointLease, ms(1_200), ['n2: leader', 'n2|2, of n1||1|']],
  ['primary-backup', primaryBackup, ms(500), ['n1|primary|7|', 'n2|backup|7|']],
  ['snapshots', snapshots, ms(310), ['n1: records', '{balance: 39}|n2: [{amount: 1}]|n1 n2|']],
  ['recovery', recovery, ms(500), ['n1|96|0 19 39 63|']],
  ['streams', streams, ms(210), ['sink: runs', 'counter2|1|2|']],
  ['authentication', authentication, ms(450), ['alice: key 1', 'alice → bob|', 'too old|']],
  ['search', search, ms(550), ['root: root', 's1r1|on probation|', 's1r2|serves|']],
  ['hdfs', hdfs, ms(3_900), ['nn1: active', 'd3 down', '/log blk_1|1002|2|2|stale|2|']],
  ['mapreduce', mapreduce, ms(6_000), ['word-count maps|3/4|1|0|', 'w1|down|1|']],
  [
    'scheduling',
    scheduling,
    ms(400),
    ['worker: runs 5', 'alice|3/9|12/18|67 %|', 'bob|6/9|2/18|67 %|'],
  ],
  ['spark', spark, ms(2_500), ['|3/4|1|0|', ', waiting|', 'w1|down|3||', 'rdd1.']],
  [
    'kafka',
    kafkaLogs,
    ms(450),
    [
      'b1: leads 1',
      'c1: active',
      'b1leader, e0, HW 1|0|0|',
      'b2in sync, e0, HW 0|0||',
      'orders-0|b1|0|b1 b2 b3|',
    ],
  ],
  [
    'kafka',
    kafkaGroups,
    ms(1_600),
    ['cooperative1|cooperative|3|orders-0 orders-1|', 'modern2|kip-848|2|orders-2|'],
  ],
  ['redlock', redlock, ms(500), ['r1: keeps early#1', 'r1|early#1|502 ms|', 'majority|early#1|']],
  [
    'viewstamped-replication',
    viewstamped,
    ms(400),
    ['n2: primary', 'n1backup, view 0|||||||||', 'n2primary, view 1|1|1|1|1|1|1|1|1|'],
  ],
  [
    'zookeeper',
    zookeeper,
    ms(500),
    [
      'n3: leading',
      'n2following, epoch 1|1|1|1|1|',
      '/store/worker1-c8c3a618-lock-0000000000||n3-1|n1-1|',
      'n3-1|n3|',
    ],
  ],
])(
  "the %s view shows the protocol's state",
  { tags: 'slow' },
  async (view, scenario, at, shown) => {
    const text = await renderViewAsText(view, scenario, at)
    for (const part of shown) expect(text).toContain(part)
  },
)
