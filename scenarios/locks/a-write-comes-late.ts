import {
  clog,
  crash,
  everyWorkerHasItsTurns,
  guardedStore,
  type LockWorker,
  ms,
  mutualExclusionAtStore,
  scenario,
  seconds,
} from 'lightcone'
import { getLockService } from './lock-services.ts'

/** Matches once the worker `early` has sent `writes` of its ten writes. */
const hasWritten =
  (writes: number) =>
  ({ early }: { readonly early: LockWorker }) =>
    early.turn !== null && early.turn.left <= 10 - writes

export default scenario(
  { service: 'lease-lock', checksTokens: true },
  ({ service, checksTokens }) => {
    const { servers, worker } = getLockService(service)
    return {
      title:
        'A lock holder crashes, and its delayed writes arrive when another worker has the lock',
      nodes: {
        ...servers,
        early: worker({ turns: 1, thinkTime: [0, 0], writes: 10 }),
        late: worker({ turns: 1, thinkTime: [seconds(2), seconds(2)], writes: 20 }),
        store: guardedStore({ checksTokens }),
      },
      faults: [
        { when: hasWritten(2), fault: clog(['early'], ['store'], { lasts: ms(3_500) }) },
        { when: hasWritten(5), fault: crash('early') },
      ],
      healAt: seconds(6),
      until: seconds(12),
      holds: [mutualExclusionAtStore, everyWorkerHasItsTurns()],
    }
  },
)
