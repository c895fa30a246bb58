import {
  always,
  type Context,
  cluster,
  constant,
  defineNode,
  each,
  ms,
  part,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { type ZookeeperAnswer, zookeeper, zookeeperClient } from 'lightcone/zookeeper'

interface Reader {
  /** Whether the znode existed, for each read. */
  found: boolean[]
}

type Message = { type: 'written' }

const path = '/news'

const writerSession = part('session', zookeeperClient, {
  options: () => ({ servers: ['n3'] }),
  // This message bypasses ZooKeeper, which therefore guarantees no order between the two clients.
  answered: (_state: object, _answer: ZookeeperAnswer, ctx: Context<Message>) =>
    ctx.send('reader', { type: 'written' }),
})

const writer = defineNode<object, Message, object, 'write'>('writer', {
  initial: () => ({}),
  parts: [writerSession],
  boot: (_state, ctx) => ctx.after(seconds(2), 'write'),
  timeout: {
    write: (state, ctx) => writerSession.ask(state, ctx, { type: 'create', path, data: '' }),
  },
})

const readerSession = part('session', zookeeperClient, {
  options: () => ({ servers: ['n1'] }),
  answered({ found }: Reader, answer: ZookeeperAnswer) {
    if (answer.type === 'done' && answer.request.type === 'exists')
      found.push(answer.value !== null)
  },
})

const reader = defineNode<Reader, Message>('reader', {
  initial: () => ({ found: [] }),
  parts: [readerSession],
  on: {
    written(state, _message, ctx) {
      for (const type of ['exists', 'sync', 'exists']) readerSession.ask(state, ctx, { type, path })
    },
  },
})

export default scenario({
  title:
    'A client that was told of a write misses it at a server that lags, and finds it after a sync',
  nodes: { ...cluster(3, zookeeper()), writer: writer(), reader: reader() },
  network: { links: { 'n3>n1': { latency: constant(ms(80)) } } },
  until: seconds(3),
  holds: [
    always(
      'a read after a sync is new',
      reader,
      each(({ found }: Reader) => found[1] !== false),
    ),
  ],
  reaches: [
    sometimes(
      'only the second read finds it',
      reader,
      ([first]) => first!.found.join() === 'false,true',
    ),
  ],
})
