// Tiny protocols, each with a bug and its fix. Each has a node `server` and a client `c1`.

import { linearizable, ms, type Property, registerModel } from 'lightcone'
import { type FaultName, listFaults } from './faults.ts'
import { createRole, type Fields, type HandlerContext, type Job, type Role } from './role.ts'

export interface ProtocolOptions {
  readonly hasBug: boolean
  /** The first operation that can show the bug. */
  readonly depth: number
  readonly jobCount: number
  readonly listJobs: (ctx: { readonly operations: readonly unknown[] }) => readonly Job[]
}

/** A condition on the states of some roles, which features turn into different properties. */
export interface Requirement {
  readonly type: 'invariant' | 'goal'
  readonly roles: readonly string[]
  readonly isMet: (states: Readonly<Record<string, readonly Fields[]>>) => boolean
}

export interface Design {
  readonly roles: { server: Role; client: Role } & Record<string, Role>
  readonly requirement: Requirement | Property
}

interface Protocol {
  readonly create: (options: ProtocolOptions) => Design
  /** Each of these faults can show the bug. */
  readonly revealedBy: readonly FaultName[]
  /** The fix also survives these. */
  readonly tolerates: readonly FaultName[]
  /** The fix relies on the durations of timers, which `verify` ignores. */
  readonly needsTiming?: true
  /** The bug is a cycle of timeouts, so `verify` also searches without a bound on them. */
  readonly needsEndlessRun?: true
}

const itemCount = 999

/** Sends each job until it is acknowledged, or until `givesUp` says to take its item back. */
function createSender({ listJobs }: ProtocolOptions, givesUp = (_id: number) => false): Role {
  const initial = { done: 0, pending: 0, isFinished: false, items: itemCount }
  type State = typeof initial
  const send = (state: State, ctx: HandlerContext) => {
    ctx.send('server', { type: 'add', id: state.pending })
    ctx.after(ms(30), 'retry')
  }
  const scheduleJob = (state: State, ctx: HandlerContext) => {
    const job = listJobs(ctx)[state.done]
    if (job) ctx.after(job.after, 'start')
    else state.isFinished = true
  }
  const finishJob = (state: State, ctx: HandlerContext) => {
    state.done++
    state.pending = 0
    ctx.cancel('retry')
    scheduleJob(state, ctx)
  }
  return createRole({
    ids: ['c1'],
    state: initial,
    boot: scheduleJob,
    on: {
      ack(state, { id }, ctx) {
        if (id === state.pending) finishJob(state, ctx)
      },
    },
    timeout: {
      start(state, ctx) {
        state.pending = listJobs(ctx)[state.done]!.input
        state.items--
        send(state, ctx)
      },
      retry(state, ctx) {
        if (!givesUp(state.pending)) return send(state, ctx)
        state.items++
        finishJob(state, ctx)
      },
    },
  })
}

function createReceiver(onRepeat: (id: number) => 'acknowledge' | 'count' | 'ignore'): Role {
  return createRole({
    ids: ['server'],
    state: { seen: [] as number[], items: 0 },
    persistent: ['seen', 'items'],
    on: {
      add(state, { id }, ctx) {
        const isNew = !state.seen.includes(id)
        if (isNew) state.seen.push(id)
        const action = isNew ? 'count' : onRepeat(id)
        if (action === 'count') state.items++
        if (action !== 'ignore') ctx.reply({ type: 'ack', id })
      },
    },
  })
}

/** The bug counts a repeated request twice. */
function createCounter(options: ProtocolOptions): Design {
  const { hasBug, depth } = options
  return {
    roles: {
      server: createReceiver((id) => (hasBug && id >= depth ? 'count' : 'acknowledge')),
      client: createSender(options),
    },
    requirement: {
      type: 'invariant',
      roles: ['server'],
      isMet: ({ server }) => server![0]!.items === (server![0]!.seen as number[]).length,
    },
  }
}

/** The bug does not acknowledge a repeated request. */
function createUpload(options: ProtocolOptions): Design {
  const { hasBug, depth } = options
  return {
    roles: {
      server: createReceiver((id) => (hasBug && id >= depth ? 'ignore' : 'acknowledge')),
      client: createSender(options),
    },
    requirement: {
      type: 'goal',
      roles: ['client'],
      isMet: ({ client }) => client![0]!.isFinished === true,
    },
  }
}

/** The bug takes an item back after a timeout, although it may have arrived. */
function createTransfer(options: ProtocolOptions): Design {
  return {
    roles: {
      server: createReceiver(() => 'acknowledge'),
      client: createSender(options, (id) => options.hasBug && id >= options.depth),
    },
    requirement: {
      type: 'invariant',
      roles: ['server', 'client'],
      isMet: ({ server, client }) =>
        Number(server![0]!.items) + Number(client![0]!.items) <= itemCount,
    },
  }
}

/**
 * The bug loses acknowledged items in a crash. The fix misses the goal too, if shrinking removes an
 * operation or a restart.
 */
function createArchive(options: ProtocolOptions): Design {
  const server = createReceiver(() => 'acknowledge')
  return {
    roles: {
      server: options.hasBug ? { ...server, persistent: [] } : server,
      client: createSender(options),
    },
    requirement: {
      type: 'goal',
      roles: ['server'],
      isMet: (states) => states.server![0]!.items === options.jobCount,
    },
  }
}

const mutualExclusion: Requirement = {
  type: 'invariant',
  roles: ['client'],
  isMet: ({ client }) => client!.filter(({ isHolder }) => isHolder).length <= 1,
}

/** The bug forgets the holder in a crash. */
function createLock({ hasBug, listJobs }: ProtocolOptions): Design {
  const server = createRole({
    ids: ['server'],
    state: { holder: '', released: {} as Record<string, number> },
    persistent: hasBug ? ['released'] : ['released', 'holder'],
    on: {
      acquire(state, { id }, ctx) {
        if (id <= (state.released[ctx.from] ?? 0)) return
        state.holder ||= `${ctx.from}/${id}`
        if (state.holder === `${ctx.from}/${id}`) ctx.reply({ type: 'granted', id })
      },
      release(state, { id }, ctx) {
        state.released[ctx.from] = Math.max(id, state.released[ctx.from] ?? 0)
        if (state.holder === `${ctx.from}/${id}`) state.holder = ''
      },
    },
  })
  const client = createRole({
    ids: ['c1', 'c2'],
    state: { isHolder: false },
    *run(state, ctx) {
      for (const { after, input: id } of listJobs(ctx)) {
        yield* ctx.sleep(after)
        while (!state.isHolder)
          state.isHolder = (yield* ctx.call('server', { type: 'acquire', id }, ms(20))) !== null
        yield* ctx.sleep(ms(80))
        state.isHolder = false
        ctx.send('server', { type: 'release', id })
      }
    },
  })
  return { roles: { server, client }, requirement: mutualExclusion }
}

/** The bug accepts the grant of an earlier round. */
function createLease({ hasBug, depth }: ProtocolOptions): Design {
  const server = createRole({
    ids: ['server'],
    state: { isLeased: false },
    persistent: ['isLeased'],
    boot: (_state, ctx) => ctx.after(ms(55), 'expire'),
    on: {
      request(state, { id }, ctx) {
        if (state.isLeased) return
        state.isLeased = true
        ctx.after(ms(55), 'expire')
        ctx.reply({ type: 'grant', id })
      },
    },
    timeout: {
      expire(state) {
        state.isLeased = false
      },
    },
  })
  const client = createRole({
    ids: ['c1', 'c2'],
    state: { isHolder: false, round: 0 },
    boot: (_state, ctx) => ctx.after([ms(1), ms(40)], 'round'),
    on: {
      grant(state, { id }) {
        if (id === state.round || (hasBug && id >= depth / 2)) state.isHolder = true
      },
    },
    timeout: {
      round(state, ctx) {
        state.isHolder = false
        if (++state.round > depth + 6) return
        ctx.send('server', { type: 'request', id: state.round })
        ctx.after([ms(40), ms(50)], 'round')
      },
    },
  })
  return { roles: { server, client }, requirement: mutualExclusion }
}

/**
 * The bug pauses the heartbeats after a write. Lost heartbeats have the same effect, also on the
 * fix. At an odd depth, the takeover needs a message.
 */
function createFailover({ hasBug, depth }: ProtocolOptions): Design {
  const server = createRole({
    ids: ['server'],
    state: { isLeader: true, writes: 0 },
    boot: (_state, ctx) => ctx.after(ms(20), 'heartbeat'),
    on: {
      write(state, _message, ctx) {
        if (state.writes === depth) return
        if (++state.writes === depth && hasBug) ctx.after(ms(200), 'heartbeat')
      },
    },
    timeout: {
      heartbeat(_state, ctx) {
        ctx.send('standby', { type: 'heartbeat', id: 0 })
        ctx.after(ms(20), 'heartbeat')
      },
    },
  })
  const standby = createRole({
    ids: ['standby'],
    state: { isLeader: false },
    boot: (_state, ctx) => ctx.after(ms(110), 'suspect'),
    on: {
      heartbeat: (_state, _message, ctx) => ctx.after(ms(110), 'suspect'),
      lead(state) {
        state.isLeader = true
      },
    },
    timeout: {
      suspect(state, ctx) {
        if (depth % 2 === 1) ctx.send('c1', { type: 'mayLead', id: 0 })
        else state.isLeader = true
      },
    },
  })
  const client = createRole({
    ids: ['c1'],
    state: {},
    boot: (_state, ctx) => ctx.after(ms(30), 'write'),
    on: { mayLead: (_state, _message, ctx) => ctx.reply({ type: 'lead', id: 0 }) },
    timeout: {
      write(_state, ctx) {
        ctx.send('server', { type: 'write', id: 0 })
        ctx.after(ms(30), 'write')
      },
    },
  })
  return {
    roles: { server, standby, client },
    requirement: {
      type: 'invariant',
      roles: ['server', 'standby'],
      isMet: (states) => !(states.server![0]!.isLeader && states.standby![0]!.isLeader),
    },
  }
}

/** The bug postpones the flush at each write. */
function createBuffer({ hasBug }: ProtocolOptions): Design {
  const server = createRole({
    ids: ['server'],
    state: { isDirty: false, hasFlushed: false },
    on: {
      write(state, { id }, ctx) {
        if (hasBug || !state.isDirty) ctx.after(ms(90), 'flush')
        state.isDirty = true
        ctx.reply({ type: 'written', id })
      },
    },
    timeout: {
      flush(state) {
        state.isDirty = false
        state.hasFlushed = true
      },
    },
  })
  const client = createRole({
    ids: ['c1'],
    state: {},
    boot: (_state, ctx) => ctx.after(ms(20), 'write'),
    on: { written: (_state, _message, ctx) => ctx.after(ms(20), 'write') },
    timeout: { write: (_state, ctx) => ctx.send('server', { type: 'write', id: 0 }) },
  })
  return {
    roles: { server, client },
    requirement: {
      type: 'goal',
      roles: ['server'],
      isMet: (states) => states.server![0]!.hasFlushed === true,
    },
  }
}

/** The bug loses the value in a crash. */
function createRegister({ hasBug, listJobs }: ProtocolOptions): Design {
  const server = createRole({
    ids: ['server'],
    state: { value: 0 },
    persistent: hasBug ? [] : ['value'],
    on: {
      write(state, { id }, ctx) {
        state.value = Math.max(state.value, id)
        ctx.reply({ type: 'result', id })
      },
      read: (state, _message, ctx) => ctx.reply({ type: 'result', id: state.value }),
    },
  })
  const client = createRole({
    ids: ['c1', 'c2'],
    state: {},
    *run(_state, ctx) {
      const isWriter = ctx.self === 'c1'
      const f = isWriter ? 'write' : 'read'
      if (!isWriter) yield* ctx.sleep(ms(30))
      for (const { after, input: id } of listJobs(ctx)) {
        yield* ctx.sleep(after)
        const operation = ctx.invoke({ f, key: 'x', ...(isWriter && { value: id }) })
        const reply = yield* ctx.call('server', { type: f, id }, ms(30))
        if (reply) ctx.complete(operation, isWriter ? undefined : reply.id || null)
        yield* ctx.sleep(ms(60))
      }
    },
  })
  return { roles: { server, client }, requirement: linearizable(registerModel()) }
}

const tolerates = listFaults('loss', 'delay', 'duplicate', 'crash')

const table = {
  counter: {
    create: createCounter,
    revealedBy: listFaults('loss', 'delay', 'duplicate'),
    tolerates,
  },
  transfer: { create: createTransfer, revealedBy: listFaults('loss', 'delay'), tolerates },
  upload: { create: createUpload, revealedBy: listFaults('loss'), tolerates },
  lock: { create: createLock, revealedBy: listFaults('crash'), tolerates },
  register: { create: createRegister, revealedBy: listFaults('crash'), tolerates },
  archive: { create: createArchive, revealedBy: listFaults('crash'), tolerates },
  lease: { create: createLease, revealedBy: listFaults('delay'), tolerates, needsTiming: true },
  failover: {
    create: createFailover,
    revealedBy: ['none', 'rareLoss'],
    tolerates: ['duplication'],
    needsTiming: true,
  },
  buffer: { create: createBuffer, revealedBy: ['none'], tolerates: [], needsEndlessRun: true },
} satisfies Record<string, Protocol>

export type ProtocolName = keyof typeof table

export const protocols: Readonly<Record<ProtocolName, Protocol>> = table
