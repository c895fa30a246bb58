import type { Micros } from '../../simulator/kernel/time.ts'
import type { Context } from '../../simulator/node/context.ts'
import type { NodeParts } from '../../simulator/node/definition-fields.ts'
import { readUptime } from '../problems/uptime.ts'
import type { Message } from './messages.ts'
import type { Settings } from './options.ts'
import type { RaftServer } from './state.ts'

/**
 * The timers of a Raft server. `transfer` limits a leadership transfer. `change` and `catchUp`
 * limit how long a membership change and log compaction wait for a silent server.
 */
export type TimeoutName =
  'election' | 'heartbeat' | 'checkQuorum' | 'transfer' | 'change' | 'catchUp'

/** The context of a Raft server's handlers: its options, clock, timers and network. */
export type Ctx = Context<Message, Settings, TimeoutName>

/** The handlers of some message types, to be spread into the node's `on`. */
export type Handlers = NodeParts<RaftServer, Message, Settings, TimeoutName, never>['on']

/** Returns 0 if no enabled option needs a clock, so that the model checker then needs none. */
export function readClock(ctx: Ctx): Micros {
  return ctx.options.preVote || ctx.options.checkQuorum ? readUptime(ctx) : 0
}
