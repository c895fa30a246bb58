import {
  type Context,
  cluster,
  defineNode,
  guardedStore,
  type LockAnswer,
  type LockRequest,
  lockWorker,
  ms,
  mutualExclusionAtStore,
  part,
  scenario,
  seconds,
} from 'lightcone'
import { type ZookeeperAnswer, zookeeper, zookeeperClient } from 'lightcone/zookeeper'

interface Lock {
  caller: Context['caller'] | null
}

type Ctx = Context<LockRequest | LockAnswer>

const path = '/lock'

/**
 * Waits until the znode `/lock` does not exist, and then creates it. This is a check-then-act race:
 * all waiters see that it is free, and all try to create it. ZooKeeper rejects all but one, but the
 * result is ignored. The fix is to check the result and wait again after a rejection.
 */
const session = part('session', zookeeperClient, {
  options: () => ({ servers: ['n1', 'n2', 'n3'] }),
  answered(state: Lock, response: ZookeeperAnswer, ctx: Ctx) {
    if (state.caller === null) return
    if (response.type === 'changed') session.ask(state, ctx, { type: 'exists', path, watch: true })
    else if (response.request.type === 'create')
      ctx.replyTo(state.caller, { type: 'locked', name: 'store', token: null })
    else if (
      response.type === 'done' &&
      response.request.type === 'exists' &&
      response.value === null
    )
      session.ask(state, ctx, { type: 'create', path, data: ctx.self, ephemeral: true })
  },
})

const pathLock = defineNode<Lock, LockRequest | LockAnswer>('path-lock', {
  initial: () => ({ caller: null }),
  parts: [session],
  on: {
    lock(state, _message, ctx) {
      state.caller = ctx.caller
      session.ask(state, ctx, { type: 'exists', path, watch: true })
    },
    unlock(state, { name }, ctx) {
      state.caller = null
      session.ask(state, ctx, { type: 'delete', path })
      ctx.reply({ type: 'unlocked', name })
    },
  },
})

const worker = lockWorker(pathLock)

export default scenario({
  title: 'Two workers wait until a path is free, both try to create it, and both take the lock',
  nodes: {
    ...cluster(3, zookeeper({ tick: ms(200) })),
    ...cluster(3, worker({ service: {}, store: 'store', turns: 2 }), 'worker'),
    store: guardedStore(),
  },
  until: seconds(3),
  violates: [mutualExclusionAtStore],
})
