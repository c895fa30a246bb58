import { constant, eventually, ms, scenario, seconds } from 'lightcone'
import { breakIt } from 'lightcone/course'
import { coordinator, participant } from '../../editions/two-phase-commit.ts'

export default breakIt({
  fewest: 1,
  world: (faults) =>
    scenario({
      title: 'Three participants wait for a decision',
      nodes: {
        coordinator: coordinator(),
        alice: participant(),
        bob: participant(),
        carol: participant(),
      },
      network: { latency: constant(ms(5)) },
      faults,
      until: seconds(1),
      holds: [
        eventually('all have decided', participant, (all, nodes) => {
          const waiting = all.flatMap(({ log }, index) =>
            ['commit', 'abort'].includes(log.at(-1)!) || !nodes[index]!.up
              ? []
              : [nodes[index]!.id],
          )
          return waiting.length === 0 || `still in doubt: ${waiting.join(', ')}`
        }),
      ],
    }),
})
