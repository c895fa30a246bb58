import { at, cluster, ms, pause, scenario } from 'lightcone'
import { kafka, kafkaConsumer, oneOwnerForEachPartition } from 'lightcone/kafka'

const member = kafkaConsumer({
  topics: ['orders'],
  group: 'billing',
  protocol: 'cooperative',
  bug: 'believes-every-generation',
})

export default scenario({
  title: 'An expelled member rejoins and claims a partition that has long since been reassigned',
  nodes: {
    ...kafka({
      brokers: 1,
      topics: { orders: { partitions: 3 } },
      groupSessionTimeout: ms(500),
      initialRebalanceDelay: ms(50),
    }),
    ...cluster(2, member, 'member'),
  },
  faults: [at(ms(450), pause('member1', { lasts: ms(700) }))],
  until: ms(1_300),
  violates: [oneOwnerForEachPartition],
})
