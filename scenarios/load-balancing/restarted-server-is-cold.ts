import {
  at,
  clockJump,
  constant,
  crash,
  evenly,
  type Micros,
  minutes,
  ms,
  scenario,
  seconds,
  traceProperty,
} from 'lightcone'
import { backend, type ServingMessage, traffic } from 'lightcone/load-balancing'

const latency = ms(1)
const [work, coldWork, coldFor] = [ms(5), ms(40), ms(350)]
const [crashAt, downFor] = [ms(660), ms(100)]

/** Requests are further apart than `coldWork`, so none waits in the queue. */
const isColdAfterEachStart = traceProperty<
  { arrivals: Map<number, Micros>; phases: Set<string> },
  never,
  ServingMessage
>('the server is cold after each start', {
  memory: () => ({ arrivals: new Map(), phases: new Set() }),
  onSend({ arrivals, phases }, { at, message }) {
    if (message.type === 'request') arrivals.set(message.id, at + latency)
    if (message.type !== 'response') return null
    const arrivedAt = arrivals.get(message.id)!
    const startedAt = arrivedAt < crashAt ? 0 : crashAt + downFor
    const expected = arrivedAt < startedAt + coldFor ? coldWork : work
    phases.add(`${startedAt} ${expected}`)
    return at - arrivedAt === expected || `a request takes ${at - arrivedAt} µs, not ${expected}`
  },
  atEnd: ({ phases }) => phases.size === 4 || 'the server is not cold, then warm, after each start',
  liveness: true,
})

export default scenario({
  title: 'A server is slow for the same time after each start, even if its wall clock jumps',
  nodes: {
    users: traffic({ to: ['server'], arrivals: evenly(10) }),
    server: backend({ work, coldWork, coldFor }),
  },
  network: { latency: constant(latency) },
  faults: [
    at(crashAt, crash('server', { lasts: downFor })),
    at(ms(850), clockJump('server', minutes(1))),
  ],
  until: seconds(1.5),
  seeds: 15,
  holds: [isColdAfterEachStart],
})
