import { eventually } from '../checkers/eventually.ts'
import type { Property } from '../checkers/property.ts'
import { type Micros, ms } from '../kernel/time.ts'
import { configured } from '../node/configured.ts'
import type { Context, NodeId } from '../node/context.ts'
import { defineNode } from '../node/define-node.ts'
import type { NodeFactory } from '../node/definition.ts'
import { part } from '../node/parts/part.ts'
import * as is from '../options/checks.ts'
import type { GuardedWrite, LockAnswer } from '../problems/locks.ts'
import { paceShape } from './pace.ts'

/** How a worker is set up that takes turns with others under a lock. */
export interface LockWorkerOptions<Service> {
  /** How the client of the lock service is set up. */
  readonly service: Service
  /** The `guardedStore` that it writes to. */
  readonly store: NodeId
  /** The lock; `store` unless told. */
  readonly lock?: string
  /** How often it takes the lock; 3 times unless told. */
  readonly turns?: number
  /** How often it writes each time, and how long after each other, µs; 3 times, 50 ms unless told. */
  readonly writes?: number
  readonly every?: Micros
  /** The pause before it asks for the lock, µs; from 0 to 200 ms unless told. */
  readonly thinkTime?: readonly [min: Micros, max: Micros]
}

/** Somebody who works under a lock. */
export interface LockWorker {
  /** How often it has been given the lock. */
  begun: number
  /** How often it has had the lock, to the end of its work or to the loss of the lock. */
  over: number
  planned: number
  /** What it is doing with the lock; `null` while it has none. */
  turn: { readonly name: string; readonly token: number | null; left: number } | null
}

type Message = GuardedWrite | { readonly type: 'written' | 'refused' }
type Timeout = 'begin' | 'write'

/** Workers that take turns with a store, under a lock of any service that solves the problem. */
export function lockWorker<Client, Service>(
  service: NodeFactory<Client, Service>,
): NodeFactory<LockWorker, LockWorkerOptions<Service>> {
  type Options = LockWorkerOptions<Service>
  type Ctx = Context<Message, Options, Timeout>
  const nameOf = ({ lock = 'store' }: Options) => lock
  const rest = (state: LockWorker, ctx: Ctx) => {
    state.turn = null
    if (state.over < state.planned) ctx.after(ctx.options.thinkTime ?? [0, ms(200)], 'begin')
  }
  const lock = part('lock', service, {
    options: ({ service: options }: Options) => options,
    answered(state: LockWorker, answer: LockAnswer, ctx: Ctx) {
      if (answer.type === 'locked') {
        ctx.note('a worker has the lock')
        const { writes = 3 } = ctx.options
        state.turn = { name: `${ctx.self}.${++state.begun}`, token: answer.token, left: writes }
        write(state, ctx)
      } else if (answer.type === 'lost' && state.turn !== null) {
        ctx.note('a worker loses the lock')
        end(state, ctx)
      } else if (answer.type === 'unlocked') rest(state, ctx)
    },
  })
  const end = (state: LockWorker, ctx: Ctx) => {
    state.turn = null
    state.over++
    ctx.cancel('write')
    lock.ask(state, ctx, { type: 'unlock', name: nameOf(ctx.options) })
  }
  const write = (state: LockWorker, ctx: Ctx) => {
    const { turn } = state
    if (turn === null) return
    if (turn.left-- === 0) {
      end(state, ctx)
      return
    }
    ctx.send(ctx.options.store, { type: 'write', turn: turn.name, token: turn.token })
    ctx.after(ctx.options.every ?? ms(50), 'write')
  }
  const definition = defineNode<LockWorker, Message, Options, Timeout>('lock-worker', {
    initial: ({ turns = 3 }) => ({ begun: 0, over: 0, planned: turns, turn: null }),
    persistent: ['begun', 'over'],
    parts: [lock],
    boot: rest,
    on: { written() {}, refused() {} },
    timeout: {
      begin: (state, ctx) => lock.ask(state, ctx, { type: 'lock', name: nameOf(ctx.options) }),
      write,
    },
    steady: ['begin', 'write'],
  })
  const checkOptions = is.options<Options>(
    {
      service: (options) => (service as (options: unknown) => unknown)(options),
      store: is.name(),
      lock: is.name(),
      turns: is.limit(is.integer(undefined, 0)),
      writes: is.limit(is.integer(undefined, 0)),
      every: is.time(undefined, 0),
      thinkTime: paceShape.thinkTime,
    },
    ['store'],
  )
  return configured(definition, (options: Options) => checkOptions(options, 'lockWorker()'))
}

/** Once all is whole again, every worker gets the lock as often as it wants. */
export function everyWorkerHasItsTurns(options: { readonly within?: Micros } = {}): Property {
  return eventually(
    'every worker has its turns',
    { kind: 'lock-worker' } as { kind: string; stateType?: LockWorker },
    (workers, nodes) => {
      const waiting = nodes.filter((_, index) => workers[index]!.over < workers[index]!.planned)
      if (waiting.length === 0) return true
      return waiting
        .map(({ id, state }) => `${id} has had ${state.over} of its ${state.planned} turns`)
        .join(', ')
    },
    options,
  )
}
