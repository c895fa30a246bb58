import { always, alwaysStep, cluster, ms, scenario, sometimes, uniform } from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as solution from './solution.ts'

export default fillIn<typeof solution>({
  world: ({ friend }) =>
    scenario({
      title: 'Friends write letters, and count',
      nodes: cluster(3, friend(), 'friend'),
      network: { latency: uniform(ms(1), ms(10)) },
      until: ms(100),
      holds: [
        always('a letter is read later than it was sent', friend, (friends) => {
          const violating = friends.find(({ last }) => last !== null && last.readAt <= last.sentAt)
          return (
            violating === undefined ||
            `sent at ${violating.last!.sentAt}, and read at ${violating.last!.readAt}`
          )
        }),
        alwaysStep(
          'time goes forward',
          friend,
          ({ time }) => time,
          (before, after) => after >= before || `it was ${before}, and then ${after}`,
        ),
      ],
      reaches: [
        sometimes('a letter is read', friend, (friends) =>
          friends.some(({ last }) => last !== null),
        ),
      ],
    }),
  seeds: 100,
})
