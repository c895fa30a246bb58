import { always, cluster, ms, scenario, sometimes, uniform } from 'lightcone'
import { repair } from 'lightcone/course'
import type * as solution from './solution.ts'

export default repair<typeof solution>({
  world: ({ member }) =>
    scenario({
      title: 'Four members elect a leader',
      nodes: cluster(4, member()),
      network: { latency: uniform(ms(1), ms(10)) },
      until: ms(60),
      holds: [
        always('there is one leader at the most', member, (members) => {
          const leaders = members.filter(({ leads }) => leads).length
          return leaders <= 1 || `there are ${leaders}`
        }),
      ],
      reaches: [
        sometimes('there is a leader', member, (members) => members.some(({ leads }) => leads)),
      ],
    }),
  seeds: 100,
})
