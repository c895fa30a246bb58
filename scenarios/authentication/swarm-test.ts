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
  percent,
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

/** Seals well-formed messages in the name of n1, with a guessed secret or under the wrong key id. */
const impostor = defineNode<object, Sealed, { known: readonly string[] }, 'forge'>('impostor', {
  client: true,
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(5), 'forge'),
  timeout: {
    forge(_state, ctx) {
      const secret = ctx.random.pick(['a guess', ...ctx.options.known])
      const endpoint = newEndpoint('n1', { secrets: [secret] })
      endpoint.sent.n2 = ctx.random.int(0, 100)
      const keyId = (secrets.indexOf(secret) + 1) % secrets.length
      ctx.send('n2', { ...seal(endpoint, 'n2', { type: 'letter' }), keyId })
      ctx.after(ms(200), 'forge')
    },
  },
})

const flipDigit = (tag: string, index: number) =>
  `${tag.slice(0, index)}${tag[index] === '0' ? '1' : '0'}${tag.slice(index + 1)}`

/** Each changes one field. A receiver must also survive values of the wrong type. */
const changes: readonly ((sealed: Sealed) => object)[] = [
  ({ from, to }) => ({ from: ['n1', 'n2', 'n3'].find((id) => id !== from && id !== to) }),
  ({ keyId }) => ({ keyId: (keyId + 1) % secrets.length }),
  ({ number }) => ({ number: number + 1 }),
  ({ number }) => ({ number: number + 65_536 }),
  ({ content }) => ({ content: { ...content, type: 'order' } }),
  ({ content }) => ({ content: { ...content, isUrgent: true } }),
  ({ tag }) => ({ tag: flipDigit(tag, 0) }),
  ({ tag }) => ({ tag: flipDigit(tag, tag.length - 1) }),
  ({ tag }) => ({ tag: `${tag}0` }),
  () => ({ keyId: secrets.length }),
  () => ({ keyId: 'length' }),
  () => ({ from: null }),
  () => ({ tag: null }),
  () => ({ content: null }),
]

/** A relay that sends a changed copy ahead of some messages. */
const tamperer = defineNode<object, Sealed>('tamperer', {
  initial: () => ({}),
  on: {
    sealed(_state, sealed, ctx) {
      if (ctx.random.chance(percent(30)))
        ctx.send(sealed.to, { ...sealed, ...ctx.random.pick(changes)(sealed) })
      ctx.send(sealed.to, sealed)
    },
  },
})

const windowsAreBounded = (windowSize: number) =>
  always(
    'replay windows are bounded',
    correspondent,
    each(({ endpoint }) =>
      Object.values(endpoint.inbound).every(({ seen }) => seen.length <= windowSize),
    ),
  )

const keysRotate = (changeKeyAfter: number) =>
  always(
    'keys rotate on schedule',
    correspondent,
    each(
      ({ endpoint, letters }) =>
        endpoint.keyId === Math.min(Math.floor(letters / changeKeyAfter), secrets.length - 1),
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
    const hasRelay = attacker !== 'intrusions'
    const peers = authenticationCluster({
      ...(bug !== '' && { bug: bug as AuthenticationBug }),
      ...(hasRelay && { via: 'mallory' }),
      servers,
      secrets,
      windowSize,
      changeKeyAfter,
      arrivals: evenly(40),
    })
    return {
      title:
        'Only authentic messages are accepted, once each, for random windows, keys and attacks',
      unboundedOutages: true,
      swarm: {
        servers: [2, 3],
        windowSize: [1, 2, 4, 64],
        changeKeyAfter: [3, 8, 100],
        attacker: ['meddler', 'meddler', 'tamperer', 'tamperer', 'intrusions'],
        slowDisks: [true, false],
        nemesis: ['chaos', 'chaos', 'chaos', 'restarts'],
      },
      nodes: {
        ...peers.nodes,
        // `intrusions` could correct the key id of a message with a real secret, and make it valid.
        impostor: impostor({ known: hasRelay ? secrets : [] }),
        ...(hasRelay && { mallory: attacker === 'meddler' ? meddler() : tamperer() }),
      } as Record<string, NodeSpec>,
      network: { latency: uniform(ms(1), ms(30)) },
      ...(slowDisks ? { storage: { persist: ms(2) } } : {}),
      faults: [
        nemesis === 'chaos'
          ? chaos({ every: ms(30), lastFor: [ms(5), ms(200)] })
          : crashes({ atMost: servers, every: ms(80), downFor: [ms(1), ms(20)] }),
        lateMessages({ every: ms(40), by: [ms(10), ms(300)] }),
        ...(hasRelay ? [] : [intrusions({ every: ms(10) })]),
      ],
      healAt: ms(400),
      until: ms(1_050),
      holds: [
        ...peers.safety,
        ...peers.liveness,
        windowsAreBounded(windowSize),
        keysRotate(changeKeyAfter),
      ],
      reaches: [sometimes('a message is refused as replayed'), sometimes('a key is changed')],
    }
  },
)
