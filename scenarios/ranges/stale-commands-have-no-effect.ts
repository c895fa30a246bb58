import { at, crash, ms, scenario } from 'lightcone'
import {
  append,
  command,
  lead,
  locate,
  merge,
  move,
  read,
  refusal,
  runScript,
  type Step,
  split,
} from './scripted-requests.ts'

const r1 = ['r1', 1] as const
const r2 = ['r2', 1] as const
const left = ['r1', 2] as const
const right = ['r1.2', 2] as const

const prepare = (transaction: string) => ({ f: 'prepare', key: 'd', transaction })
const abort = (transaction: string) => ({ f: 'abort', key: 'd', transaction })
const commit = (transaction: string) => ({
  f: 'commit',
  key: 'd',
  transaction,
  value: [transaction],
})

const steps: Step[] = [
  // Neither a retry nor a late duplicate is applied again.
  [1_500, 'ann', append(r1, 1, 'b')],
  [1_510, 'ann', append(r1, 1, 'b')],
  [1_520, 'ann', append(r1, 2, 'b')],
  [1_530, 'ann', append(r1, 1, 'b')],
  [1_540, 'ann', read(r1, 'b', [1, 2])],

  // Only the transaction that holds a lock can prepare again, commit or abort.
  [1_600, 'ann', command(r1, 3, prepare('t1'), [])],
  [1_610, 'ann', command(r1, 4, prepare('t1'), [])],
  [1_620, 'bob', command(r1, 1, commit('t2'))],
  [1_630, 'bob', command(r1, 2, abort('t2'))],
  [1_640, 'bob', command(r1, 3, prepare('t2'), null)],
  [1_650, 'bob', read(r1, 'd', [])],
  [1_660, 'ann', command(r1, 5, commit('t1'))],

  // The first order splits at d. The next three requests arrive before the split is applied, so
  // their version is still current. By then a is written, so the second order would split at b.
  [1_700, 'ann', append(r1, 6, 'a')],
  [1_703, 'admin', split(r1)],
  [1_705, 'admin', split(r1)],
  [1_706, 'admin', merge(r1, r2)],
  [1_706, 'bob', append(r1, 4, 'b', refusal(left, '', 'd'))],
  [2_000, 'bob', read(left, 'b', [1, 2])],
  [2_010, 'bob', read(r1, 'b', refusal(left, '', 'd'))],
  [2_020, 'bob', read(left, 'd', refusal(left, '', 'd'))],
  [2_030, 'bob', read(right, 'd', ['t1'])],
  [2_040, 'admin', merge(right, left)],

  // A range does not split at its start.
  [2_100, 'ann', append(r2, 7, 'p')],
  [2_110, 'admin', split(r2)],
  [2_120, 'ann', read(r2, 'p', [7])],

  // Neither an earlier move nor one for another version replaces a pending move.
  [2_150, 'admin', lead(r2, 's3')],
  [2_200, 'admin', move(r2, 2, ['s2', 's3'])],
  [2_201, 'admin', move(r2, 1, ['s1', 's3'])],
  [2_202, 'admin', move(['r2', 0], 3, ['s1', 's3'])],
  [2_400, 'admin', locate('p', ['s2', 's3'])],

  // Nor does an earlier move undo one that has removed its leader.
  [2_410, 'admin', move(r2, 5, ['s1', 's2'])],
  [3_400, 'admin', move(r2, 4, ['s1', 's2', 's3'])],
  [4_200, 'admin', locate('p', ['s1', 's2'])],

  // A move that only removes a member waits for the split that follows its order.
  [4_210, 'admin', lead(['r1', 4], 's1')],
  [4_250, 'admin', move(['r1', 4], 6, ['s1', 's2'])],
  [4_251, 'admin', split(['r1', 4])],
  [4_500, 'ann', read(['r1.5', 5], 'd', ['t1'])],
]

export default scenario({
  title: 'Retries, stale orders and the commands of a transaction without the lock have no effect',
  ...runScript({ splits: ['p'] }, steps),
  // s3 replays the split after it has removed the split-off range, and must not create it again.
  faults: [at(ms(3_400), crash('s3', { lasts: ms(10) }))],
  healAt: ms(3_500),
  until: ms(4_800),
})
