import {
  at,
  cluster,
  delayMessages,
  fencingTokensIncrease,
  guardedStore,
  isolate,
  lockWorker,
  ms,
  scenario,
  seconds,
  sometimes,
  traceProperty,
  uniform,
} from 'lightcone'
import { leaseLock, leaseLockCluster } from 'lightcone/lease-lock'
import { leasesAreHonoured } from './lease-properties.ts'

const ttl = ms(100)
const every = ms(20)
const delayFrom = seconds(2)
const { nodes, client, safety } = leaseLockCluster({ ttl, lookEvery: ms(5) })

const createWorker = (renewEvery: number) =>
  lockWorker(leaseLock)({
    service: { ...client, renewEvery },
    store: 'store',
    turns: 100,
    every,
    thinkTime: [0, ms(20)],
  })

const aGrantIsDelayed = traceProperty<
  { isDelayed: boolean },
  never,
  { type: string; token: number | null }
>('a grant to the waiter is delayed', {
  memory: () => ({ isDelayed: false }),
  onSend(memory, { to, at, message: { type, token } }) {
    memory.isDelayed ||= to === 'tardy' && type === 'renewed' && token !== null && at > delayFrom
    return null
  },
  atEnd: ({ isDelayed }) => isDelayed,
  liveness: true,
})

export default scenario({
  title: 'A waiter whose renewals race with the end of its lease never uses an expired grant',
  nodes: {
    ...nodes,
    ...cluster(2, createWorker(ms(30)), 'w'),
    // The leader often ends this lease while a majority confirms its renewal.
    tardy: createWorker(ttl + ms(6)),
    store: guardedStore(),
  },
  network: { latency: uniform(ms(2), ms(6)) },
  faults: [
    // A grant now arrives after the waiter has lost its place and entered the queue again.
    at(
      delayFrom,
      delayMessages({
        type: 'renewed',
        to: ['tardy'],
        where: ({ token }) => token !== null,
        by: 2 * ttl,
      }),
    ),
    // The lock is free for a while, or the waiter would rarely be first when it renews.
    ...(['w1', 'w2'] as const).map((worker) => at(delayFrom, isolate(worker, { lasts: 5 * ttl }))),
  ],
  until: seconds(4),
  seeds: 15,
  holds: [
    ...safety,
    leasesAreHonoured({ ttl, drift: 0, every, persist: 0 }),
    fencingTokensIncrease,
    aGrantIsDelayed,
  ],
  reaches: [sometimes('a lease ends')],
})
