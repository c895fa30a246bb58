import {
  always,
  chaos,
  crashes,
  defineNode,
  each,
  evenly,
  intrusions,
  lateMessages,
  ms,
  type NodeSpec,
  scenario,
  sometimes,
  uniform,
} from 'lightcone'
import {
  type AuthenticationBug,
  authenticationCluster,
  correspondent,
  meddler,
  newEndpoint,
  type Sealed,
  seal,
} from 'lightcone/authentication'

const secrets = ['first', 'second', 'third']

/** Seals well-formed messages in the name of n1, but with a guessed secret. */
const impostor = defineNode<object, Sealed, object, 'forge'>('impostor', {
  client: true,
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(5), 'forge'),
  timeout: {
    forge(_state, ctx) {
      const endpoint = newEndpoint('n1', { secrets: ['a guess'] })
      endpoint.sent.n2 = ctx.random.int(0, 100)
      ctx.send('n2', seal(endpoint, 'n2', { type: 'letter' }))
      ctx.after(ms(200), 'forge')
    },
  },
})

/** Only `rewrite` and the like change a message, so an accepted one must have a number in use. */
const windowsAreBounded = (windowSize: number) =>
  always(
    'replay windows are bounded',
    correspondent,
    each(({ endpoint }) =>
      Object.values(endpoint.inbound).every(({ seen }) => seen.length <= windowSize),
    ),
  )

export default scenario(
  {
    /** A planted bug, to measure how soon it is found. */
    bug: '',
    servers: 3,
    windowSize: 4,
    changeKeyAfter: 8,
    attacker: 'meddler',
    slowDisks: false,
    nemesis: 'chaos',
  },
  ({ bug, servers, windowSize, changeKeyAfter, attacker, slowDisks, nemesis }) => {
    const hasMeddler = attacker === 'meddler'
    const peers = authenticationCluster({
      ...(bug !== '' && { bug: bug as AuthenticationBug }),
      ...(hasMeddler && { via: 'mallory' }),
      servers,
      secrets,
      windowSize,
      changeKeyAfter,
      arrivals: evenly(50),
    })
    return {
      title:
        'Only authentic messages are accepted, once each, for random windows, keys and attacks',
      swarm: {
        servers: [2, 3],
        windowSize: [1, 2, 4, 64],
        changeKeyAfter: [3, 8, 100],
        attacker: ['meddler', 'meddler', 'intrusions'],
        slowDisks: [true, false],
        nemesis: ['chaos', 'chaos', 'chaos', 'restarts'],
      },
      nodes: {
        ...peers.nodes,
        impostor: impostor(),
        ...(hasMeddler && { mallory: meddler() }),
      } as Record<string, NodeSpec>,
      network: { latency: uniform(ms(1), ms(30)) },
      ...(slowDisks ? { storage: { persist: ms(2) } } : {}),
      faults: [
        nemesis === 'chaos'
          ? chaos({ every: ms(30), lastFor: [ms(5), ms(200)] })
          : crashes({ atMost: servers, every: ms(80), downFor: [ms(1), ms(20)] }),
        lateMessages({ every: ms(40), by: [ms(10), ms(300)] }),
        ...(hasMeddler ? [] : [intrusions({ every: ms(10) })]),
      ],
      healAt: ms(500),
      until: ms(1_000),
      holds: [...peers.safety, ...peers.liveness, windowsAreBounded(windowSize)],
      reaches: [sometimes('a message is refused as replayed'), sometimes('a key is changed')],
    }
  },
)
