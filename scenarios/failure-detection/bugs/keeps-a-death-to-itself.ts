import { at, cluster, crash, ms, scenario, seconds } from 'lightcone'
import { everybodyIsTrusted, swim } from 'lightcone/failure-detection'

export default scenario({
  title:
    'A member restarts after gossip about its failure has ended, and is never told that it must refute it',
  nodes: cluster(5, swim({ period: ms(100), bug: 'keeps-a-death-to-itself' })),
  faults: [at(seconds(1), crash('n1', { lasts: seconds(5) }))],
  healAt: seconds(7),
  until: seconds(12),
  violates: [everybodyIsTrusted(swim)],
})
