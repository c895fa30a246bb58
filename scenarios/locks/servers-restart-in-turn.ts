import {
  at,
  crash,
  everyWorkerHasItsTurns,
  guardedStore,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { getLockService } from './lock-services.ts'

export default scenario(
  { service: 'lease-lock', checksTokens: true },
  ({ service, checksTokens }) => {
    const { servers, worker } = getLockService(service)
    return {
      title: 'The servers of a lock restart, one after the other, while a worker has it',
      nodes: {
        ...servers,
        early: worker({ turns: 1, thinkTime: [0, 0], writes: 15 }),
        late: worker({ turns: 1, thinkTime: [seconds(2), seconds(2)], writes: 20 }),
        store: guardedStore({ checksTokens }),
      },
      faults: [
        ...(['s1', 's2', 's3'] as const).map((id, index) =>
          at(ms(1_500 + 700 * index), crash(id, { lasts: ms(100) })),
        ),
      ],
      healAt: seconds(6),
      until: seconds(12),
      holds: [mutualExclusionAtStore, everyWorkerHasItsTurns()],
    }
  },
)
