import { always, each, eventually, percent, seconds } from 'lightcone'
import { program } from 'lightcone/host'

const fragmentation = percent(10)
const clientWith = (qos: number) =>
  program('./programs/mqtt-client.js', {
    env: { QOS: `${qos}` },
    fragmentation,
    state: { acknowledged: [] as number[], received: [] as number[] },
    // The publication time of each message, in ms.
    operations: (random, { self }) =>
      self === 'publisher'
        ? Array.from({ length: 20 }, (_, at) => 50 * at + random.int(0, 49))
        : [],
  })

/** An aedes broker and two MQTT.js clients. */
export const nodes = (qos: number) => ({
  broker: program('./programs/broker.js', { fragmentation }),
  publisher: clientWith(qos),
  subscriber: clientWith(qos),
})

const client = clientWith(0)

export const atMostOnce = always(
  'no message comes twice',
  client,
  each(
    ({ received }) => new Set(received).size === received.length || `${received.at(-1)} came again`,
  ),
)

export const atLeastOnce = eventually(
  'what was acknowledged comes',
  client,
  (clients) => {
    const received = clients.flatMap((state) => state.received)
    const lost = clients
      .flatMap(({ acknowledged }) => acknowledged)
      .filter((at) => !received.includes(at))
    return clients.length < 2 || lost.length === 0 || `${lost} never came`
  },
  { within: seconds(4) },
)
