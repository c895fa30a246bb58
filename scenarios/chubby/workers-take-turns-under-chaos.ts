import {
  chaos,
  cluster,
  everyWorkerHasItsTurns,
  fencingTokensIncrease,
  guardedStore,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  oneHolderAtATime,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { chubby, chubbyLock, chubbySafety } from 'lightcone/chubby'

const cell = ['c1', 'c2', 'c3', 'c4', 'c5']
const worker = lockWorker(chubbyLock)
const service = {
  servers: cell,
  lockDelay: seconds(1),
  gracePeriod: seconds(2),
  retryEvery: ms(100),
}

export default scenario({
  title: 'Workers with a Chubby lock get exclusive access to a store under chaos',
  nodes: {
    ...cluster(5, chubby({ lease: ms(800), longLease: ms(800), masterLease: ms(300) }), 'c'),
    ...cluster(3, worker({ service, store: 'store' }), 'worker'),
    store: guardedStore(),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(18),
  holds: [
    ...chubbySafety,
    oneHolderAtATime,
    fencingTokensIncrease,
    mutualExclusionAtStore,
    everyWorkerHasItsTurns(),
  ],
  reaches: [sometimes('a session is in jeopardy'), sometimes('a session ends')],
})
