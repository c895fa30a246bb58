import { at, crash, ms, restart, scenario, seconds } from 'lightcone'
import { ensemble, expectEpochs, hasPromised, interruptDiscovery } from './expected-epochs.ts'

export default scenario({
  title: "A new leader's epoch exceeds its own promise and that of its follower",
  ...ensemble,
  faults: [
    at(0, crash('n3')),
    ...interruptDiscovery([1, 2]),
    // n3, which has promised nothing, wins the next election.
    { when: hasPromised('n2', 2), fault: restart('n3'), delay: ms(100) },
  ],
  until: seconds(3),
  holds: expectEpochs({ n1: [3], n2: [1, 2, 3], n3: [3] }, [3]),
})
