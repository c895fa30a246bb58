import {
  chaos,
  cluster,
  crashes,
  defineNode,
  eventually,
  intactLogs,
  ms,
  type Part,
  part,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import {
  groupsConverge,
  type KafkaApplicationMessage,
  type KafkaConsumer,
  type KafkaProducer,
  kafkaCluster,
  kafkaConsumer,
  kafkaProducer,
} from 'lightcone/kafka'

const kafka = kafkaCluster({
  topics: { orders: { partitions: 2, minInsyncReplicas: 2 }, invoices: { minInsyncReplicas: 2 } },
  sessionTimeout: seconds(1),
  // Flush every write, so that any broker may crash.
  flushInterval: 0,
  groupSessionTimeout: ms(1_500),
  initialRebalanceDelay: 0,
})
const client = { ...kafka.client, requestTimeout: seconds(1), retryBackoff: ms(50) }
const orderCount = 12

type Context = Parameters<Part<unknown>['ask']>[1]

/** The end of a batch of orders. Only its last invoice carries it. */
type BatchEnd = { readonly partition: string; readonly offset: number } | null

/** Consumes orders and produces invoices. It acknowledges a batch once its invoices are stored. */
const orders: Part<KafkaConsumer> = part('orders', kafkaConsumer, {
  options: () => ({ ...client, topics: ['orders'], group: 'billing', manualAck: true }),
  answered(state: object, answer: KafkaApplicationMessage, ctx: Context) {
    if (answer.type !== 'records') return
    const { partition, records } = answer
    for (const { offset, value } of records) {
      const end: BatchEnd = offset === records.at(-1)!.offset ? { partition, offset } : null
      invoices.ask(state, ctx, { type: 'send', value }, end)
    }
  },
})

// A partition stores a producer's records in order, so the last `sent` covers the whole batch.
const invoices: Part<KafkaProducer> = part('invoices', kafkaProducer, {
  options: () => ({ ...client, topic: 'invoices' }),
  answered(state: object, answer: KafkaApplicationMessage, ctx: Context, end: BatchEnd) {
    if (answer.type === 'sent' && end !== null)
      orders.ask(state, ctx, { type: 'recordsProcessed', ...end })
  },
})

const biller = defineNode<object, never>('biller', {
  initial: () => ({}),
  parts: [orders, invoices],
})

/** Commits each batch as soon as `answered` has handled it. */
const inbox = part('inbox', kafkaConsumer, {
  options: () => ({ ...client, topics: ['invoices'], group: 'audit' }),
  answered({ seen }: { seen: unknown[] }, answer: KafkaApplicationMessage) {
    if (answer.type === 'records') seen.push(...answer.records.map(({ value }) => value))
  },
})

const auditor = defineNode<{ seen: unknown[] }, never>('auditor', {
  initial: () => ({ seen: [] }),
  persistent: ['seen'],
  parts: [inbox],
})

export default scenario({
  title: 'Nodes with a consumer and a producer as parts lose no record, although they crash',
  nodes: {
    ...kafka.nodes,
    shop: kafkaProducer({
      ...client,
      topic: 'orders',
      records: orderCount,
      thinkTime: [0, ms(600)],
    }),
    ...cluster(2, biller(), 'biller'),
    auditor: auditor(),
  },
  faults: [
    chaos({ lastFor: [ms(10), seconds(2)] }),
    crashes({
      nodes: ['biller1', 'biller2', 'auditor'],
      atMost: 3,
      every: ms(800),
      downFor: [ms(10), ms(500)],
    }),
  ],
  healAt: seconds(4),
  until: seconds(12),
  holds: [
    ...kafka.safety,
    ...kafka.liveness,
    groupsConverge,
    intactLogs({ drained: true }),
    eventually(
      'every order is invoiced',
      auditor,
      (auditors) => new Set(auditors[0]!.seen).size === orderCount,
    ),
  ],
  reaches: [sometimes('a member is expelled')],
})
