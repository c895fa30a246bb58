import { at, isolate, ms, scenario, seconds, uniform } from 'lightcone'
import { atMostOnce, nodes } from '../messaging.ts'

/**
 * The broker's store should replace a PUBLISH with its PUBREL. It matches packets by brokerId and
 * brokerCounter, which a PUBREL lacks (aedes-persistence, asyncPersistence.js:237). So a second
 * PUBREL matches the first, and its own PUBLISH remains. That is resent on the next connection
 * although its handshake completed.
 */
export default scenario({
  title: 'aedes delivers a message of QoS 2 twice',
  nodes: nodes(2),
  network: { latency: uniform(ms(1), ms(30)) },
  faults: [at(seconds(2), isolate('subscriber', { lasts: seconds(2) }))],
  until: seconds(6),
  violates: [atMostOnce],
})
