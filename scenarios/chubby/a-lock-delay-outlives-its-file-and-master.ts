import { at, crash, ms, scenario, seconds, sometimes } from 'lightcone'
import { chubby } from 'lightcone/chubby'
import { candidate, candidateProperties } from './primary-candidate.ts'

const session = { servers: ['n1'], retryEvery: ms(100) }

export default scenario({
  title: 'The lock-delay of a deleted ephemeral file runs to its end under the next master',
  nodes: {
    n1: chubby({ lease: ms(400), masterLease: ms(300) }),
    p1: candidate({ session, lockDelay: seconds(3), ephemeral: true }),
  },
  faults: [
    { when: ({ p1 }) => p1.sequencer !== null, fault: crash('p1', { lasts: seconds(2) }) },
    at(seconds(2), crash('n1', { lasts: ms(10) })),
  ],
  healAt: seconds(3),
  until: seconds(10),
  holds: candidateProperties,
  reaches: [sometimes('a session ends')],
})
