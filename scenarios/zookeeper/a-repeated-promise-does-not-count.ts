import {
  at,
  crash,
  delayMessages,
  ms,
  partitionOneWay,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { zab } from 'lightcone/zookeeper'
import { ensemble, expectEpochs, hasPromised } from './expected-epochs.ts'

export default scenario({
  title: 'A follower repeats its promise after a restart, and the leader needs a new epoch',
  ...ensemble,
  faults: [
    at(0, crash('n1', { lasts: seconds(1) })),
    // The first votes are sent at boot, before any fault applies.
    at(0, crash('n2', { lasts: ms(10) })),
    at(0, crash('n3', { lasts: ms(10) })),
    // n2's promise is lost. For all that n3 knows, it went to another leader of epoch 1.
    { when: hasPromised('n2', 1), fault: partitionOneWay(['n2'], ['n3'], { lasts: ms(10) }) },
    { when: hasPromised('n2', 1), fault: crash('n2', { lasts: ms(50) }) },
    // A copy of n3's vote brings n2 back to n3, which is still in discovery.
    at(
      0,
      delayMessages({
        type: 'notification',
        from: ['n3'],
        duplicate: true,
        by: ms(150),
        lasts: ms(20),
      }),
    ),
  ],
  until: seconds(2),
  holds: expectEpochs({ n1: [2], n2: [1, 2], n3: [1, 2] }, [2]),
  reaches: [
    sometimes('a leader stays in discovery after a response to its epoch', zab, (servers) =>
      servers.some(
        ({ role }) =>
          role.type === 'leading' &&
          role.phase === 'discovery' &&
          role.learners.some(({ lastZxid }) => lastZxid !== null),
      ),
    ),
  ],
})
