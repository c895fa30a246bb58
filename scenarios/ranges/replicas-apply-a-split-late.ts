import { at, crash, delayMessages, ms, scenario, sometimes } from 'lightcone'
import { commitIndexGrows } from 'lightcone/raft'
import { append, lead, move, read, runScript, type Step, split } from './scripted-requests.ts'

// r1 begins on s1, s2 and s3, and r2 on s2, s3 and s4.
const r1 = ['r1', 1] as const
const r2 = ['r2', 1] as const

// r2.2 compacts its log, so a replica that returned to the state of the split would lose writes.
const snapshotThreshold = 12
const writes = Array.from(
  { length: snapshotThreshold },
  (_, index): Step => [1_750 + 10 * index, 'bob', append(['r2.2', 2], index + 1, 'r')],
)

const steps: Step[] = [
  [1_400, 'admin', lead(r1, 's1')],
  [1_400, 'admin', lead(r2, 's2')],
  [1_500, 'ann', append(r1, 1, 'a')],
  [1_510, 'ann', append(r1, 2, 'b')],
  [1_520, 'ann', append(r2, 3, 'q')],
  [1_600, 'admin', split(r1)],
  [1_600, 'admin', split(r2)],
  // This entry makes s3 apply the split after the vote request of r2.2, and before its snapshot.
  [1_605, 'ann', append(['r2', 2], 4, 'p')],
  [1_700, 'admin', move(['r2', 2], 1, ['s2', 's4', 's5'])],
  ...writes,
  [4_000, 'ann', read(['r1.2', 2], 'b', [2])],
  [4_010, 'ann', read(['r2.2', 2], 'q', [3])],
]

const script = runScript({ servers: 5, splits: ['p'], snapshotThreshold }, steps)

export default scenario({
  title: 'Replicas that apply a split late begin the new range with the same members and keys',
  ...script,
  faults: [
    // s1 crashes after it has asked for votes in r1.2, so the other replicas exist but are empty.
    at(ms(1_607), crash('s1', { lasts: ms(2_500) })),
    // s4 applies the split of r2 together with the move, before any message from r2.2 arrives.
    at(ms(1_550), crash('s4', { lasts: ms(700) })),
    at(
      ms(2_200),
      delayMessages({
        to: ['s4'],
        where: ({ part }) => part === 'r2.2',
        by: ms(400),
        lasts: ms(400),
      }),
    ),
  ],
  healAt: ms(4_100),
  until: ms(4_500),
  holds: [...script.holds, commitIndexGrows],
  reaches: [sometimes('a replica starts from its own split')],
})
