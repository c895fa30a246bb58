import { startRequestIdRange } from '../../../protocols/problems/request-ids.ts'
import { type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { Messages, ServingMessage } from './state.ts'

/** Options of `balancerClient`. */
export interface BalancerClientOptions {
  /** Balancers or backends; each request goes to one of them at random. */
  readonly to: readonly NodeId[]
  /**
   * How long it waits for a reply, in µs.
   * @defaultValue 3 s
   */
  readonly deadline?: Micros
}

interface State {
  /** Number of times the node has started; keeps request ids unique across restarts. */
  boots: number
  lastId: number
  /** The caller of each unanswered request, by request id. */
  readonly callers: Record<number, Caller>
}

const parseOptions = is.settings({ to: is.names(), deadline: is.time({ default: seconds(3) }) })
type Settings = ReturnType<typeof parseOptions>
type Ctx = Context<ServingMessage, Settings, 'deadline'>

function finishRequest({ callers }: State, reply: Messages['response' | 'reject'], ctx: Ctx): void {
  const caller = callers[reply.id]
  if (caller === undefined) return
  delete callers[reply.id]
  ctx.cancel('deadline', `${reply.id}`)
  ctx.replyTo(caller, reply)
}

/**
 * A client to nest in another node with `part()`. It answers `{ type: 'request', key }` once, with
 * `response` or `reject`, by the deadline at the latest. A rejected request may still have been
 * served.
 */
export const balancerClient: NodeFactory<object, BalancerClientOptions> = withParsedOptions(
  defineNode<State, ServingMessage, Settings, 'deadline'>('balancer-client', {
    client: true,
    initial: () => ({ boots: 0, lastId: 0, callers: {} }),
    persistent: ['boots'],
    boot: startRequestIdRange,
    on: {
      request(state, { type, key = '' }, ctx) {
        const { to, deadline } = ctx.options
        const id = ++state.lastId
        state.callers[id] = ctx.caller
        ctx.send(ctx.random.pick(to), { type, id, key, timeLeft: deadline, attempt: 1 })
        ctx.after(deadline, 'deadline', `${id}`)
      },
      response: finishRequest,
      reject: finishRequest,
    },
    timeout: {
      deadline: (state, ctx, id) =>
        finishRequest(
          state,
          // `isFinal` would tell the caller not to retry.
          { type: 'reject', id: Number(id), reason: 'timed out', isFinal: false },
          ctx,
        ),
    },
    // Timers that follow the monotonic clock.
    steady: ['deadline'],
  }),
  (options) => parseOptions(options, 'balancerClient'),
)
