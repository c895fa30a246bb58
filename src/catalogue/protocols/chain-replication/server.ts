// The node definition of a chain server. It joins the handlers of links.ts and updates.ts.

import { keyValueStore } from '../../../protocols/problems/machines/key-value-store.ts'
import { newReplica } from '../../../protocols/problems/sessions.ts'
import { checkStateMachine } from '../../../protocols/problems/state-machine.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { getMonotonicOrigin } from '../../../simulator/node/instance/clock.ts'
import { withOptionChecks } from '../../../simulator/node/parsed-options.ts'
import { withService } from '../../../simulator/node/service.ts'
import * as is from '../../../simulator/options/checks.ts'
import { chainReplicationBugs, selectRules } from './bugs.ts'
import { linkHandlers, reportReady } from './links.ts'
import type { ChainMessage } from './messages.ts'
import { chainService } from './service.ts'
import {
  type ChainServer,
  type ChainServerOptions,
  type Ctx,
  getHeartbeatInterval,
  isHead,
} from './state.ts'
import { updateHandlers } from './updates.ts'

/**
 * Returns whether the server is starting at time 0, which substitutes for an operator's bootstrap
 * flag. It reads the monotonic clock (`steadyNow`), because the wall clock may have an offset.
 */
function isStartOfRun(ctx: Ctx): boolean {
  // The model checker's clocks start at 0.
  return ctx.steadyNow === 0 || ctx.steadyNow === getMonotonicOrigin(ctx.locate(ctx.self).machine)
}

function sendHeartbeat(state: ChainServer, ctx: Ctx): void {
  const { starts, configuration, needsConfirmation } = state
  const alive = { type: 'alive', starts, number: configuration?.number ?? 0 } as const
  // Asks the master whether this server is still a member. One without a configuration need not
  // ask: the master sends it the current one anyway.
  const requestsConfirmation = needsConfirmation && configuration !== null
  ctx.send(ctx.options.master, requestsConfirmation ? { ...alive, needsConfirmation } : alive)
  // Repeated with each heartbeat, because the first `ready` may be lost.
  reportReady(state, ctx)
  ctx.after(getHeartbeatInterval(ctx.options), 'heartbeat')
}

const server = defineNode<ChainServer, ChainMessage, ChainServerOptions, 'heartbeat'>(
  'chain-server',
  {
    initial: ({ machine = keyValueStore, reads }) => ({
      starts: 0,
      configuration: null,
      applied: 0,
      replica: newReplica(machine),
      latest: null,
      // The committed state, from which any server may answer reads (CRAQ).
      clean: reads === 'any' ? newReplica(machine) : null,
      // Whether it has every update that its predecessor would not resend.
      isComplete: false,
      isAdmitted: false,
      upstream: null,
      downstream: null,
      // The forwarded updates that the tail has not acknowledged.
      sent: [],
    }),
    persistent: ['starts'],
    boot(state, ctx) {
      state.starts++
      // The first chain has no history yet, so a first incarnation lacks no updates and needs no
      // admission by a predecessor.
      const isFirstStart = state.starts === 1
      state.isComplete = isFirstStart
      state.isAdmitted = isFirstStart
      // After a crash before `starts` was durable, the next start counts as the first. The master
      // may have removed the server since, while configurations that list it are still in flight.
      // That is ruled out only for a server that starts at time 0, together with the master.
      if (selectRules(ctx.options.bug).needsConfirmation(isFirstStart && !isStartOfRun(ctx)))
        state.needsConfirmation = true
      sendHeartbeat(state, ctx)
    },
    on: { ...updateHandlers, ...linkHandlers },
    steady: ['heartbeat'],
    timeout: { heartbeat: sendHeartbeat },
  },
)

/**
 * A server of a chain (van Renesse & Schneider, "Chain Replication for Supporting High Throughput
 * and Availability", 2004). Updates travel from the head to the tail, which answers them and all
 * queries.
 * @throws UsageError for invalid options.
 */
export const chainServer = withOptionChecks(
  withService(server, {
    ...chainService,
    describeLeader: (state, self) => (isHead(state, self) ? 'the head of the chain' : null),
  }),
  'chainServer()',
  {
    master: is.name(),
    machine: checkStateMachine,
    heartbeat: is.time(),
    reads: is.oneOf(['tail', 'any']),
    bug: is.oneOf(Object.keys(chainReplicationBugs)),
  },
  ['master'],
)
