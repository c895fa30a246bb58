import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Context, NodeId, NodeKind } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../../simulator/node/definition.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { part } from '../../../simulator/node/parts/part.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { EventuallyOptions } from '../../../simulator/properties/eventually.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import type { GuardedWrite, LockAnswer } from '../locks.ts'
import { createProgressProperty } from './client-progress.ts'
import { paceShape } from './pace.ts'

/** Options for a lock worker. */
export interface LockWorkerOptions<Service> {
  /** Options for the lock service's client. */
  readonly service: Service
  /**
   * The node that it writes to: a `guardedStore`, which rejects earlier holders' fencing tokens.
   */
  readonly store: NodeId
  /**
   * The lock's name.
   * @defaultValue 'store'
   */
  readonly lock?: string
  /**
   * The number of times to acquire the lock.
   * @defaultValue 3
   */
  readonly turns?: number
  /**
   * The number of writes per acquisition.
   * @defaultValue 3
   */
  readonly writes?: number
  /**
   * The interval between writes, in µs.
   * @defaultValue 50 ms
   */
  readonly every?: Micros
  /**
   * The range of the delay before each lock request, in µs.
   * @defaultValue 0–200 ms
   */
  readonly thinkTime?: readonly [min: Micros, max: Micros]
}

/** The state of a lock worker. A *turn* is one critical section. */
export interface LockWorker {
  /** The number of times that it has acquired the lock. */
  begun: number
  /** The number of finished turns, whether completed or ended by losing the lock. */
  over: number
  planned: number
  /**
   * The current turn, with its fencing token and remaining writes (`left`); `null` without the
   * lock.
   */
  turn: { readonly name: string; readonly token: number | null; left: number } | null
}

/** The kind of all lock workers, whatever their lock service. */
export const lockWorkerKind: NodeKind<LockWorker> = { kind: 'lock-worker' }

export const getLockName = ({ lock = 'store' }: LockWorkerOptions<unknown>): string => lock

export const getWriteInterval = ({ every = ms(50) }: LockWorkerOptions<unknown>): Micros => every

type Message = GuardedWrite | { readonly type: 'written' | 'refused' }
type Timeout = 'begin' | 'write'

/**
 * Creates a kind of worker that repeatedly acquires a lock from `service` and writes to a
 * `guardedStore`, which uses fencing tokens to reject writes from earlier lock holders.
 */
export function lockWorker<Client, Service>(
  service: NodeFactory<Client, Service>,
): NodeFactory<LockWorker, LockWorkerOptions<Service>> {
  type Options = LockWorkerOptions<Service>
  type Ctx = Context<Message, Options, Timeout>
  const scheduleNextTurn = (state: LockWorker, ctx: Ctx) => {
    state.turn = null
    if (state.over < state.planned) ctx.after(ctx.options.thinkTime ?? [0, ms(200)], 'begin')
  }
  // Embeds the lock service's client in the worker. `lock.ask` passes it a request.
  const lock = part('lock', service, {
    options: ({ service: options }: Options) => options,
    /** Handles a response from the embedded lock client. */
    answered(state: LockWorker, response: LockAnswer, ctx: Ctx) {
      if (response.type === 'locked') {
        ctx.note('a worker has the lock')
        const { writes = 3 } = ctx.options
        state.turn = { name: `${ctx.self}.${++state.begun}`, token: response.token, left: writes }
        write(state, ctx)
      } else if (response.type === 'lost' && state.turn !== null) {
        ctx.note('a worker loses the lock')
        endTurn(state, ctx)
      } else if (response.type === 'unlocked') scheduleNextTurn(state, ctx)
    },
  })
  const endTurn = (state: LockWorker, ctx: Ctx) => {
    state.turn = null
    state.over++
    ctx.cancel('write')
    lock.ask(state, ctx, { type: 'unlock', name: getLockName(ctx.options) })
  }
  const write = (state: LockWorker, ctx: Ctx) => {
    const { turn } = state
    if (turn === null) return
    if (turn.left-- === 0) {
      endTurn(state, ctx)
      return
    }
    ctx.send(ctx.options.store, { type: 'write', turn: turn.name, token: turn.token })
    ctx.after(getWriteInterval(ctx.options), 'write')
  }
  const definition = defineNode<LockWorker, Message, Options, Timeout>(lockWorkerKind.kind, {
    initial: ({ turns = 3 }) => ({ begun: 0, over: 0, planned: turns, turn: null }),
    persistent: ['begun', 'over'],
    parts: [lock],
    boot: scheduleNextTurn,
    on: { written() {}, refused() {} },
    timeout: {
      begin: (state, ctx) => lock.ask(state, ctx, { type: 'lock', name: getLockName(ctx.options) }),
      write,
    },
    // These timers follow the monotonic clock.
    steady: ['begin', 'write'],
  })
  const checkOptions = is.options<Options>(
    {
      service: (options) => (service as (options: unknown) => unknown)(options),
      store: is.name(),
      lock: is.name(),
      // `is.limit` also accepts `Infinity`.
      turns: is.limit(is.integer({ min: 0 })),
      writes: is.limit(is.integer({ min: 0 })),
      every: is.time({ min: 0 }),
      thinkTime: paceShape.thinkTime,
    },
    ['store'],
  )
  return withParsedOptions(definition, (options: Options) => checkOptions(options, 'lockWorker()'))
}

/** Once faults stop, every worker finishes all its turns, within `within` µs if given. */
export function everyWorkerHasItsTurns(options: EventuallyOptions = {}): Property {
  return createProgressProperty(
    'every worker has its turns',
    lockWorkerKind,
    ({ id, state }) => `${id} has had ${state.over} of its ${state.planned} turns`,
    options,
  )
}
