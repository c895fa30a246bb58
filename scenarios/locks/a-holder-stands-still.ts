import {
  everyWorkerHasItsTurns,
  guardedStore,
  mutualExclusionAtStore,
  pause,
  scenario,
  seconds,
} from 'lightcone'
import { earlyHasTheLock, getLockService } from './lock-services.ts'

export default scenario(
  { service: 'lease-lock', checksTokens: true },
  ({ service, checksTokens }) => {
    const { servers, worker } = getLockService(service)
    return {
      title: 'A lock holder pauses, and resumes when another worker has the lock',
      nodes: {
        ...servers,
        early: worker({ turns: 1, thinkTime: [0, 0], writes: 40 }),
        late: worker({ turns: 1, thinkTime: [seconds(2), seconds(2)], writes: 20 }),
        store: guardedStore({ checksTokens }),
      },
      faults: [{ when: earlyHasTheLock, fault: pause('early', { lasts: seconds(4) }) }],
      healAt: seconds(6),
      until: seconds(12),
      holds: [mutualExclusionAtStore, everyWorkerHasItsTurns()],
    }
  },
)
