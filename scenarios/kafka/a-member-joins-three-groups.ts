import { intactLogs, ms, scenario, seconds, sometimes } from 'lightcone'
import {
  type GroupProtocol,
  groupsConverge,
  kafka,
  kafkaConsumer,
  kafkaProducer,
  oneOwnerForEachPartition,
} from 'lightcone/kafka'

const member = (protocol: GroupProtocol, startAt = 0) =>
  kafkaConsumer({ topics: ['orders'], group: protocol, protocol, startAt })

const revokes = (group: GroupProtocol, partitions: number) =>
  sometimes(
    `${group}: the first member gives up ${partitions} of 3 partitions`,
    kafkaConsumer,
    (consumers) =>
      consumers.some(
        ({ membership, revoked }) => membership?.group === group && revoked === partitions,
      ),
  )

export default scenario({
  title:
    'A second member joins: an eager group stops all partitions, the other two only the one that moves',
  nodes: {
    ...kafka({
      brokers: 1,
      topics: { orders: { partitions: 3 } },
      groupSessionTimeout: seconds(2),
      initialRebalanceDelay: 0,
    }),
    producer: kafkaProducer({ topic: 'orders', records: 6, thinkTime: [ms(150), ms(250)] }),
    eager1: member('eager'),
    eager2: member('eager', ms(800)),
    cooperative1: member('cooperative'),
    cooperative2: member('cooperative', ms(800)),
    modern1: member('kip-848'),
    modern2: member('kip-848', ms(800)),
  },
  until: ms(1_700),
  holds: [oneOwnerForEachPartition, groupsConverge, intactLogs({ drained: true })],
  reaches: [revokes('eager', 3), revokes('cooperative', 1), revokes('kip-848', 1)],
})
