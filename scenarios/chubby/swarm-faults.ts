import {
  at,
  chaos,
  clogs,
  crash,
  crashes,
  delayMessages,
  faultTrigger,
  type Micros,
  ms,
  partitions,
} from 'lightcone'

// The fault mixes of the swarm test.

/** The same fault may hit servers and clients. Only `chaos` pauses nodes or slows them down. */
export function listFaults(
  nemesis: string,
  servers: readonly string[],
  clients: readonly string[],
) {
  const nodes = [...servers, ...clients]
  const atMost = nodes.length
  const lastFor = [ms(300), ms(1_200)] as const
  const isolations = partitions({ nodes, every: ms(700), lastFor, shapes: ['isolate'] })
  const restarts = crashes({ nodes: servers, atMost, every: ms(700), downFor: [ms(5), ms(50)] })
  // A client that misses one type of message can still act on the others.
  const delays = faultTrigger('delay one type of message of a client', {
    onTimer({ random }) {
      const type = random.pick(['keepAlive', 'kept', 'returned', 'sessionOpened'])
      const direction = { [type === 'keepAlive' ? 'from' : 'to']: [random.pick(clients)] }
      const by = ms(random.int(50, 800))
      return delayMessages({ type, ...direction, by, lasts: ms(random.int(100, 500)) })
    },
    every: ms(200),
  })
  switch (nemesis) {
    case 'chaos':
      return [
        chaos({
          nodes,
          atMost,
          every: ms(300),
          lastFor: [ms(5), ms(1_200)],
          include: ['clockJump'],
        }),
        isolations,
      ]
    // Quick restarts let a session see several masters.
    case 'restarts':
      return [restarts, delays]
    case 'dead clients':
      return [
        isolations,
        faultTrigger('crash a client that has just received a result', {
          onSend: ({ message, to }, { random }) =>
            message.type === 'returned' && random.chance(1, 8)
              ? crash(to, { lasts: ms(random.int(5, 300)) })
              : null,
          delay: ms(10),
          every: ms(400),
        }),
      ]
    // Held messages make grants and invalidations arrive after a lease has ended.
    case 'clogs':
      return [clogs({ nodes, every: ms(200), lastFor })]
    default:
      return [delays]
  }
}

/** Every message to and from a client arrives a second time, `by` µs later. */
export function listEchoes(client: string, by: Micros) {
  return [{ from: [client] }, { to: [client] }].map((direction) =>
    at(0, delayMessages({ ...direction, duplicate: true, by })),
  )
}
