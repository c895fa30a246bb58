import { cluster, ms, scenario, seconds, uniform } from 'lightcone'
import { heartbeats, nobodyIsGivenUp } from 'lightcone/failure-detection'

const timing = { period: ms(200), lookEvery: ms(20) }

export default scenario({
  title:
    'On a slow network, a timeout of two periods gives false positives and phi accrual does not',
  nodes: {
    ...cluster(3, heartbeats({ ...timing, threshold: 8, deviationMin: ms(80) }), 'patient'),
    hasty: heartbeats({ ...timing, timeout: ms(400) }),
  },
  network: { latency: uniform(ms(1), ms(230)) },
  until: seconds(10),
  holds: [nobodyIsGivenUp(heartbeats, { by: ['patient1', 'patient2', 'patient3'] })],
  violates: [nobodyIsGivenUp(heartbeats, { by: ['hasty'] })],
})
