import { at, crash, ms, scenario, uniform } from 'lightcone'
import { repair } from 'lightcone/course'
import { neverForLong } from '../../never-for-long.ts'
import type * as solution from './solution.ts'

export default repair<typeof solution>({
  world: ({ client, server }) => {
    const hasGivenUp = (state: unknown) => (state as { givenUp: boolean }).givenUp
    return scenario({
      title: 'A client asks a server whether it is there',
      nodes: { client: client(), server: server() },
      network: { latency: uniform(ms(1), ms(10)) },
      faults: [at(ms(200), crash('server'))],
      until: ms(300),
      holds: [
        neverForLong('the client gives up no server that runs', [client, server], 0, (nodes) =>
          nodes.server?.up && nodes.client && hasGivenUp(nodes.client.state)
            ? 'the server was there all the time'
            : null,
        ),
        neverForLong(
          'the client notices that the server is dead',
          [client, server],
          ms(99),
          (nodes) =>
            nodes.server?.up === false && nodes.client && !hasGivenUp(nodes.client.state)
              ? 'it still waits for the answer'
              : null,
        ),
      ],
    })
  },
  seeds: 100,
})
