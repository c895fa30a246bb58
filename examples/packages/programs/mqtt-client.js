// The node `subscriber` subscribes with a persistent session. Any other node publishes.
import { hostname } from 'node:os'
import { expose, note, operations } from 'lightcone/probe'
import mqtt from 'mqtt'

const client = mqtt.connect('mqtt://broker', {
  clientId: hostname(),
  clean: false,
  resubscribe: false,
  keepalive: 1,
  // By default, the client would wait 30 s after a lost CONNACK.
  connectTimeout: 1000,
  reconnectPeriod: 100,
})
const state = { acknowledged: [], received: [] }
client.on('error', () => {}).on('reconnect', () => note('reconnects'))
expose(() => state)

const qos = Number(process.env.QOS)
const publish = (at) =>
  client.publish('numbers', `${at}`, { qos }, (error) => error || state.acknowledged.push(at))

// The publisher starts once the subscriber has announced that it is subscribed.
if (hostname() === 'subscriber') {
  const announce = (error) => error || client.publish('ready', 'yes', { qos: 1, retain: true })
  client.on('connect', () => client.subscribe('numbers', { qos }, announce))
  client.on('message', (_, payload) => state.received.push(Number(payload)))
} else {
  client.on('connect', () => client.subscribe('ready'))
  client.once('message', () => operations().map((at) => setTimeout(publish, at, at)))
}
