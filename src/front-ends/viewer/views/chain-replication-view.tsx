import type { ChainMaster } from '../../../catalogue/protocols/chain-replication/master.ts'
import type { Configuration } from '../../../catalogue/protocols/chain-replication/messages.ts'
import type { ChainServer } from '../../../catalogue/protocols/chain-replication/state.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { type LogBox, LogBoxes } from './shared/log-boxes.tsx'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'

/** Chain replication: the chain from head to tail, with the updates in flight. */
export default {
  title: 'The chain, from head to tail',
  kinds: ['chain-server', 'chain-master'],
  getStatus(state, id) {
    const { configuration } = state
    if (configuration === null) return { role: 'waits' }
    const role = isMaster(state) ? 'master' : getRole(id, configuration)
    return {
      role,
      epoch: String(configuration.number),
      isEmphasized: role === 'head' || role === 'tail',
    }
  },
  Panel({ nodes }) {
    const [latest] = nodes
      .flatMap(({ state }) => state.configuration ?? [])
      .sort((a, b) => b.number - a.number)
    const servers = nodes.filter(({ state }) => !isMaster(state)) as ViewedNode<ChainServer>[]
    if (latest === undefined || servers.length === 0)
      return <p class="empty">There is no chain yet.</p>
    const { chain, joining, number } = latest
    const getSortKey = (id: string) =>
      chain.includes(id) ? chain.indexOf(id) : id === joining ? 1_000 : 1_001
    const acknowledged = Math.min(
      ...servers
        .filter(({ id }) => chain.includes(id))
        .map(({ state }) => state.applied - state.sent.length),
    )
    const first = Math.max(1, acknowledged - acknowledgedShown + 1)
    return (
      <LogBoxes
        rows={sortBy(servers, ({ id }) => getSortKey(id)).map(({ id, up, state }) => ({
          id,
          up,
          note: getRole(id, latest),
          first,
          boxes: createUpdateBoxes(first, state, number),
        }))}
        explanation={`Chain ${number}. A box is an update that the server has: filled when the tail has acknowledged it, otherwise in flight.`}
      />
    )
  },
} satisfies ProtocolView<ChainServer | ChainMaster>

/** Acknowledged updates shown before the first unacknowledged one. */
const acknowledgedShown = 5

function createUpdateBoxes(
  first: number,
  { applied, sent }: ChainServer,
  configurationNumber: number,
): LogBox[] {
  const inFlight = new Map(sent.map((update) => [update.index, update.entry]))
  return Array.from({ length: Math.max(0, applied - first + 1) }, (_, offset) => {
    const index = first + offset
    const entry = inFlight.get(index)
    return {
      text: entry === undefined ? '✓' : '↓',
      epoch: configurationNumber,
      isCommitted: entry === undefined,
      title: `update ${index}${entry === undefined ? ', acknowledged' : `, passed on: ${shortJson(entry, 120)}`}`,
    }
  })
}

function getRole(id: string, { chain, joining }: Configuration): string {
  if (id === joining) return 'joins'
  if (!chain.includes(id)) return 'outside'
  if (id === chain[0]) return 'head'
  return id === chain.at(-1) ? 'tail' : 'middle'
}

/** Only the master records the heartbeats that it has received (`heard`). */
function isMaster(state: object): boolean {
  return 'heard' in state
}
