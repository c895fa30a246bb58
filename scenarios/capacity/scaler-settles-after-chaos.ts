import { chaos, each, evenly, eventually, ms, scenario, seconds } from 'lightcone'
import { autoscaler, onlyDrainedServersGo, sizeStaysWithin } from 'lightcone/capacity'
import { goodputRecovers, traffic } from 'lightcone/load-balancing'
import { fleet } from './scaler-follows-the-day.ts'

export default scenario({
  title:
    'Under chaos an autoscaler removes no server that is in use, and afterwards it finds the right size',
  nodes: {
    users: traffic({ to: ['lb'], arrivals: evenly(10), deadline: seconds(1) }),
    ...fleet({ every: seconds(1), startUp: ms(500), stabilisation: seconds(2) }),
  },
  storage: { persist: ms(1) },
  faults: [chaos()],
  healAt: seconds(15),
  until: seconds(25),
  holds: [
    onlyDrainedServersGo,
    sizeStaysWithin(2, 14),
    goodputRecovers(),
    eventually(
      'four servers do the work of two',
      autoscaler,
      each(({ size }) => size === 4 || `there are ${size}`),
    ),
  ],
})
