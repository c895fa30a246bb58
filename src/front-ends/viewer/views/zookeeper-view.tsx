import type { ZookeeperServer } from '../../../catalogue/systems/zookeeper/state.ts'
import { isAfter } from '../../../catalogue/systems/zookeeper/zab/history.ts'
import type { ZabServer } from '../../../catalogue/systems/zookeeper/zab/state.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { LogBoxes } from './shared/log-boxes.tsx'
import type { ProtocolView, ViewedNode } from './shared/protocol-view.ts'
import { StateGrid } from './shared/state-grid.tsx'

// The cell style `open` is the warning colour, for something pending or out of date.

/** ZooKeeper: each server's history by epoch, and the resulting znodes and sessions. */
export default {
  title: 'Servers of ZooKeeper',
  kinds: ['zookeeper', 'zab'],
  getStatus(state) {
    const { role, currentEpoch } = getZabState(state)
    const isReady = role.type === 'looking' || role.phase === 'broadcast'
    return {
      role: isReady ? role.type : `${role.type}: ${role.phase}`,
      epoch: String(currentEpoch),
      isEmphasized: role.type === 'leading',
    }
  },
  Panel({ nodes }) {
    const servers = nodes.filter(
      ({ kind, up }) => kind === 'zookeeper' && up,
    ) as ViewedNode<ZookeeperServer>[]
    return (
      <>
        <LogBoxes
          rows={nodes.map(({ id, up, state }) => {
            const { history, purged, lastCommitted, role, currentEpoch } = getZabState(state)
            // `purged.length` transactions have been compacted out of `history`.
            const committed = lastCommitted - purged.length
            return {
              id,
              up,
              note: `${role.type}, epoch ${currentEpoch}`,
              first: purged.length + 1,
              boxes: history.map(({ zxid: [epoch, counter], value }, offset) => ({
                epoch,
                isCommitted: offset < committed,
                title: `zxid ${epoch}.${counter}: ${shortJson(value, 120)}${offset < committed ? ', committed' : ''}`,
              })),
            }
          })}
          explanation="A box is a transaction, by its epoch; the committed ones are filled."
        />
        {servers.length > 0 && <Znodes servers={servers} />}
      </>
    )
  },
} satisfies ProtocolView

/** The znodes of the most up-to-date server, with the sessions of clients at any server. */
function Znodes({ servers }: { servers: readonly ViewedNode<ZookeeperServer>[] }) {
  const latest = servers.reduce((best, server) =>
    isAfter(server.state.lastZxid, best.state.lastZxid) ? server : best,
  )
  const { znodes, sessions } = latest.state.tree
  const clients = servers.flatMap((server) =>
    Object.values(server.state.clients).map(({ session, isConnected, watches }) => ({
      session,
      at: isConnected ? server.id : null,
      watched: Object.values(watches).flat(),
    })),
  )
  // Creation order, which is also queue order. A watch may be on a znode that does not exist yet.
  const paths = new Set([...Object.keys(znodes), ...clients.flatMap(({ watched }) => watched)])
  return (
    <>
      <StateGrid
        headings={[`Znode, as ${latest.id} has it`, 'Data', 'Ephemeral owner', 'Watched by']}
        maxRows={Infinity}
        rows={[...paths].map((id) => {
          const znode = znodes[id]
          const watchers = clients.filter(({ watched }) => watched.includes(id))
          return {
            id,
            up: znode !== undefined,
            cells: [
              znode && znode.data !== '' ? `${znode.data} (${znode.stat.version})` : '',
              znode?.owner ?? '',
              watchers.map(({ session }) => session).join(' '),
            ],
          }
        })}
      />
      <StateGrid
        headings={['Session', 'Its client is at']}
        maxRows={Infinity}
        rows={Object.keys(sessions).map((id) => {
          const at = clients.find(({ session }) => session === id)?.at
          return { id, cells: [[at ?? 'no server', at ? 'good' : 'open']] }
        })}
      />
    </>
  )
}

/** Zab runs either standalone or nested in ZooKeeper, under `parts` with the instance id ''. */
function getZabState(state: unknown): ZabServer {
  const { parts } = state as {
    readonly parts?: { readonly zab: { '': { readonly state: ZabServer } } }
  }
  return parts?.zab[''].state ?? (state as ZabServer)
}
