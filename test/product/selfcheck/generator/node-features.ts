// Features of nodes: their effects, messages, timers, state and way of being defined.

import { defineVariant, ms, part, parts, sometimes } from 'lightcone'
import { type Draft, defineKind, type Feature, type Kind } from './draft.ts'
import {
  type HandlerContext,
  mapValues,
  type NodeOptions,
  overrideContext,
  type Role,
  wrapHandlers,
} from './role.ts'
import { type Layout, PrivateFields, PublicFields } from './state-layouts.ts'

const echo = { type: 'echo', id: 0 }
const ignore = () => {}

/** Adds an effect to each message that the server handles for the protocol. */
export function addEffect(
  { roles: { server } }: Draft,
  effect: (ctx: HandlerContext) => void,
): void {
  server.on = mapValues(server.on!, (handle) => (state, message, ctx) => {
    handle(state, message, ctx)
    if (message.type !== echo.type) effect(ctx)
  })
}

export function addNodeOptions(role: Role, options: NodeOptions): void {
  role.options = { ...role.options, ...options }
}

function replaceInContexts(
  { roles }: Draft,
  replace: (ctx: HandlerContext) => Partial<HandlerContext>,
): void {
  for (const role of Object.values(roles))
    wrapHandlers(role, (state, ctx, next) => next(state, overrideContext(ctx, replace(ctx))))
}

const withEffect = (effect: (ctx: HandlerContext) => void): Feature => ({
  apply: (draft) => addEffect(draft, effect),
})

const withServerOptions = (options: NodeOptions): Feature => ({
  apply: ({ roles }) => addNodeOptions(roles.server, options),
})

const withPayload = (create: () => unknown): Feature => ({
  group: 'payload',
  // A larger message takes longer on a link of limited bandwidth.
  changesRuns: true,
  apply: (draft) =>
    replaceInContexts(draft, (ctx) => ({
      send: (to, message) => ctx.send(to, Object.assign({ payload: create() }, message)),
    })),
})

const withLayout = (layout: Layout): Feature => ({
  group: 'state',
  apply(draft) {
    draft.layout = layout
  },
})

const withLog = (option: 'logs' | 'entries'): Feature => ({
  group: 'state',
  apply({ roles: { server } }) {
    if (server.persistent?.includes('seen')) addNodeOptions(server, { [option]: ['seen'] })
  },
})

export const nodeFeatures = {
  output: withEffect((ctx) => ctx.output({ type: 'served' })),
  randomDraw: { ...withEffect((ctx) => ctx.random.chance(1, 2)), changesRuns: true },
  buggify: withEffect((ctx) => ctx.buggify('unused')),
  note: {
    apply(draft) {
      wrapHandlers(draft.roles.server, (state, ctx, next) => {
        next(state, ctx)
        ctx.note('the server runs')
      })
      draft.options.push(() => ({ reaches: [sometimes('the server runs')] }))
    },
  },
  messageToSelf: {
    changesRuns: true,
    apply(draft) {
      addEffect(draft, (ctx) => ctx.send(ctx.self, echo))
      draft.roles.server.on!.echo = ignore
    },
  },
  work: {
    group: 'server',
    changesRuns: true,
    isUnverifiable: true,
    apply(draft) {
      addEffect(draft, (ctx) => ctx.work(ms(2), echo))
      draft.roles.server.on!.echo = ignore
      addNodeOptions(draft.roles.server, { pool: { slots: 1 } })
    },
  },
  file: {
    group: 'server',
    changesRuns: true,
    apply(draft) {
      addEffect(draft, ({ disk }) => {
        disk.write('log', 0, Uint8Array.of(1))
        disk.fsync('log', 'synced')
      })
      addNodeOptions(draft.roles.server, { disk: { synced: ignore } })
    },
  },
  watchdog: {
    changesRuns: true,
    apply(draft) {
      const { server } = draft.roles
      addEffect(draft, (ctx) => ctx.after(ms(400), 'watchdog'))
      server.timeout = { ...server.timeout, watchdog: ignore }
    },
  },
  keyedTimers: {
    apply: (draft) =>
      replaceInContexts(draft, (ctx) => ({
        after: (delay, timer) => ctx.after(delay, timer, 'key 1'),
        cancel: (timer) => ctx.cancel(timer, 'key 1'),
      })),
  },
  steadyTimers: {
    changesRuns: true,
    apply({ roles }) {
      for (const role of Object.values(roles))
        if (role.timeout) addNodeOptions(role, { steady: Object.keys(role.timeout) })
    },
  },
  setInMessages: withPayload(() => new Set([1])),
  bigintInMessages: withPayload(() => 5n),
  undefinedInMessages: withPayload(() => undefined),
  sizes: { ...withServerOptions({ sizes: { ack: 100, granted: 100 } }), changesRuns: true },
  optionNames: withServerOptions({ options: [] }),
  corruptionHandler: {
    ...withServerOptions({ corrupted: ignore }),
    group: 'server',
    changesRuns: true,
  },
  drawnOperations: {
    changesRuns: true,
    apply: ({ roles, jobs }) =>
      addNodeOptions(roles.client, {
        operations: (_options, random) =>
          jobs.map(({ input }) => ({ after: random.int(ms(5), ms(15)), input })),
      }),
  },
  nestedState: withLayout((fields) => fields),
  mapState: withLayout((fields) => new Map(Object.entries(fields))),
  classState: { ...withLayout((fields) => new PublicFields(fields)), isUnverifiable: true },
  // Private fields cannot be persistent.
  privateState: {
    ...withLayout((fields, isPersistent) => (isPersistent ? fields : new PrivateFields(fields))),
    isUnverifiable: true,
  },
  logs: withLog('logs'),
  entries: withLog('entries'),
  lane: {
    group: 'state',
    apply: ({ roles: { server } }) =>
      addNodeOptions(server, { lane: [Object.keys(server.state)[0]!] }),
  },
} satisfies Record<string, Feature>

/** Puts the server inside a host, which passes its messages on. */
function nestServer(draft: Draft, isKeyed: boolean): void {
  // A property of several kinds must accept an empty list of keyed parts (docs/semantics.md).
  if (isKeyed) draft.assumesAllNodes = false
  draft.createNode.server = (kind) => {
    const single = part('inner', kind)
    const keyed = parts('inner', kind, { initial: ['first'] })
    return defineKind('host', {
      initial: () => ({}),
      parts: [isKeyed ? keyed : single],
      on: mapValues(draft.roles.server.on!, () => (state, message, ctx) => {
        if (isKeyed) keyed.pass(state, ctx, 'first', message)
        else single.pass(state, ctx, message)
      }),
    })()
  }
}

/** Rewrites the server as a generator, unless it has timers. */
function convertToLoop({ roles }: Draft): void {
  const {
    boot,
    on,
    timeout = {},
    options: { steady: _steady, ...options } = {},
    ...rest
  } = roles.server
  if (Object.keys(timeout).length > 0) return
  roles.server = {
    ...rest,
    options,
    *loop(state, ctx) {
      boot?.(state, overrideContext(ctx, {}))
      const { from, caller, message } = (yield* ctx.receive())!
      const reply: HandlerContext['reply'] = (response) => ctx.replyTo(caller, response)
      on![message.type]?.(state, message, overrideContext(ctx, { from, reply }))
    },
  }
}

/** These take the server as other features have left it, so they are applied last. */
export const serverForms = {
  part: { group: 'server', changesRuns: true, apply: (draft) => nestServer(draft, false) },
  keyedPart: { group: 'server', changesRuns: true, apply: (draft) => nestServer(draft, true) },
  loop: { group: 'server', apply: convertToLoop },
  variant: {
    group: 'server',
    apply(draft) {
      draft.defineServer = ({ on = {}, ...definition }) => {
        const base = defineKind('server', { ...definition, on: mapValues(on, () => ignore) })
        return defineVariant(base, { on } as never) as unknown as Kind
      }
    },
  },
} satisfies Record<string, Feature>
