import {
  at,
  clockJump,
  crash,
  guardedStore,
  lockWorker,
  minutes,
  ms,
  scenario,
  seconds,
  traceProperty,
} from 'lightcone'
import { leaseLock, leaseLockCluster } from 'lightcone/lease-lock'
import { leasesAreHonoured } from './lease-properties.ts'

const ttl = ms(400)
const every = ms(20)
const crashAt = ms(1_500)
// Expiry is checked much more often than leases are renewed, so no renewal hides an early expiry.
const { nodes, servers, client, safety } = leaseLockCluster({ ttl, lookEvery: ms(5) })

// A turn outlasts the run, so the lock changes hands only if a lease expires.
const createWorker = (startAt: number) =>
  lockWorker(leaseLock)({
    service: { ...client, renewEvery: ms(100) },
    store: 'store',
    turns: 1,
    writes: 1_000,
    every,
    thinkTime: [startAt, startAt],
  })

const lockPassesOnAfterCrash = traceProperty<{ hasPassed: boolean }, never, { type: string }>(
  'the lock passes on after its holder crashes, and not before',
  {
    memory: () => ({ hasPassed: false }),
    onSend(memory, { from, at, message }) {
      if (from !== 'waiter' || message.type !== 'write') return null
      memory.hasPassed = true
      return at > crashAt || 'the waiter writes while the holder still renews its lease'
    },
    atEnd: ({ hasPassed }) => hasPassed || 'the waiter never gets the lock',
    liveness: true,
  },
)

export default scenario({
  title: 'Jumps of the wall clocks neither shorten nor extend a lease',
  nodes: {
    ...nodes,
    holder: createWorker(ms(1)),
    waiter: createWorker(ms(800)),
    store: guardedStore(),
  },
  faults: [
    ...[...servers, 'holder', 'waiter'].map((node) => at(seconds(1), clockJump(node, minutes(1)))),
    at(crashAt, crash('holder')),
    ...servers.map((server) => at(crashAt + ms(50), clockJump(server, -minutes(2)))),
  ],
  until: crashAt + 2 * ttl,
  seeds: 15,
  holds: [
    ...safety,
    leasesAreHonoured({ ttl, drift: 0, every, persist: 0 }),
    lockPassesOnAfterCrash,
  ],
})
