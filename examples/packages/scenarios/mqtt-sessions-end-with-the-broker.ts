import { at, crash, ms, scenario, seconds } from 'lightcone'
import { atLeastOnce, nodes } from '../messaging.ts'

/**
 * Not a bug: the default store is in memory. Messages are dropped until the subscriber notices the
 * crash and subscribes again.
 */
export default scenario({
  title: 'A crash of aedes loses messages that it acknowledges afterwards',
  nodes: nodes(1),
  faults: [at(ms(300), crash('broker', { lasts: ms(10) }))],
  healAt: seconds(4),
  until: seconds(9),
  violates: [atLeastOnce],
})
