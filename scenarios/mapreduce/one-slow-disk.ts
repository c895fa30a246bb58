import { megabytes, scenario, seconds, sometimes } from 'lightcone'
import {
  everyJobSucceeds,
  mapReduceCluster,
  mapReduceJob,
  mapReduceSafety,
  type TeraRow,
  teraGen,
} from 'lightcone/mapreduce'
import { commodityHardware } from '../big-data/sample-data.ts'

const rows = teraGen(16)

// lightcone sweep mapreduce/one-slow-disk --vary backups=on,off --measure "job time"
export default scenario({ backups: 'on' }, ({ backups }) => {
  const hadoop = mapReduceCluster({
    files: { '/rows': rows },
    scale: 100_000,
    hdfs: { blockSize: megabytes(40), replication: 4 },
    speculation: backups === 'on',
    measured: true,
    jobs: [
      mapReduceJob<TeraRow, string, string>({
        name: 'sizes',
        input: '/rows',
        output: '/sizes',
        map: ([key, value], { emit }) => emit(key < '\x80' ? 'low' : 'high', value),
        reduce: (half, values, { emit }) => emit(half, values.length),
      }),
    ],
  })
  return {
    title:
      'One disk of four is thirty times as slow, and a backup of its map lets the job end without it',
    nodes: hadoop.nodes,
    machines: {
      ...hadoop.machines,
      m1: { ...hadoop.machines.m1!, disk: commodityHardware.disk / 30 },
    },
    hardware: { disk: commodityHardware.disk },
    until: seconds(backups === 'on' ? 20 : 60),
    holds: [...mapReduceSafety(hadoop), everyJobSucceeds],
    reaches: [sometimes('a backup attempt wins')],
  }
})
