import type { Context, Micros, NodeParts, ProgramContext, Wait } from 'lightcone'

export type Fields = Record<string, unknown>

export interface Message {
  readonly type: string
  readonly id: number
}

export type HandlerContext = Context<Message>

export type NodeOptions = Partial<NodeParts<Fields, Message, unknown, string, string>>

/** A kind of node before it is defined, so that features can still change it. */
export interface Role<State = Fields> {
  readonly ids: readonly string[]
  /** The initial state, as a flat record. */
  state: State
  persistent?: readonly string[]
  boot?: (state: State, ctx: HandlerContext) => void
  on?: Record<string, (state: State, message: Message, ctx: HandlerContext) => void>
  timeout?: Record<string, (state: State, ctx: HandlerContext) => void>
  run?: (state: State, ctx: ProgramContext<Message>) => Wait<void>
  loop?: (state: State, ctx: ProgramContext<Message>) => Wait<void>
  /** Further arguments of `defineNode` or `defineProgram`. */
  options?: NodeOptions
}

/** One operation of a client. */
export interface Job {
  readonly after: Micros
  readonly input: number
}

/** Checks the handlers against the type of the state, and then erases that type. */
export function createRole<State>(role: Role<State>): Role {
  return role as unknown as Role
}

export function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  change: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, change(value, key)]))
}

type Handler = (state: Fields, ctx: HandlerContext) => void

/** Makes each handler of a role run inside `wrapper`. A generator has no handlers. */
export function wrapHandlers(
  role: Role,
  wrapper: (state: Fields, ctx: HandlerContext, next: Handler) => void,
): void {
  if (role.run || role.loop) return
  const { boot = () => {}, on = {}, timeout = {} } = role
  role.boot = (state, ctx) => wrapper(state, ctx, boot)
  role.timeout = mapValues(timeout, (handle) => (state, ctx) => wrapper(state, ctx, handle))
  role.on = mapValues(on, (handle) => (state, message, ctx) => {
    wrapper(state, ctx, (innerState, innerCtx) => handle(innerState, message, innerCtx))
  })
}

/** Returns a context with some members replaced. */
export function overrideContext(ctx: object, members: Partial<HandlerContext>): HandlerContext {
  return new Proxy(members as HandlerContext, {
    get(_members, key) {
      const value = Reflect.get(key in members ? members : ctx, key)
      return typeof value === 'function' ? value.bind(ctx) : value
    },
  })
}
