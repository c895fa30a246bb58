import {
  at,
  clockJump,
  cluster,
  evenly,
  minutes,
  ms,
  type NodeSpec,
  scenario,
  seconds,
  traceProperty,
} from 'lightcone'
import { autoscaler, onlyDrainedServersGo } from 'lightcone/capacity'
import { backend, balancer, type ServingMessage, traffic } from 'lightcone/load-balancing'

const every = ms(500)
const stabilisation = seconds(2)
const backends = cluster(4, backend({ work: ms(50) }))
const servers = Object.keys(backends)
/** 0.9 servers are busy, and the target utilisation is 60 %. */
const needed = 2

const shrinksAfterWindow = traceProperty<{ size: number }, never, ServingMessage>(
  'the fleet shrinks when the stabilisation window ends',
  {
    memory: () => ({ size: servers.length }),
    onSend(memory, { at, message }) {
      if (message.type !== 'scaleTo') return null
      memory.size = message.servers.length
      const expected = at < stabilisation ? servers.length : needed
      return memory.size === expected || `the size is ${memory.size} at ${at} µs, not ${expected}`
    },
    atEnd: ({ size }) => size === needed || `the size stays at ${size}`,
    liveness: true,
  },
)

const jumpClocks = (time: number, by: number) =>
  ['scaler', 'lb', ...servers].map((node) => at(time, clockJump(node, by)))

export default scenario({
  title: 'Jumps of the wall clocks neither shorten nor extend the stabilisation window',
  nodes: {
    ...backends,
    lb: balancer({ servers }),
    scaler: autoscaler({ servers, spare: [], balancers: ['lb'], every, stabilisation }),
    users: traffic({ to: ['lb'], arrivals: evenly(18) }),
  } as Record<string, NodeSpec>,
  faults: [...jumpClocks(ms(700), minutes(1)), ...jumpClocks(ms(1_700), -minutes(2))],
  until: stabilisation + 2 * every,
  seeds: 15,
  holds: [shrinksAfterWindow, onlyDrainedServersGo],
})
