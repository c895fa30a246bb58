import {
  at,
  cluster,
  constant,
  crash,
  logClient,
  ms,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { everyServerIsSynchronized, zab, zabInvariants } from 'lightcone/zookeeper'

const servers = ['n1', 'n2', 'n3'] as const

const server = zab({ tick: ms(100) })

export default scenario({
  title: 'A follower that was down is brought up to date, while the others go on',
  nodes: {
    ...cluster(3, server),
    ...cluster(2, logClient({ servers, operations: 100, thinkTime: [0, ms(5)] }), 'c'),
  },
  network: { latency: constant(ms(5)) },
  faults: [at(ms(500), crash('n1', { lasts: ms(200) }))],
  until: seconds(2),
  holds: [...zabInvariants, everyServerIsSynchronized()],
  reaches: [
    sometimes('a proposal is made while a follower is being synchronized', server, (states) =>
      states.some(
        ({ role, history }) =>
          role.type === 'leading' &&
          role.learners.some(
            ({ sent, acknowledged }) =>
              sent !== null && acknowledged === null && history.length > sent,
          ),
      ),
    ),
  ],
})
