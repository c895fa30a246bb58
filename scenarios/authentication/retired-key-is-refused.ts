import { crashes, defineNode, evenly, ms, scenario, sometimes } from 'lightcone'
import { authenticationCluster, newEndpoint, type Sealed, seal } from 'lightcone/authentication'

const secrets = ['first', 'second', 'third']

/** Has all the secrets, and seals with any of them, under numbers that rise only roughly. */
const carelessSender = defineNode<{ count: number }, Sealed, object, 'send'>('careless sender', {
  client: true,
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'send'),
  timeout: {
    send(state, ctx) {
      const endpoint = newEndpoint(ctx.self, { secrets })
      endpoint.sent.n1 = Math.floor(state.count++ / 3) + ctx.random.int(0, 6)
      endpoint.keyId = ctx.random.int(0, secrets.length - 1)
      ctx.send('n1', seal(endpoint, 'n1', { type: 'letter' }))
      ctx.after(ms(10), 'send')
    },
  },
})

const peers = authenticationCluster({ servers: 2, secrets, windowSize: 4, arrivals: evenly(1) })

export default scenario({
  title: 'An old key is refused from the first number seen under a newer one, also after a restart',
  nodes: { ...peers.nodes, careless: carelessSender() },
  faults: [crashes({ nodes: ['n1'], every: ms(100), downFor: [ms(1), ms(5)] })],
  until: ms(300),
  // The other properties expect every sender to be a `correspondent` node.
  holds: peers.safety.filter(({ name }) => name === 'verdicts follow the window'),
  reaches: [
    sometimes('a message is refused as under a retired key'),
    sometimes('a late message is accepted'),
  ],
})
