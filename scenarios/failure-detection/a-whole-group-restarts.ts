import { at, cluster, crash, ms, scenario, seconds } from 'lightcone'
import { everybodyIsTrusted, swim, swimInvariants } from 'lightcone/failure-detection'

const members = Array.from({ length: 20 }, (_, index) => `n${index + 1}` as const)

export default scenario({
  title: 'All members crash, return one after the other with no memory, and trust each other again',
  nodes: cluster(members.length, swim({ period: ms(100) })),
  faults: members.map((member, index) =>
    at(seconds(1), crash(member, { lasts: ms(100 + 100 * index) })),
  ),
  healAt: seconds(4),
  until: seconds(12),
  holds: [...swimInvariants, everybodyIsTrusted(swim)],
})
