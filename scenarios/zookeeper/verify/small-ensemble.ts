import { cluster, defineNode, ms, type NodeSpec, seconds, type VerifyBounds } from 'lightcone'
import { type ZabOptions, type ZabServer, zab, zabSafety } from 'lightcone/zookeeper'

/** Bounds the state space. */
const historyLengthMax = 2

/** Sends every server values to broadcast. */
const writer = defineNode<
  object,
  { type: 'broadcast'; value: string },
  { servers: string[] },
  'again'
>('writer', {
  client: true,
  initial: () => ({}),
  boot(_state, ctx) {
    for (const server of ctx.options.servers)
      for (let count = 0; count < historyLengthMax; count++)
        ctx.send(server, { type: 'broadcast', value: server })
    // Under `verify` these messages wait until their server leads. In a simulation they arrive
    // too early, so send again.
    ctx.after(ms(500), 'again')
  },
  timeout: {
    again: (_state, ctx) =>
      ctx.broadcast({ type: 'broadcast', value: 'again' }, ctx.options.servers),
  },
})

/**
 * A leader does not propose while a snapshot is due. Otherwise, when timers wait for messages, it
 * would take only one snapshot and never purge.
 */
function mayPropose(
  { role, purged, history, snapshot }: ZabServer,
  { snapCount = historyLengthMax }: ZabOptions,
): boolean {
  const lengthLimit = Math.min(historyLengthMax, (snapshot?.length ?? 0) + snapCount)
  return (
    role.type === 'leading' &&
    role.phase === 'broadcast' &&
    purged.length + history.length < lengthLimit
  )
}

/**
 * Zab servers whose leader may propose at any moment. They send no pings, never resend votes, and
 * lose connections only through `breaks`.
 */
export function smallEnsemble(size: number, bounds: VerifyBounds, options: ZabOptions = {}) {
  const ensemble = cluster(size, zab(options))
  const servers = Object.keys(ensemble)
  const isReady = (state: unknown, { type }: { type: string }) =>
    type !== 'broadcast' || mayPropose(state as ZabServer, options)
  const receives = Object.fromEntries(servers.map((server) => [server, isReady]))
  const verify: VerifyBounds = {
    network: 'ordered',
    breaks: 0,
    mayFire: ['decide', 'snapshot'],
    receives,
    ...bounds,
  }
  const nodes: Record<string, NodeSpec> = { ...ensemble, writer: writer({ servers }) }
  return { nodes, until: seconds(1), holds: zabSafety, verify }
}
