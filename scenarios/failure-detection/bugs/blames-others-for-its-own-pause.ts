import { at, cluster, ms, pause, scenario, seconds } from 'lightcone'
import { heartbeats, nobodyIsGivenUp } from 'lightcone/failure-detection'

const period = ms(200)

export default scenario({
  title: 'A member resumes after a pause, and declares all the others faulty',
  nodes: {
    hasty: heartbeats({ period, bug: 'blames-others-for-its-own-pause' }),
    ...cluster(4, heartbeats({ period, timeout: seconds(10) })),
  },
  faults: [at(seconds(1), pause('hasty', { lasts: seconds(3) }))],
  until: seconds(6),
  violates: [nobodyIsGivenUp(heartbeats)],
})
