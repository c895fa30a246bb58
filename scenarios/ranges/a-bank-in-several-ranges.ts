import {
  chaos,
  cluster,
  linearizable,
  ms,
  percent,
  scenario,
  seconds,
  sometimes,
  uniform,
} from 'lightcone'
import { raftSafety } from 'lightcone/raft'
import {
  bankModel,
  eachKeyHasOneRange,
  everyTransferReturns,
  placementDriver,
  rangeBank,
  rangeStore,
} from 'lightcone/ranges'

const stores = ['s1', 's2', 's3'] as const
const driver = 'driver'
const accounts = { ann: 50, bob: 50, pia: 50, zoe: 50 }

export default scenario({
  title:
    "Two-phase commit conserves a bank's money while the ranges of its accounts split and merge",
  nodes: {
    ...cluster(3, rangeStore({ driver, splits: ['n'] }), 's'),
    driver: placementDriver({ stores, draws: 8 }),
    ...cluster(3, rangeBank({ driver, accounts, operations: 4 }), 'c'),
  },
  network: { latency: uniform(ms(1), ms(5)), loss: percent(1) },
  faults: [chaos({ every: ms(500) })],
  healAt: seconds(2),
  until: seconds(6),
  holds: [
    ...raftSafety,
    eachKeyHasOneRange,
    linearizable(bankModel(accounts)),
    everyTransferReturns({ within: seconds(4) }),
  ],
  reaches: [sometimes('a transaction is aborted'), sometimes('a range is merged')],
})
