import { at, crash, gigabits, minutes, scenario, seconds, sometimes } from 'lightcone'
import { hdfsCluster, hdfsLiveness, hdfsUser, noBlockLosesItsLastReplica } from 'lightcone/hdfs'
import { fileWithBlocks } from './sample-files.ts'

// `sweep hdfs/half-the-datanodes-blink --vary recheck=1,5,300`: with Hadoop's 300 s nothing is
// copied at all.
export default scenario({ recheck: 1 }, ({ recheck }) => {
  const { nodes, machines, client } = hdfsCluster({
    racks: { r1: ['d1', 'd2'], r2: ['d3', 'd4'], r3: ['d5', 'd6'] },
    files: { '/data': fileWithBlocks(16) },
    recheck: seconds(recheck),
  })
  const script = Array.from({ length: 16 }, (_, block) => [
    seconds(2),
    { type: 'read', path: '/data', block } as const,
  ]).flat()
  return {
    title:
      'Half the DataNodes are down for a minute: a re-replication storm fills the uplinks, and the copies are deleted afterwards',
    nodes: { ...nodes, reader: hdfsUser({ hdfs: client, script }) },
    machines,
    hardware: { uplink: gigabits(1) },
    network: { connections: { keepAlive: minutes(1) } },
    faults: (['d1', 'd3', 'd5'] as const).map((node) =>
      at(seconds(1), crash(node, { lasts: minutes(1) })),
    ),
    until: seconds(80),
    holds: [noBlockLosesItsLastReplica, ...hdfsLiveness],
    reaches: [sometimes('a block is copied'), sometimes('a surplus replica is deleted')],
  }
})
