import {
  at,
  crash,
  delayMessages,
  eventually,
  ms,
  partition,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  everyRequestIsAnswered,
  hdfsCluster,
  hdfsUser,
  type JournalNode,
  journalNode,
  nameNode,
  noNamespaceChangeLost,
  singleWriter,
} from 'lightcone/hdfs'

const { nodes, machines, client, safety } = hdfsCluster({
  racks: { r1: ['d1'] },
  replication: 1,
  standby: true,
  heartbeat: ms(200),
})

const hasFinalized = ({ jn2 }: { jn2: JournalNode }) => jn2.segments[0]?.isFinalized === true

export default scenario({
  title:
    'A second recovery of a segment keeps the result of the first, not a longer, older version',
  nodes: {
    ...nodes,
    writer: hdfsUser({ hdfs: client, script: [ms(950), { type: 'create', path: '/new' }] }),
  },
  machines,
  faults: [
    // The last edits of nn1 reach only jn1.
    at(
      ms(940),
      partition(
        [
          ['nn1', 'jn1'],
          ['nn2', 'jn2', 'jn3'],
        ],
        { lasts: seconds(3) },
      ),
    ),
    // jn2 and jn3 accept the shorter segment from nn2, but only jn2 finalizes it.
    at(
      0,
      delayMessages({ type: 'finalizeLogSegment', from: ['nn2'], to: ['jn3'], by: seconds(9) }),
    ),
    { when: hasFinalized, fault: crash('nn2') },
    { when: hasFinalized, fault: crash('jn2') },
    // nn1 must then choose between the versions of jn1 and jn3.
    at(ms(1_500), crash('nn1', { lasts: seconds(3) })),
  ],
  until: seconds(9),
  holds: [
    ...safety.filter(({ name }) => name === 'JournalNodes keep their promises'),
    singleWriter,
    noNamespaceChangeLost,
    everyRequestIsAnswered,
    eventually('a third epoch begins', nameNode, (nameNodes) =>
      nameNodes.some(({ role, epoch }) => role === 'active' && epoch > 2),
    ),
  ],
  reaches: [
    sometimes('an older epoch has the longer segment', journalNode, ([jn1, , jn3]) => {
      const [older, newer] = [jn1?.segments[0], jn3?.segments[0]]
      return (
        !!older && !!newer && older.epoch < newer.epoch && older.edits.length > newer.edits.length
      )
    }),
  ],
})
