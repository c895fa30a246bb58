import {
  cluster,
  type LockWorker,
  type LockWorkerOptions,
  lockWorker,
  ms,
  type NodeSpec,
  seconds,
} from 'lightcone'
import { chubby, chubbyLock } from 'lightcone/chubby'
import { leaseLock, leaseServer } from 'lightcone/lease-lock'
import { redlock, redlockInstance } from 'lightcone/redlock'
import { zookeeper, zookeeperLock } from 'lightcone/zookeeper'

/** The worker options that are independent of the lock service. */
type WorkerPlan = Omit<LockWorkerOptions<never>, 'service' | 'store'>

/**
 * A lock service's three servers and a factory for its workers. A holder that is silent for a
 * second soon loses the lock.
 */
interface LockService {
  readonly servers: Readonly<Record<'s1' | 's2' | 's3', NodeSpec>>
  readonly worker: (plan: WorkerPlan) => NodeSpec<LockWorker>
}

const serverIds = ['s1', 's2', 's3'] as const
const store = 'store'
const ttl = seconds(1)

const workers = {
  chubby: lockWorker(chubbyLock),
  zookeeper: lockWorker(zookeeperLock),
  'lease-lock': lockWorker(leaseLock),
  redlock: lockWorker(redlock),
}

const services: Readonly<Record<string, LockService>> = {
  chubby: {
    servers: cluster(3, chubby({ lease: ttl, longLease: ttl, masterLease: ms(300) }), 's'),
    worker(plan) {
      const service = {
        servers: serverIds,
        lockDelay: ms(1),
        gracePeriod: seconds(1),
        retryEvery: ms(100),
      }
      return workers.chubby({ ...plan, store, service })
    },
  },
  zookeeper: {
    servers: cluster(3, zookeeper({ tick: ms(200) }), 's'),
    worker: (plan) =>
      workers.zookeeper({ ...plan, store, service: { servers: serverIds, sessionTimeout: ttl } }),
  },
  'lease-lock': {
    servers: cluster(3, leaseServer({ ttl }), 's'),
    worker: (plan) =>
      workers['lease-lock']({ ...plan, store, service: { servers: serverIds, ttl } }),
  },
  redlock: {
    servers: cluster(3, redlockInstance({ longestTtl: ttl }), 's'),
    worker: (plan) => workers.redlock({ ...plan, store, service: { servers: serverIds, ttl } }),
  },
}

/** Returns a lock service by name: `chubby`, `zookeeper`, `lease-lock` or `redlock`. */
export function getLockService(name: string): LockService {
  const service = services[name]
  if (service === undefined)
    throw new Error(`Expected one of ${Object.keys(services).join(', ')}, got '${name}'.`)
  return service
}

/** Matches while the worker named `early` holds the lock. */
export const earlyHasTheLock = ({ early }: { readonly early: LockWorker }) => early.turn !== null
