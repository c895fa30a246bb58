import { constant, mean, ms, percent, scenario } from 'lightcone'
import { type Acks, kafka, kafkaConsumer, kafkaProducer } from 'lightcone/kafka'

export default scenario({ delay: 100, rate: 40 }, ({ delay, rate }) => {
  // One record per batch, so that the limit of five batches in flight matters at a rate that is
  // cheap to simulate.
  const producer = (acks: Acks) =>
    kafkaProducer({
      topic: 'orders',
      acks,
      rate,
      records: 3 * rate,
      batchSize: 1,
      measure: `acks=${acks}`,
    })
  return {
    title: 'A slow follower delays acks=all and all consumers, but not acks=0 or acks=1',
    nodes: {
      ...kafka({ topics: { orders: { minInsyncReplicas: 2 } } }),
      none: producer(0),
      one: producer(1),
      all: producer('all'),
      consumer: kafkaConsumer({ topics: ['orders'], measure: 'consumer' }),
    },
    network: { latency: constant(ms(1)), links: { 'b1>b3': { latency: constant(ms(1 + delay)) } } },
    measures: { warmUp: ms(500) },
    until: ms(1_400),
    holds: [
      mean('acks=0 waits for nobody', 'acks=0 latency', { below: ms(1) }),
      mean('acks=1 takes a round trip', 'acks=1 latency', { near: ms(2), within: percent(10) }),
      mean('acks=all waits for the slowest', 'acks=all latency', { above: ms(3 + delay) }),
      mean('so do consumers', 'consumer end to end', { above: ms(3 + delay) }),
    ],
  }
})
