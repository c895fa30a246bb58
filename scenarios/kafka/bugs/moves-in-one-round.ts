import { constant, ms, scenario, seconds } from 'lightcone'
import { kafka, kafkaConsumer, oneOwnerForEachPartition } from 'lightcone/kafka'

const member = {
  topics: ['orders'],
  group: 'billing',
  protocol: 'cooperative',
  bug: 'moves-in-one-round',
} as const

export default scenario({
  title: 'A new member is assigned a partition before its owner learns of the revocation',
  nodes: {
    ...kafka({
      brokers: 1,
      topics: { orders: { partitions: 2 } },
      groupSessionTimeout: seconds(1),
      initialRebalanceDelay: 0,
    }),
    owner: kafkaConsumer(member),
    newcomer: kafkaConsumer({ ...member, startAt: ms(500) }),
  },
  network: { links: { 'b1>owner': { latency: constant(ms(10)) } } },
  until: ms(800),
  violates: [oneOwnerForEachPartition],
})
