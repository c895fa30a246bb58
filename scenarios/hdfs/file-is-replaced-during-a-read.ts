import { always, each, megabytes, ms, scenario, seconds, sometimes } from 'lightcone'
import { everyRequestIsAnswered, hdfsCluster, hdfsUser } from 'lightcone/hdfs'
import { fileWithBlocks } from './sample-files.ts'

const path = '/data'
const original = fileWithBlocks(3)

const { nodes, machines, client } = hdfsCluster({
  racks: { r1: ['d1'], r2: ['d2', 'd3'] },
  files: { [path]: { ...original, bytes: megabytes(300), blockSize: megabytes(100) } },
  blockSize: 1_000,
  heartbeat: ms(200),
})

export default scenario({
  title: 'A file is overwritten while it is read, and the reader does not mix the two versions',
  nodes: {
    ...nodes,
    reader: hdfsUser({ hdfs: client, script: [{ type: 'read', path }] }),
    writer: hdfsUser({
      hdfs: client,
      script: [
        ms(100),
        { type: 'put', path, records: ['a', 'b', 'c'], bytes: 3_000, overwrite: true },
      ],
    }),
  },
  machines,
  // The first block takes a second, during which the others are deleted.
  hardware: { disk: megabytes(100) },
  until: seconds(5),
  holds: [
    everyRequestIsAnswered,
    always(
      'a read returns the file that it began with',
      hdfsUser,
      each(
        ({ answer }) =>
          answer?.type !== 'records' ||
          `${answer.records}` === `${original.records}` ||
          `the reader gets ${answer.records}`,
      ),
    ),
  ],
  reaches: [
    sometimes('the read is refused', hdfsUser, (users) =>
      users.some(({ answer }) => answer?.type === 'refused' && answer.why === 'notFound'),
    ),
  ],
})
