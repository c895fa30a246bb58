import { at, crash, delayMessages, ms, restart, scenario, seconds } from 'lightcone'
import { ensemble, expectEpochs, hasPromised, interruptDiscovery } from './expected-epochs.ts'

export default scenario({
  title: 'A leader steps down for a server with a later promise, and the next epoch exceeds both',
  ...ensemble,
  faults: [
    at(0, crash('n3')),
    ...interruptDiscovery([1, 2, 3]),
    // n1 and n3 establish epoch 1 while n2 is down.
    { when: hasPromised('n2', 3), fault: crash('n2', { lasts: seconds(1) }), delay: ms(50) },
    { when: hasPromised('n2', 3), fault: restart('n3'), delay: ms(100) },
    // n3's vote reaches n1 after their connection has closed, so n3 wins again.
    at(seconds(2), delayMessages({ type: 'notification', from: ['n3'], by: ms(5) })),
    // n3 chooses the next epoch with n1 alone, so it must remember n2's promise.
    at(0, delayMessages({ type: 'cEpoch', from: ['n2'], by: ms(50) })),
  ],
  until: seconds(4),
  holds: expectEpochs({ n1: [1, 4], n2: [1, 2, 3, 4], n3: [1, 3, 4] }, [1, 4]),
})
