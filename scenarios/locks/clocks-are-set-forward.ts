import {
  clockJump,
  everyWorkerHasItsTurns,
  guardedStore,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { earlyHasTheLock, getLockService } from './lock-services.ts'

export default scenario(
  { service: 'lease-lock', checksTokens: true },
  ({ service, checksTokens }) => {
    const { servers, worker } = getLockService(service)
    return {
      title: 'The clocks of all servers jump forward while a worker has the lock',
      nodes: {
        ...servers,
        early: worker({ turns: 1, thinkTime: [0, 0], writes: 15 }),
        late: worker({ turns: 1, thinkTime: [seconds(2), seconds(2)], writes: 20 }),
        store: guardedStore({ checksTokens }),
      },
      faults: [
        ...(['s1', 's2', 's3'] as const).map((id) => ({
          when: earlyHasTheLock,
          fault: clockJump(id, seconds(10)),
        })),
      ],
      healAt: seconds(6),
      until: seconds(12),
      holds: [mutualExclusionAtStore, everyWorkerHasItsTurns()],
    }
  },
)
