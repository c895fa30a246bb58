import { at, constant, ms, partitionOneWay, scenario } from 'lightcone'
import { predict } from 'lightcone/course'
import { listReceived } from '../../what-happened.ts'
import { bank, shop } from './solution.ts'

export default predict({
  world: scenario({
    title: 'A shop pays, and the answers of the bank are lost',
    nodes: { shop: shop(), bank: bank() },
    network: { latency: constant(ms(5)) },
    faults: [at(0, partitionOneWay(['bank'], ['shop'], { lasts: ms(40) }))],
    until: ms(200),
  }),
  truth: (run) => ({ bookedInTheEnd: 10 * listReceived(run, 'bank').length }),
})
