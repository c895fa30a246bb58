import {
  alwaysWithMemory,
  type Context,
  cluster,
  crashes,
  defineNode,
  type LockAnswer,
  ms,
  part,
  partitions,
  scenario,
  seconds,
  sometimes,
} from 'lightcone'
import { zookeeper, zookeeperLock } from 'lightcone/zookeeper'

interface Server {
  /** Its znode's sequence number, which grows with each new leader; `null` unless it leads. */
  epoch: number | null
}

type Ctx = Context<never>

const ensemble = ['z1', 'z2', 'z3']

/** Leader election uses the lock recipe: the first in the queue leads until its session ends. */
const queue = part('queue', zookeeperLock, {
  options: () => ({ servers: ensemble, sessionTimeout: seconds(1) }),
  answered(state: Server, answer: LockAnswer, ctx: Ctx) {
    if (answer.type === 'locked') {
      ctx.note('a server leads')
      state.epoch = answer.token
    } else if (answer.type === 'lost') {
      ctx.note('a leader has lost its session')
      state.epoch = null
      queue.ask(state, ctx, { type: 'lock', name: 'leader' })
    }
  },
})

const server = defineNode<Server, never>('server', {
  initial: () => ({ epoch: null }),
  parts: [queue],
  boot: (state, ctx) => queue.ask(state, ctx, { type: 'lock', name: 'leader' }),
})

export default scenario({
  title:
    'The first server in a queue of znodes leads, and the next takes over when its session expires',
  nodes: { ...cluster(3, zookeeper({ tick: ms(200) }), 'z'), ...cluster(3, server(), 's') },
  faults: [
    crashes({ every: seconds(1), downFor: [ms(100), seconds(2)] }),
    partitions({ every: seconds(1), lastFor: [ms(100), seconds(2)] }),
  ],
  until: seconds(10),
  holds: [
    // A leader may learn late that its session has expired; its epoch lets others recognize it as
    // deposed.
    alwaysWithMemory(
      'an epoch has one leader at most',
      server,
      () => ({ leaders: {} as Record<number, string> }),
      ({ leaders }, { epoch }, { id }) =>
        epoch === null ||
        (leaders[epoch] ??= id) === id ||
        `${leaders[epoch]} and ${id} lead in epoch ${epoch}`,
    ),
  ],
  reaches: [sometimes('a server leads'), sometimes('a leader has lost its session')],
})
