import { constant, ms, scenario } from 'lightcone'
import { predict } from 'lightcone/course'
import { listReceived } from '../../what-happened.ts'
import { anna, ben, carla, wall } from './solution.ts'

export default predict({
  world: scenario({
    title: 'Two painters, one wall, and a clock that is ahead',
    nodes: { wall: wall(), anna: anna(), ben: ben(), carla: carla() },
    network: { latency: constant(ms(2)) },
    clocks: { anna: { offset: ms(50) } },
    until: ms(80),
  }),
  truth: (run) => ({ carlaSees: listReceived(run, 'carla')[0]!.message.colour }),
})
