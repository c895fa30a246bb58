import { at, crash, delayMessages, each, eventually, ms, scenario } from 'lightcone'
import { type Range, rangeStore } from 'lightcone/ranges'
import {
  append,
  lead,
  merge,
  read,
  refusal,
  runScript,
  type Step,
  split,
} from './scripted-requests.ts'

const r1 = (version: number) => ['r1', version] as const
const r2 = (version: number) => ['r2', version] as const
const r3 = (version: number) => ['r3', version] as const
const frozen = refusal(r2(2), 'g', 'p')

const steps: Step[] = [
  // With leaders on different stores, the messages of a merge cross the network.
  [1_400, 'admin', lead(r1(1), 's1')],
  [1_400, 'admin', lead(r2(1), 's2')],
  [1_400, 'admin', lead(r3(1), 's2')],

  // The last request of ann is in r1, that of bob in r2, and only r2 knows cat.
  [1_500, 'ann', append(r2(1), 1, 'h')],
  [1_510, 'ann', append(r1(1), 2, 'a')],
  [1_520, 'bob', append(r1(1), 1, 'a')],
  [1_530, 'bob', append(r2(1), 2, 'h')],
  [1_540, 'cat', append(r2(1), 1, 'i')],

  // r3 is no neighbour of r1. Preparing and rolling back each raise the version once.
  [1_600, 'admin', merge(r1(1), r3(1))],
  [1_790, 'ann', read(r1(3), 'a', [2, 1])],

  // While its merge is pending, r2 does not serve, split, start another merge or absorb a range.
  [1_800, 'admin', merge(r2(1), r1(3))],
  [1_820, 'ann', append(r2(2), 3, 'h', frozen)],
  [1_830, 'admin', split(r2(2))],
  [1_840, 'admin', merge(r2(2), r3(1))],
  [1_850, 'admin', merge(r3(1), r2(2))],
  [2_050, 'ann', read(r2(2), 'h', frozen)],
  [2_060, 'ann', read(r3(3), 'q', [])],

  // r1 has absorbed r2 with its clients' last requests. r2 has ended, and obeys no order.
  [2_600, 'bob', append(r1(4), 2, 'h')],
  [2_610, 'bob', read(r1(4), 'h', [1, 2])],
  [2_620, 'admin', merge(r2(2), r3(3))],
  [2_630, 'bob', read(r2(2), 'h', frozen)],

  // A neighbour refuses a merge that names its old version, and accepts its current one.
  [2_700, 'admin', merge(r3(3), r1(3))],
  [2_900, 'ann', read(r3(5), 'q', [])],
  [2_950, 'admin', merge(r1(4), r3(5))],
  [3_150, 'ann', read(r3(6), 'a', [2, 1])],

  // s3 was down throughout, and learns from the other stores' tombstones that r1 has ended.
  [5_200, 'ann', { ...read(r1(1), 'a', 'unknownRange'), to: 's3' }],
]

const script = runScript({ splits: ['g', 'p'] }, steps)

const everyStoreHasTombstones = eventually(
  'every store has tombstones of the merged ranges',
  rangeStore,
  each(({ over }) => ('r1' in over && 'r2' in over) || `it has only [${Object.keys(over)}]`),
)

export default scenario({
  title: 'The source of a merge is frozen until exactly one neighbour absorbs or refuses it',
  ...script,
  faults: [
    at(ms(10), crash('s3', { lasts: ms(4_300) })),
    at(ms(1_600), delayMessages({ type: 'merged', duplicate: true, by: ms(1), lasts: ms(150) })),
    at(
      ms(1_800),
      delayMessages({
        type: 'takeOver',
        where: ({ source }) => (source as Range).id === 'r2',
        by: ms(400),
        lasts: ms(400),
      }),
    ),
    // The first response is late, so r1 must confirm the merge again when r2 repeats its request.
    at(ms(2_100), delayMessages({ type: 'merged', count: 1, by: ms(1_000), lasts: ms(400) })),
    // s1 restarts before it has removed its replica of r1.
    at(ms(3_500), crash('s1', { lasts: ms(10) })),
  ],
  healAt: ms(4_400),
  until: ms(5_600),
  holds: [...script.holds, everyStoreHasTombstones],
})
