import { at, delayMessages, ms, scenario, seconds, sometimes } from 'lightcone'
import { rangeCluster } from 'lightcone/ranges'

const steps = [
  // r1 and r2 try to merge into each other, and both are refused.
  { at: ms(1_500), type: 'merge', key: 'a', into: 'h' },
  { at: ms(1_500), type: 'merge', key: 'h', into: 'a' },
  // r2 absorbs r1, and is merged into r3 before r1 knows. Only r2's tombstone can then tell it.
  { at: seconds(2), type: 'merge', key: 'a', into: 'h' },
  { at: ms(2_500), type: 'merge', key: 'h', into: 'q' },
] as const
const { nodes, safety, liveness } = rangeCluster({ splits: ['g', 'p'], placement: { steps } })

export default scenario({
  title: 'A merge ends although an old refusal arrives again, and its target is merged away',
  nodes,
  faults: [
    at(ms(1_500), delayMessages({ type: 'merged', duplicate: true, by: ms(700), lasts: ms(400) })),
    at(
      seconds(2),
      delayMessages({
        type: 'merged',
        where: ({ source }) => source === 'r1',
        by: seconds(2),
        lasts: seconds(1),
      }),
    ),
  ],
  healAt: ms(3_500),
  until: seconds(5),
  holds: [...safety, ...liveness],
  reaches: [sometimes('a merge is given up'), sometimes('a range is merged')],
})
