import { each, eventually, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { type GrowthCases, longScenario } from './scenario.ts'

const baseBytes = 2_000_000

function createTransfer(protocol: string): GrowthCases[string] {
  return (scale) => {
    const args = [protocol, `${scale * baseBytes}`]
    const client = program('./transfer.mjs', { args, kind: 'client', state: { isDone: false } })
    return longScenario({
      nodes: { server: program('./transfer.mjs', { args }), client },
      until: seconds(60),
      holds: [
        eventually(
          'the message arrives',
          client,
          each(({ isDone }) => isDone),
        ),
      ],
    })
  }
}

const protocols = ['http-chunk', 'websocket-message', 'http2-frame', 'postgres-row', 'redis-value']

/** One message of 2 MB, or of 20 MB, between two programs. */
export const transferCases: GrowthCases = Object.fromEntries(
  protocols.map((protocol) => [protocol, createTransfer(protocol)]),
)
