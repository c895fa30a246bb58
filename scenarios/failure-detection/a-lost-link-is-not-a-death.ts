import {
  always,
  at,
  cluster,
  each,
  ms,
  partitionOneWay,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { standingOf, swim } from 'lightcone/failure-detection'

export default scenario({
  title: 'A link between two members fails, and indirect probes prevent any suspicion',
  nodes: cluster(5, swim({ period: ms(200) })),
  faults: [at(ms(1), partitionOneWay(['n1'], ['n2']))],
  until: seconds(5),
  holds: [
    always(
      'nobody is suspected',
      swim,
      each((state) => ['n1', 'n2'].every((member) => standingOf(state, member) === 'alive')),
    ),
  ],
  reaches: [sometimes('others are asked to try')],
})
