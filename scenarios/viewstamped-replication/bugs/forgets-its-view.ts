import { at, cluster, crash, isolate, logClient, ms, scenario, seconds } from 'lightcone'
import { viewsAreLeftForGood, viewstampedReplication } from 'lightcone/viewstamped-replication'

const servers = ['n1', 'n2', 'n3'] as const

export default scenario({
  title:
    'A replica starts a view change, crashes, and recovers into the old view while its messages may still count',
  nodes: {
    ...cluster(3, viewstampedReplication({ bug: 'forgets-its-view' })),
    client: logClient({ servers }),
  },
  faults: [
    at(ms(100), isolate('n3', { lasts: ms(500) })),
    at(ms(590), crash('n3', { lasts: ms(20) })),
  ],
  until: seconds(2),
  violates: [viewsAreLeftForGood],
})
