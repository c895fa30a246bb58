import { fromKeys } from '../../../simulator/data/collections.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import { withService } from '../../../simulator/node/service.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { ChainMessage, Configuration } from './messages.ts'
import { chainService } from './service.ts'
import { getHeartbeatInterval } from './state.ts'

/** The options of a chain's master. */
export interface ChainMasterOptions {
  /** The servers; the first chain has them in this order. */
  readonly servers: readonly NodeId[]
  /** The silence after which a server counts as dead, in µs. @defaultValue 200 ms */
  readonly timeout?: Micros
  /** The interval of checks for dead servers, in µs. @defaultValue 50 ms */
  readonly heartbeat?: Micros
}

/** The state of the master, which alone decides the chain's membership. */
export interface ChainMaster {
  configuration: Configuration
  /** The time and incarnation number (`starts`) of each server's latest heartbeat. */
  heard: Record<NodeId, { readonly at: Micros; readonly starts: number }>
}

type Ctx = Context<ChainMessage, ChainMasterOptions, 'look'>

function reconfigure(state: ChainMaster, changes: Partial<Configuration>, ctx: Ctx): void {
  state.configuration = {
    ...state.configuration,
    ...changes,
    number: state.configuration.number + 1,
  }
  ctx.broadcast({ type: 'configure', configuration: state.configuration }, ctx.options.servers)
}

/**
 * Handles the periodic `look` timer: removes failed servers from the chain, and selects a recovered
 * server to join as the new tail (§3.2).
 */
function checkServers(state: ChainMaster, ctx: Ctx): void {
  const { timeout = ms(200), servers } = ctx.options
  const { chain, joining, starts } = state.configuration
  const isAlive = (server: NodeId) => ctx.steadyNow - (state.heard[server]?.at ?? 0) <= timeout
  const isSameIncarnation = (server: NodeId) =>
    isAlive(server) && (state.heard[server]?.starts ?? 1) === starts[server]
  const survivors = chain.filter(isSameIncarnation)
  // Never remove the last server: the data would be lost.
  if (survivors.length > 0 && survivors.length < chain.length) {
    ctx.note('a server is taken out of the chain')
    reconfigure(state, { chain: survivors }, ctx)
  }
  if (joining !== null && !isSameIncarnation(joining)) reconfigure(state, { joining: null }, ctx)
  const { configuration } = state
  const next = servers.find((server) => !configuration.chain.includes(server) && isAlive(server))
  if (configuration.joining === null && next !== undefined && state.heard[next] !== undefined)
    reconfigure(
      state,
      { joining: next, starts: { ...starts, [next]: state.heard[next].starts } },
      ctx,
    )
  ctx.after(getHeartbeatInterval(ctx.options), 'look')
}

const master = defineNode<ChainMaster, ChainMessage, ChainMasterOptions, 'look'>('chain-master', {
  initial({ servers }) {
    return {
      configuration: {
        number: 1,
        chain: [...servers],
        joining: null,
        starts: fromKeys(servers, () => 1),
      },
      heard: {},
    }
  },
  persistent: ['configuration'],
  boot(_state, ctx) {
    ctx.after(ctx.options.timeout ?? ms(200), 'look')
  },
  on: {
    // A heartbeat, with the `number` of the server's configuration.
    alive(state, { starts, number, needsConfirmation }, ctx) {
      // `heard` is lost in a restart, so the configuration also identifies dead incarnations.
      if (starts < (state.heard[ctx.from]?.starts ?? state.configuration.starts[ctx.from] ?? 0))
        return
      state.heard[ctx.from] = { at: ctx.steadyNow, starts }
      const { configuration } = state
      if (needsConfirmation) ctx.reply({ type: 'confirm', configuration })
      else if (number < configuration.number) ctx.reply({ type: 'configure', configuration })
    },
    ready(state, { starts }, ctx) {
      const { joining, chain, starts: memberStarts } = state.configuration
      if (joining !== ctx.from || memberStarts[joining] !== starts) return
      ctx.note('the chain has a new tail')
      reconfigure(state, { chain: [...chain, joining], joining: null }, ctx)
    },
  },
  timeout: { look: checkServers },
  // The timers that follow the monotonic clock (`ctx.steadyNow`).
  steady: ['look'],
})

/**
 * The master, which creates and repairs the chain. The paper treats it as one process that never
 * fails (§3.2).
 * @throws UsageError for invalid options.
 */
export const chainMaster = withOptionChecks(
  withService(master, chainService),
  'chainMaster()',
  { servers: is.names(), timeout: is.time(), heartbeat: is.time() },
  ['servers'],
)
