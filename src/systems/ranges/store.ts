import { clone } from '../../data/clone.ts'
import type { Caller, Context, MessagesByType, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { ignore } from '../../node/ignore.ts'
import { parts } from '../../node/parts/part.ts'
import type { LogResponse } from '../../problems/replicated-log.ts'
import type { StateMachine } from '../../problems/state-machine.ts'
import { currentConfiguration } from '../../protocols/raft/log.ts'
import type { AdministratorResponse } from '../../protocols/raft/messages.ts'
import type { RaftOptions } from '../../protocols/raft/options.ts'
import { raft } from '../../protocols/raft/raft.ts'
import { beginWith } from '../../protocols/raft/snapshots.ts'
import type { Server } from '../../protocols/raft/state.ts'
import type { Order, RangeRequest, RangesMessage } from './messages.ts'
import { type RangeStoreOptions, resolveRangeStoreOptions, type StoreSettings } from './options.ts'
import { newRange, type Range, type RangeCommand, type RangeOutput, rangeMachine } from './range.ts'
import type { Route } from './routes.ts'

/** A store: a replica of each of several ranges. */
export interface RangeStore {
  /** Whether it has made the ranges that are there from the beginning. */
  hasBegun: boolean
  /** Ranges that are over, of which it has no replica any more, and what each had taken over. */
  over: Record<string, readonly string[]>
  /** How many requests have come since the last report, by range. */
  requests: Record<string, number>
}

type Ctx = Context<RangesMessage, StoreSettings, 'report' | 'bury'>
type Messages = MessagesByType<RangesMessage>

/** Whom the answer of a group is for: a client, another store, or nobody. */
type About = { readonly caller: Caller } | null

const groups = parts('ranges', raft, {
  options: ({ group, rules }: StoreSettings): RaftOptions => ({
    ...group,
    machine: rangeMachine(rules) as StateMachine,
  }),
  answered: (state: RangeStore, answer: LogResponse | AdministratorResponse, ctx: Ctx, about: About, id) => {
    if (answer.type === 'notLeader' && about !== null) ctx.replyTo(about.caller, answer)
    if (answer.type === 'result') answered(state, id, answer.output as RangeOutput, about, ctx)
  },
  changed(state: RangeStore, group: Server, ctx: Ctx, id) {
    const range = rangeOf(group)
    if (range.born.length > 0) raise(state, group, ctx)
    // Followers have to hear that it is over before its leader falls silent.
    if (range.isOver && state.over[id] === undefined) {
      state.over[id] = range.absorbed
      ctx.after(10 * ctx.options.reportEvery, 'bury', id)
    }
  },
  missing(state: RangeStore, id, ctx: Ctx) {
    const absorbed = state.over[id]
    if (absorbed === undefined) groups.add(state, ctx, id)
    else ctx.send(ctx.from, { type: 'rangeIsOver', range: id, absorbed })
  },
})

/** The range as a replica of its group has it. */
export function rangeOf({ replica }: Server): Range {
  return replica.machine as Range
}

/** The groups of which a store has a replica, in the order in which it got them. */
export function groupsOf(state: RangeStore): readonly Server[] {
  return groups.ids(state).map((id) => groups.at(state, id)!)
}

/** Makes groups of what was split off, with the members that the range had; all of them come to this at the same entry. */
function raise(state: RangeStore, group: Server, ctx: Ctx): void {
  const range = rangeOf(group)
  const { voters } = currentConfiguration(group)
  for (const child of range.born) begin(state, child, voters, group.role.type === 'leader', ctx)
  range.born = []
}

function begin(state: RangeStore, range: Range, members: readonly NodeId[], leads: boolean, ctx: Ctx): void {
  const { id } = range
  // A store that restarts applies old splits again, and one that lagged behind may have got a snapshot.
  if (groups.at(state, id) !== undefined || state.over[id] !== undefined) return
  groups.add(state, ctx, id)
  beginWith(groups.at(state, id)!, members, range)
  ctx.note('a range begins')
  if (leads) groups.ask(state, ctx, id, { type: 'timeoutNow', term: 0 }, null)
}

function answered(state: RangeStore, id: string, output: RangeOutput, about: About, ctx: Ctx): void {
  if (output.type === 'done' || output.type === 'epochNotMatch') {
    if (about !== null) ctx.replyTo(about.caller, output)
  } else if (output.type === 'merged') {
    if (output.isMerged) report(state, id, ctx)
    if (about !== null) ctx.replyTo(about.caller, output)
  } else if (output.isChanged) report(state, id, ctx)
}

/** Has a range's group log a command. Which client it is from, and whether it comes again, the range knows by itself. */
function propose(state: RangeStore, id: string, command: RangeCommand, about: About, ctx: Ctx): void {
  groups.ask(state, ctx, id, { type: 'command', session: '', sequence: 0, command }, about)
}

function client(state: RangeStore, message: RangeRequest, ctx: Ctx): void {
  const { range: id, ...asked } = message
  if (groups.at(state, id) === undefined) {
    ctx.reply({ type: 'unknownRange' })
    return
  }
  state.requests[id] = (state.requests[id] ?? 0) + 1
  const about = { caller: ctx.caller }
  const command = { ...asked, client: ctx.from }
  if (asked.input.f === 'read') groups.ask(state, ctx, id, { type: 'query', command }, about)
  else propose(state, id, command, about, ctx)
}

/** A group that a server leads, and of which it knows all that is committed; `null` unless it does. */
function led(state: RangeStore, id: string): Server | null {
  const group = groups.at(state, id)
  if (group?.role.type !== 'leader' || group.commitIndex < group.role.noOpIndex) return null
  return group
}

function reportTimeout(state: RangeStore, ctx: Ctx): void {
  for (const id of groups.ids(state)) {
    report(state, id, ctx)
    const group = led(state, id)
    if (group !== null && rangeOf(group).merging !== null) askToTakeOver(rangeOf(group), ctx)
  }
  ctx.after(ctx.options.reportEvery, 'report')
}

function report(state: RangeStore, id: string, ctx: Ctx): void {
  const group = led(state, id)
  if (group === null || rangeOf(group).isOver) return
  const { data } = rangeOf(group)
  const requests = state.requests[id] ?? 0
  delete state.requests[id]
  ctx.send(ctx.options.driver, {
    type: 'report',
    route: routeOf(group, ctx.self),
    keys: Object.keys(data).length,
    requests,
  })
}

function routeOf(group: Server, leader: NodeId): Route {
  const { id, start, end, version } = rangeOf(group)
  const members = currentConfiguration(group).voters
  return { id, start, end, version, configuration: group.configurationIndex, members, leader }
}

/** Any store may lead the neighbour by now; whoever does, does it once. */
function askToTakeOver(source: Range, ctx: Ctx): void {
  const { into, version } = source.merging!
  ctx.broadcast({ type: 'takeOver', into, version, source: clone(source) }, ctx.nodes.filter(isStore(ctx)))
}

const isStore = (ctx: Ctx) => (node: NodeId) => node === ctx.self || ctx.peers.includes(node)

function takeOver(state: RangeStore, message: Messages['takeOver'], ctx: Ctx): void {
  const { into, version, source } = message
  const absorbed = state.over[into]
  if (absorbed !== undefined)
    ctx.reply({
      type: 'merged',
      source: source.id,
      sourceVersion: source.version,
      isMerged: absorbed.includes(source.id),
    })
  else if (led(state, into) !== null)
    propose(state, into, { type: 'commitMerge', version, source }, { caller: ctx.caller }, ctx)
}

/**
 * The neighbour has taken it over, or never will, as it has changed since. The answer is for one attempt: an old refusal must not end
 * a later one, which may succeed yet.
 */
function merged(state: RangeStore, message: Messages['merged'], ctx: Ctx): void {
  const { source, sourceVersion: version, isMerged } = message
  const group = led(state, source)
  if (group === null || rangeOf(group).merging === null || rangeOf(group).version !== version) return
  ctx.note(isMerged ? 'a range is merged' : 'a merge is given up')
  propose(state, source, { type: isMerged ? 'end' : 'rollbackMerge', version }, null, ctx)
}

function rangeIsOver(state: RangeStore, { range, absorbed }: Messages['rangeIsOver'], ctx: Ctx): void {
  state.over[range] ??= absorbed
  groups.remove(state, ctx, range)
}

/** The driver's wishes. Whether the range still has that version, its log decides. */
function order(state: RangeStore, message: Order, ctx: Ctx): void {
  const { range: id, version } = message
  const group = led(state, id)
  if (group === null || rangeOf(group).version !== version) return
  switch (message.type) {
    case 'split': {
      const keys = Object.keys(rangeOf(group).data).sort()
      const at = keys[Math.floor(keys.length / 2)]
      if (at !== undefined) propose(state, id, { type: 'split', version, at }, null, ctx)
      return
    }
    case 'merge': {
      const { into, intoVersion } = message
      propose(state, id, { type: 'prepareMerge', version, into, intoVersion }, null, ctx)
      return
    }
    case 'move':
      groups.ask(state, ctx, id, { type: 'changeMembership', members: message.members }, null)
      return
    case 'lead':
      groups.ask(state, ctx, id, { type: 'transferLeadership', to: message.to }, null)
      return
    default:
      message satisfies never
  }
}

const definition = defineNode<RangeStore, RangesMessage, StoreSettings, 'report' | 'bury'>('range-store', {
  initial: () => ({ hasBegun: false, over: {}, requests: {} }),
  persistent: ['hasBegun', 'over'],
  parts: [groups],
  boot(state, ctx) {
    const { splits, replicas, reportEvery } = ctx.options
    if (!state.hasBegun) {
      state.hasBegun = true
      const stores = ctx.nodes.filter(isStore(ctx))
      for (const [place, start] of ['', ...splits].entries()) {
        const members = stores.map((_, other) => stores[(place + other) % stores.length]!).slice(0, replicas)
        const range = newRange(`r${place + 1}`, start, splits[place] ?? null)
        if (members.includes(ctx.self)) begin(state, range, members, false, ctx)
      }
    }
    for (const id of Object.keys(state.over)) ctx.after(10 * reportEvery, 'bury', id)
    ctx.after([0, reportEvery], 'report')
  },
  on: {
    client,
    takeOver,
    merged,
    rangeIsOver,
    split: order,
    merge: order,
    move: order,
    lead: order,
    // Who was asked to take a range over does not lead any more; the next report asks again.
    notLeader: ignore,
  },
  timeout: {
    report: reportTimeout,
    bury: (state, ctx, id) => groups.remove(state, ctx, id),
  },
})

/**
 * A store of ranges of keys, each of which is replicated by a Raft group of its own, in the manner of TiKV: ranges split, merge and
 * move while clients use them.
 * @throws UsageError for options that make no sense.
 */
export const rangeStore: NodeFactory<RangeStore, RangeStoreOptions> = Object.assign(
  (options: RangeStoreOptions) => definition(resolveRangeStoreOptions(options)),
  { kind: definition.kind, definition: definition.definition! },
)
