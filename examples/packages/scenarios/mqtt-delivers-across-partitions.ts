import { ms, partitions, scenario, seconds, sometimes, uniform } from 'lightcone'
import { atLeastOnce, nodes } from '../messaging.ts'

/**
 * Connections break before QoS 1 messages are acknowledged, and sessions resume on new connections.
 */
export default scenario({
  title: 'aedes and MQTT.js deliver at least once across partitions',
  nodes: nodes(1),
  network: { latency: uniform(ms(1), ms(30)), connections: { timeout: ms(200) } },
  faults: [partitions({ every: ms(500), lastFor: [ms(100), seconds(1)] })],
  healAt: seconds(4),
  until: seconds(9),
  holds: [atLeastOnce],
  reaches: [sometimes('reconnects')],
})
