import {
  chaos,
  cluster,
  linearizable,
  ms,
  registerModel,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { chubby, chubbyFileClient, chubbySafety, everyFileOperationReturns } from 'lightcone/chubby'

const cell = ['c1', 'c2', 'c3', 'c4', 'c5']

export default scenario({
  title: 'Files stay linearizable under chaos, despite master failovers and client caches',
  nodes: {
    ...cluster(5, chubby({ lease: ms(800), longLease: ms(800), masterLease: ms(300) }), 'c'),
    ...cluster(
      3,
      chubbyFileClient({
        servers: cell,
        operations: 25,
        gracePeriod: seconds(2),
        retryEvery: ms(100),
      }),
      'client',
    ),
  },
  faults: [chaos()],
  healAt: seconds(6),
  until: seconds(11),
  holds: [...chubbySafety, linearizable(registerModel()), everyFileOperationReturns()],
  reaches: [
    sometimes('a read is answered from a copy'),
    sometimes('all sessions know the new master'),
  ],
})
