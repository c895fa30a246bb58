import { at, crash, delayMessages, ms, restart, scenario, seconds, sometimes } from 'lightcone'
import { zab } from 'lightcone/zookeeper'
import { ensemble, expectEpochs, hasPromised, interruptDiscovery } from './expected-epochs.ts'

export default scenario({
  title: 'A server with a later promise refuses the epoch of a leader that is still synchronizing',
  ...ensemble,
  faults: [
    at(0, crash('n3')),
    ...interruptDiscovery([1, 2, 3]),
    // n1 and n3 begin epoch 1 while n2 is down, and n2 returns before n3 is established.
    { when: hasPromised('n2', 3), fault: crash('n2'), delay: ms(50) },
    { when: hasPromised('n2', 3), fault: restart('n3'), delay: ms(100) },
    { when: hasPromised('n1', 1), fault: restart('n2') },
    at(0, delayMessages({ type: 'ackLd', by: ms(30), count: 1 })),
    // n3's vote reaches n1 after their connection has closed, so n3 wins again.
    at(seconds(2), delayMessages({ type: 'notification', from: ['n3'], by: ms(5) })),
  ],
  until: seconds(4),
  holds: expectEpochs({ n1: [1, 4], n2: [1, 2, 3, 4], n3: [1, 3, 4] }, [1, 4]),
  reaches: [
    sometimes('a leader offers its epoch to a server with a later promise', zab, (servers) =>
      servers.some(
        ({ role, acceptedEpoch }) =>
          role.type === 'leading' &&
          role.phase === 'synchronization' &&
          role.learners.some((learner) => learner.acceptedEpoch > acceptedEpoch),
      ),
    ),
  ],
})
