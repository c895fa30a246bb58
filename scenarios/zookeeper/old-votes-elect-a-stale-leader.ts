import { at, cluster, crash, delayMessages, ms, scenario, seconds, sometimes } from 'lightcone'
import { zab, zabInvariants, zookeeperCluster, zookeeperStoreClient } from 'lightcone/zookeeper'

const { nodes, client, liveness } = zookeeperCluster({
  tick: ms(100),
  finalizeWait: ms(30),
})

/** The votes of n2 in the first election, which n3 wins, reach a server a second time. */
const repeatVotes = (to: string, by: number) =>
  at(
    0,
    delayMessages({
      type: 'zab.notification',
      from: ['n2'],
      to: [to],
      duplicate: true,
      by,
      lasts: ms(100),
    }),
  )

export default scenario({
  title: 'Old votes elect a server that has missed an epoch, and discovery keeps it from leading',
  nodes: {
    ...nodes,
    ...cluster(1, zookeeperStoreClient({ ...client, operations: 10 }), 'c'),
  } as typeof nodes,
  faults: [
    repeatVotes('n3', ms(3_050)),
    repeatVotes('n1', ms(3_250)),
    at(ms(200), crash('n3', { lasts: ms(2_800) })),
    at(ms(2_900), crash('n1', { lasts: ms(300) })),
    at(ms(2_900), crash('n2')),
  ],
  healAt: seconds(4),
  until: seconds(8),
  holds: [...zabInvariants, ...liveness],
  reaches: [
    sometimes('a server that has missed an epoch wins an election', zab, (servers) =>
      servers.some(
        ({ role, currentEpoch }) =>
          role.type === 'leading' && servers.some((other) => other.currentEpoch > currentEpoch),
      ),
    ),
  ],
})
