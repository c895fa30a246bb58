// An object store with a bug in its garbage collector. It has a catalogue on Multi-Paxos, and keeps
// its blobs on two Raft groups behind a hash ring.

import {
  always,
  chaos,
  cluster,
  committedState,
  defineNode,
  defineProgram,
  eventually,
  type LogRequest,
  lateMessages,
  linearizable,
  logSession,
  ms,
  type ProgramContext,
  parts,
  registerModel,
  type StateMachine,
  scenario,
  seconds,
} from 'lightcone'
import { hashRing } from 'lightcone/consistent-hashing'
import { multiPaxos, multiPaxosInvariants } from 'lightcone/paxos'
import { raft, raftInvariants } from 'lightcone/raft'

type Catalogue = {
  names: Record<string, string>
  blobs: Record<string, 'pending' | 'live' | 'doomed'>
}
type CatalogueCommand =
  | { type: 'begin' | 'forget'; blob: string }
  | { type: 'publish'; name: string; blob: string }
  | { type: 'doom'; blobs: string[] }
  | { type: 'lookup'; name: string }
  | { type: 'unreferenced' }
type CatalogueOutput = { ok: boolean; blob?: string; blobs?: string[] }

const catalogueMachine: StateMachine<Catalogue, CatalogueCommand, CatalogueOutput> = {
  name: 'catalogue',
  initial: () => ({ names: {}, blobs: {} }),
  apply({ names, blobs }, command) {
    if (command.type === 'begin') blobs[command.blob] ??= 'pending'
    if (command.type === 'forget') delete blobs[command.blob]
    if (command.type === 'publish') {
      if (blobs[command.blob] !== 'pending') return { ok: false }
      const old = names[command.name]
      if (old) blobs[old] = 'doomed'
      names[command.name] = command.blob
      blobs[command.blob] = 'live'
    }
    if (command.type === 'doom') {
      const doomed = command.blobs.filter((blob) => blobs[blob] && blobs[blob] !== 'live')
      for (const blob of doomed) blobs[blob] = 'doomed'
      return { ok: true, blobs: doomed }
    }
    return { ok: true }
  },
  read: ({ names, blobs }, query) =>
    query.type === 'lookup'
      ? { ok: true, ...(names[query.name] && { blob: names[query.name] }) }
      : { ok: true, blobs: Object.keys(blobs).filter((blob) => blobs[blob] !== 'live') },
}

type Disk = { data: Record<string, number>; tombstones: string[] }
type DiskCommand =
  { type: 'put'; blob: string; value: number } | { type: 'delete' | 'get'; blob: string }
const diskMachine: StateMachine<Disk, DiskCommand, number | null> = {
  name: 'blobs',
  initial: () => ({ data: {}, tombstones: [] }),
  apply({ data, tombstones }, command) {
    if (command.type === 'put' && !tombstones.includes(command.blob))
      data[command.blob] = command.value
    if (command.type === 'delete') {
      delete data[command.blob]
      if (!tombstones.includes(command.blob)) tombstones.push(command.blob)
    }
    return null
  },
  read: ({ data }, { blob }) => data[blob] ?? null,
}

type Message =
  | { type: 'route'; request: LogRequest }
  | { type: 'upload'; request: number; name: string; value: number }
  | { type: 'download'; request: number; name: string }
  | { type: 'result'; ok: boolean; value: number | null }

const shards = ['X', 'Y']
const hostsOf = (shard: string) => [1, 2, 3].map((number) => shard.toLowerCase() + number)
const ring = hashRing(shards.map((id) => ({ id })))
const groups = parts('shard', raft, {
  options: (_options, shard) => ({ members: hostsOf(shard), machine: diskMachine }),
})
const host = defineNode<object, Message, { shard: string }>('host', {
  initial: () => ({}),
  parts: [groups],
  boot(state, ctx) {
    if (!groups.at(state, ctx.options.shard)) groups.add(state, ctx, ctx.options.shard)
  },
  on: { route: (state, { request }, ctx) => groups.pass(state, ctx, ctx.options.shard, request) },
})

function connect(ctx: ProgramContext<Message>) {
  const open = (shard: string) =>
    logSession(ctx, {
      servers: hostsOf(shard),
      machine: diskMachine,
      wrap: (request) => ({ type: 'route', request }),
    })
  const disks = Object.fromEntries(shards.map((shard) => [shard, open(shard)]))
  return {
    catalogue: logSession(ctx, { servers: ['m1', 'm2', 'm3'], machine: catalogueMachine }),
    diskOf: (blob: string) => disks[ring.place(blob, 1)[0]!]!,
  }
}

const gateway = defineProgram<{ uploads: number; seen: Record<string, number> }, Message>(
  'gateway',
  {
    initial: () => ({ uploads: 0, seen: {} }),
    persistent: ['uploads', 'seen'],
    *run(state, ctx) {
      const { catalogue, diskOf } = connect(ctx)
      for (;;) {
        const { from, caller, message } = (yield* ctx.receive())!
        if (message.type !== 'upload' && message.type !== 'download') continue
        if (message.request <= (state.seen[from] ?? 0)) continue
        state.seen[from] = message.request
        if (message.type === 'upload') {
          const blob = `${ctx.self}-${++state.uploads}`
          yield* catalogue.command({ type: 'begin', blob })
          yield* diskOf(blob).command({ type: 'put', blob, value: message.value })
          const { ok } = yield* catalogue.command({ type: 'publish', name: message.name, blob })
          ctx.replyTo(caller, { type: 'result', ok, value: null })
          continue
        }
        let value: number | null = null
        while (value === null) {
          const { blob } = yield* catalogue.query({ type: 'lookup', name: message.name })
          if (blob === undefined) break
          value = yield* diskOf(blob).query({ type: 'get', blob })
        }
        ctx.replyTo(caller, { type: 'result', ok: true, value })
      }
    },
  },
)

const collector = defineProgram<object, Message>('collector', {
  initial: () => ({}),
  *run(_state, ctx) {
    const { catalogue, diskOf } = connect(ctx)
    let suspects: string[] = []
    for (;;) {
      yield* ctx.sleep(ms(200))
      // Garbage is what two scans in a row found unreferenced.
      const { blobs: found = [] } = yield* catalogue.query({ type: 'unreferenced' })
      const garbage = found.filter((blob) => suspects.includes(blob))
      suspects = found
      if (garbage.length === 0) continue
      // The bug: it deletes what it has listed, not what `doom` returns.
      yield* catalogue.command({ type: 'doom', blobs: garbage })
      for (const blob of garbage) {
        yield* diskOf(blob).command({ type: 'delete', blob })
        yield* catalogue.command({ type: 'forget', blob })
      }
    }
  },
})

type Input = { f: 'read'; key: string } | { f: 'write'; key: string; value: number }
const user = defineProgram<
  { done: boolean },
  Message,
  { via: string },
  { after: number; input: Input }
>('user', {
  client: true,
  initial: () => ({ done: false }),
  operations: (_options, random, { self }) =>
    Array.from({ length: 10 }, (_, index) => ({
      after: random.int(0, ms(400)),
      input: random.chance(1, 2)
        ? { f: 'read', key: 'logo' }
        : { f: 'write', key: 'logo', value: Number(self.slice(1)) * 100 + index },
    })),
  *run(state, ctx) {
    for (const [index, { after, input }] of ctx.operations.entries()) {
      yield* ctx.sleep(after)
      const [request, name] = [index + 1, input.key]
      const operation = ctx.invoke(input)
      const message: Message =
        input.f === 'read'
          ? { type: 'download', request, name }
          : { type: 'upload', request, name, value: input.value }
      const result = yield* ctx.call(ctx.options.via, message, {
        reply: 'result',
        timeout: ms(1500),
      })
      if (result?.ok) ctx.complete(operation, input.f === 'read' ? result.value : undefined)
      else if (result) ctx.fail(operation)
    }
    state.done = true
  },
})

const catalogue = committedState(multiPaxos, catalogueMachine)
const disks = committedState(raft, diskMachine)

export default scenario({
  title: 'An object store with a garbage collector',
  nodes: {
    ...cluster(3, multiPaxos({ machine: catalogueMachine }), 'm'),
    ...Object.fromEntries(
      shards.flatMap((shard) => hostsOf(shard).map((id) => [id, host({ shard })])),
    ),
    ...cluster(2, gateway(), 'gw'),
    gc: collector(),
    u1: user({ via: 'gw1' }),
    u2: user({ via: 'gw2' }),
  },
  faults: [chaos(), lateMessages()],
  healAt: seconds(3),
  until: seconds(9),
  holds: [
    ...raftInvariants,
    ...multiPaxosInvariants(3),
    linearizable(registerModel()),
    always('a name has its blob', { catalogue, disks }, (all) => {
      const lost = all.catalogue
        .flatMap(({ names }) => Object.values(names))
        .find((blob) => !all.disks.some(({ data }) => blob in data))
      return lost === undefined || `${lost} is named, but not stored`
    }),
    eventually('only named blobs remain', { catalogue, disks, user }, (all) => {
      if (!all.user.every(({ done }) => done)) return 'a user has not finished'
      const named = all.catalogue.flatMap(({ names }) => Object.values(names))
      return (
        all.disks.every(({ data }) => Object.keys(data).every((blob) => named.includes(blob))) ||
        'a blob has leaked'
      )
    }),
  ],
})
