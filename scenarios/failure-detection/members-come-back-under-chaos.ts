import { chaos, cluster, ms, scenario, seconds, sometimes } from 'lightcone'
import { everybodyIsTrusted, swim, swimInvariants } from 'lightcone/failure-detection'

export default scenario({
  title:
    'Members crash, pause and are partitioned, and eventually all consider each other alive again',
  nodes: cluster(7, swim({ period: ms(200) })),
  faults: [chaos({ every: ms(500) })],
  healAt: seconds(6),
  until: seconds(16),
  holds: [...swimInvariants, everybodyIsTrusted(swim)],
  reaches: [sometimes('a member refutes what is said of it')],
})
