import { cluster, constant, mean, ms, percent, scenario, seconds } from 'lightcone'
import { detectorTrial, swim } from 'lightcone/failure-detection'

const members = Array.from({ length: 200 }, (_, index) => `n${index + 1}`)

/**
 * All members probe in lockstep, as the paper's analysis assumes, and the victims are removed just
 * before a probe.
 */
export default scenario({
  title: 'A crashed member is first probed after 1.68 periods on average, regardless of group size',
  nodes: {
    ...cluster(members.length, swim({ firstAfter: seconds(1), reportTo: 'trial' })),
    trial: detectorTrial({ members, victims: 20, after: ms(1_999) }),
  },
  network: { latency: constant(ms(1)) },
  until: seconds(10),
  holds: [
    // 1/(1 − e^−q) periods, where q = 0.9 is the fraction of live members. The suspicion is raised
    // at the end of the period in which the victim is probed.
    mean('the first suspicion comes when the formula says', 'time to suspicion', {
      near: ms(1_685),
      within: percent(10),
    }),
  ],
})
