import { constant, defineNode, ms, scenario } from 'lightcone'
import { breakIt } from 'lightcone/course'
import { allowOnly } from '../../fault-rules.ts'
import { heart, trustsInTime } from '../suspicions.ts'

const watcher = defineNode<{ suspects: boolean }, { type: 'beat' }>('watcher', {
  initial: () => ({ suspects: false }),
  boot: (_state, ctx) => ctx.after(ms(30), 'silence'),
  on: {
    beat(state, _message, ctx) {
      state.suspects = false
      ctx.after(ms(30), 'silence')
    },
  },
  timeout: {
    silence(state) {
      state.suspects = true
    },
  },
})

export default breakIt({
  world: (faults) =>
    scenario({
      title: 'A watcher monitors a node that never crashes',
      nodes: { heart: heart(), watcher: watcher() },
      network: { latency: constant(ms(2)) },
      faults: allowOnly(['network', 'pauses', 'clocks'], faults),
      until: ms(300),
      holds: [trustsInTime('a running node is not suspected', watcher, 'watcher', 0)],
    }),
  fewest: 1,
})
