import { constant, ms, scenario } from 'lightcone'
import { predict } from 'lightcone/course'
import { listReceived } from '../../what-happened.ts'
import { alice, bob } from './solution.ts'

export default predict({
  world: scenario({
    title: 'Alice says hello to Bob',
    nodes: { alice: alice(), bob: bob() },
    network: { latency: constant(ms(3)) },
    until: ms(20),
  }),
  truth: (run) => ({ aliceKnowsAfter: listReceived(run, 'alice')[0]!.at }),
})
