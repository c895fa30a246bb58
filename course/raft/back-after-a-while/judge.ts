import {
  at,
  cluster,
  constant,
  crash,
  logClient,
  ms,
  type RaftServer,
  raft,
  rewind,
  scenario,
  seconds,
} from 'lightcone'
import { predict } from 'lightcone/course'

const downtime = ms(1500)

export default predict({
  world: scenario({
    title: 'A server is back after a while',
    nodes: {
      ...cluster(3, raft({ snapshotThreshold: 10 })),
      client: logClient({ servers: ['n1', 'n2'], operations: 40, thinkTime: [ms(10), ms(10)] }),
    },
    network: { latency: constant(ms(5)) },
    faults: [at(ms(1), crash('n3', { lasts: downtime }))],
    until: seconds(3),
  }),
  truth({ trace }) {
    const first = [...trace!.events].find(({ at, kind, node, detail }) => {
      const { type, entries = [] } = (detail ?? {}) as {
        type?: string
        entries?: readonly unknown[]
      }
      const carriesData =
        type === 'installSnapshot' || (type === 'appendEntries' && entries.length > 0)
      return at > downtime && kind === 'deliver' && node === 'n3' && carriesData
    })
    const states = Object.values(rewind(trace!, seconds(3))) as RaftServer[]
    const leader = states.find(({ role }) => role?.type === 'leader')!
    const message = first?.detail as { type: string } | undefined
    return {
      sent: message && (message.type === 'installSnapshot' ? 'snapshot' : 'entries'),
      isWhole: leader.snapshot.lastIndex === 0,
    }
  },
})
