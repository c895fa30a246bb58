import { ms, scenario } from 'lightcone'
import { kafka, kafkaConsumer, oneOwnerForEachPartition } from 'lightcone/kafka'

const member = { topics: ['orders'], group: 'billing', protocol: 'kip-848' } as const

export default scenario({
  title: "A new member gets a partition at once, seconds before its owner's next heartbeat",
  nodes: {
    ...kafka({
      brokers: 1,
      topics: { orders: { partitions: 2 } },
      bug: 'assigns-before-revocation',
    }),
    owner: kafkaConsumer(member),
    newcomer: kafkaConsumer({ ...member, startAt: ms(500) }),
  },
  until: ms(600),
  violates: [oneOwnerForEachPartition],
})
