import { listSameKindNodes } from '../../../protocols/problems/node-lists.ts'
import type { LogResponse } from '../../../protocols/problems/replicated-log.ts'
import type { StateMachine } from '../../../protocols/problems/state-machine.ts'
import { seedInitialSnapshot } from '../../../protocols/raft/commitment.ts'
import { getConfigurationAsOf, getCurrentConfiguration } from '../../../protocols/raft/log.ts'
import type { AdministratorResponse } from '../../../protocols/raft/messages.ts'
import type { RaftOptions } from '../../../protocols/raft/options.ts'
import { findSilentFollowers } from '../../../protocols/raft/sending.ts'
import type { Leader, RaftServer } from '../../../protocols/raft/state.ts'
import { clone } from '../../../simulator/data/clone.ts'
import type { Caller, Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { ignore } from '../../../simulator/node/ignore.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import { parts } from '../../../simulator/node/parts/part.ts'
import type { SameKindCheck } from '../../../simulator/node/parts/part-context.ts'
import { rangeGroup } from './group.ts'
import type { DriverOrder, RangeResponse, RangesMessage } from './messages.ts'
import { resolveRangeStoreOptions, type StoreSettings } from './options.ts'
import {
  createRange,
  createRangeMachine,
  type Range,
  type RangeCommand,
  type RangeOutput,
} from './range.ts'

/** State of a store, which hosts replicas of several ranges. */
export interface RangeStore {
  /** Whether the initial ranges have been created. */
  hasBegun: boolean
  /** Tombstones of ranges that were merged away, each with the ids that it had absorbed. */
  over: Record<string, readonly string[]>
  /** Number of requests since the last report, by range. */
  requests: Record<string, number>
  /** Number of unanswered requests for each pending merge that this store leads, if any. */
  mergeRequests?: Record<string, number>
  /** The initial state of split-off ranges whose replica on this store is still empty, if any. */
  unseeded: readonly Seed[] | undefined
}

/** The initial state for an empty replica, to use if no leader sends it a snapshot in time. */
interface Seed {
  readonly range: Range
  readonly members: readonly NodeId[]
  /** The number of report intervals for which the store still waits for a snapshot. */
  readonly reportsLeft: number
}

/**
 * The timers: `report` sends the leaders' reports to the driver; `bury` removes the Raft group of a
 * range that was merged away.
 */
type Ctx = Context<RangesMessage, StoreSettings, 'report' | 'bury'>

/**
 * The client or store that gets a group's response, if any. `echo` is a request id that the
 * response repeats.
 */
type ReplyTarget = {
  readonly caller: Caller
  readonly echo?: number
  readonly origin?: NodeId
} | null

/**
 * One nested Raft group per range. `answered` receives a group's responses to `groups.ask`,
 * `changed` runs after each of its events, and `missing` when a message arrives for a group that
 * this store lacks.
 */
const groups = parts('ranges', rangeGroup, {
  options: ({ group, rules }: StoreSettings): RaftOptions => ({
    ...group,
    machine: createRangeMachine(rules) as StateMachine,
  }),
  answered: (
    state: RangeStore,
    response: LogResponse | AdministratorResponse,
    ctx: Ctx,
    replyTarget: ReplyTarget,
    id,
  ) => {
    if (response.type === 'notLeader') respond(replyTarget, response, ctx)
    if (response.type === 'result')
      handleRangeOutput(state, id, response.output as RangeOutput, replyTarget, ctx)
  },
  changed(state: RangeStore, group: RaftServer, ctx: Ctx, id) {
    const range = getRange(group)
    if (range.born.length > 0) createSplitGroups(state, group, ctx)
    // Leave a tombstone and delay the removal, so that followers learn of the range's end before
    // its leader goes away.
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

/** The range as applied on this replica. */
export function getRange({ replica }: RaftServer): Range {
  return replica.machine as Range
}

/** The Raft groups on a store, in creation order. */
export function listGroups(state: RangeStore): readonly RaftServer[] {
  return groups.ids(state).map((id) => groups.at(state, id)!)
}

export const hasGroup = (state: RangeStore, id: string): boolean =>
  groups.at(state, id) !== undefined

/**
 * Creates Raft groups for split-off ranges. Replicas apply a split at different times, some from a
 * snapshot, but all give the new group the members that the parent had at the split's entry.
 */
function createSplitGroups(state: RangeStore, group: RaftServer, ctx: Ctx): void {
  const range = getRange(group)
  const applied = getConfigurationAsOf(group, group.lastApplied).voters
  const latest = getCurrentConfiguration(group).voters
  for (const { members: atSplit = applied, ...child } of range.born) {
    // Returns `atSplit`; a deliberate bug returns `latest`, on which replicas may disagree.
    const members = ctx.options.rules.foundingMembers(atSplit, latest)
    createGroup(state, child, members, group.role.type === 'leader', ctx)
  }
  range.born = []
}

function createGroup(
  state: RangeStore,
  range: Range,
  members: readonly NodeId[],
  shouldCampaign: boolean,
  ctx: Ctx,
): void {
  const { id } = range
  if (state.over[id] !== undefined) return
  // The group may already exist: a restarted store replays old splits, and a message from the new
  // group may have arrived first.
  const existing = groups.at(state, id)
  if (existing !== undefined) {
    if (isEmpty(existing))
      state.unseeded = [
        ...(state.unseeded ?? []),
        { range, members, reportsLeft: ctx.options.reportsPerElection },
      ]
    return
  }
  groups.add(state, ctx, id)
  seedInitialSnapshot(groups.at(state, id)!, members, range)
  ctx.note('a range begins')
  if (shouldCampaign) groups.ask(state, ctx, id, { type: 'timeoutNow', term: 0 }, null)
}

/**
 * The stores that host the initial ranges: those present at the start of the run, or all if none
 * is. Every store must compute the same list, whenever it first starts.
 */
function listFirstStores(ctx: Ctx): NodeId[] {
  const stores = (ctx as Ctx & SameKindCheck).listSameKindDeclarations()
  const initial = stores.filter(([, { isLater }]) => !isLater)
  return (initial.length > 0 ? initial : stores).map(([node]) => node)
}

/** Whether a replica has yet to get its range, from a split or from its leader's snapshot. */
const isEmpty = ({ snapshot }: RaftServer) => snapshot.lastIndex === 0

/**
 * Gives an empty replica the range from this store's own split, if no leader has sent a snapshot
 * within an election timeout. Otherwise the range would be lost with the store that split first.
 */
function seedEmptyGroups(state: RangeStore, ctx: Ctx): void {
  if (state.unseeded === undefined) return
  const waiting: Seed[] = []
  for (const { range, members, reportsLeft } of state.unseeded) {
    const group = groups.at(state, range.id)
    if (group === undefined || !isEmpty(group)) continue
    if (reportsLeft > 0) {
      waiting.push({ range, members, reportsLeft: reportsLeft - 1 })
      continue
    }
    ctx.note('a replica starts from its own split')
    seedInitialSnapshot(group, members, range)
    group.replica = { machine: clone(range), sessions: {} }
    group.lastApplied = group.commitIndex = group.configurationIndex = group.snapshot.lastIndex
  }
  state.unseeded = waiting.length > 0 ? waiting : undefined
}

function respond(target: ReplyTarget, response: RangeResponse, ctx: Ctx): void {
  if (target === null) return
  const { caller, echo } = target
  ctx.replyTo(caller, echo === undefined ? response : { ...response, echo })
}

function handleRangeOutput(
  state: RangeStore,
  id: string,
  output: RangeOutput,
  replyTarget: ReplyTarget,
  ctx: Ctx,
): void {
  if (output.type === 'done' || output.type === 'epochNotMatch') respond(replyTarget, output, ctx)
  else if (output.type === 'merged') {
    if (output.isMerged) report(state, id, ctx)
    if (replyTarget === null) return
    const { caller, origin } = replyTarget
    ctx.replyTo(caller, origin === undefined ? output : { ...output, origin })
  } else if (output.type === 'moveBegun') changeMembers(state, id, output.members, ctx)
  else if (output.isChanged) report(state, id, ctx)
}

/**
 * Proposes a command without a Raft session, because the range deduplicates client commands itself.
 */
function propose(
  state: RangeStore,
  id: string,
  command: RangeCommand,
  replyTarget: ReplyTarget,
  ctx: Ctx,
): void {
  groups.ask(state, ctx, id, { type: 'command', session: '', sequence: 0, command }, replyTarget)
}

/** Returns the group if this store leads it and has committed its no-op entry, otherwise `null`. */
function getLedGroup(state: RangeStore, id: string): RaftServer | null {
  const group = groups.at(state, id)
  if (group?.role.type !== 'leader' || group.commitIndex < group.role.noOpIndex) return null
  return group
}

function report(state: RangeStore, id: string, ctx: Ctx): void {
  const group = getLedGroup(state, id)
  if (group === null || getRange(group).isOver) return
  const { start, end, version, data } = getRange(group)
  const members = getCurrentConfiguration(group).voters
  const requests = state.requests[id] ?? 0
  delete state.requests[id]
  const silent = findSilentFollowers(group.role as Leader)
  ctx.send(ctx.options.driver, {
    type: 'report',
    route: {
      id: getRange(group).id,
      start,
      end,
      version,
      configuration: group.configurationIndex,
      members,
      leader: ctx.self,
    },
    keys: Object.keys(data).length,
    requests,
    ...(silent.length > 0 && { silent }),
  })
}

/**
 * Broadcasts the request, because any store may lead the neighbour. Committing a merge is
 * idempotent.
 */
function requestMerge(source: Range, needsRelay: boolean, ctx: Ctx): void {
  const { into, version } = source.merging!
  ctx.broadcast(
    // Asks the range `into` to absorb `source` by committing the merge.
    { type: 'takeOver', into, version, source: clone(source), ...(needsRelay && { needsRelay }) },
    listSameKindNodes(ctx),
  )
}

/**
 * Handles a driver command. The authoritative version check happens when the log entry is applied.
 */
function handleDriverOrder(state: RangeStore, message: DriverOrder, ctx: Ctx): void {
  const { range: id, version } = message
  const group = getLedGroup(state, id)
  if (group === null || getRange(group).version !== version) return
  switch (message.type) {
    case 'split': {
      const keys = Object.keys(getRange(group).data).sort()
      const at = keys[Math.floor(keys.length / 2)]
      if (at !== undefined) propose(state, id, { type: 'split', version, at }, null, ctx)
      return
    }
    case 'merge': {
      const { into, intoVersion } = message
      propose(state, id, { type: 'prepareMerge', version, into, intoVersion }, null, ctx)
      return
    }
    case 'move': {
      const { members, sequence } = message
      if (sequence === undefined) changeMembers(state, id, members, ctx)
      else propose(state, id, { type: 'beginMove', sequence, members }, null, ctx)
      return
    }
    case 'lead':
      groups.ask(state, ctx, id, { type: 'transferLeadership', to: message.to }, null)
      return
    default:
      message satisfies never
  }
}

function changeMembers(state: RangeStore, id: string, members: readonly NodeId[], ctx: Ctx): void {
  groups.ask(state, ctx, id, { type: 'changeMembership', members }, null)
}

const definition = defineNode<RangeStore, RangesMessage, StoreSettings, 'report' | 'bury'>(
  'range-store',
  {
    initial: () => ({ hasBegun: false, over: {}, requests: {}, unseeded: undefined }),
    persistent: ['hasBegun', 'over', 'unseeded'],
    parts: [groups],
    boot(state, ctx) {
      const { splits, replicas, reportEvery } = ctx.options
      if (!state.hasBegun) {
        state.hasBegun = true
        const stores = listFirstStores(ctx)
        for (const [index, start] of ['', ...splits].entries()) {
          const members = stores
            .map((_, offset) => stores[(index + offset) % stores.length]!)
            .slice(0, replicas)
          const range = createRange(`r${index + 1}`, start, splits[index] ?? null)
          if (members.includes(ctx.self)) createGroup(state, range, members, false, ctx)
        }
      }
      for (const id of Object.keys(state.over)) ctx.after(10 * reportEvery, 'bury', id)
      ctx.after([0, reportEvery], 'report')
    },
    on: {
      client(state, { range: id, echo, ...request }, ctx) {
        const replyTarget = { caller: ctx.caller, ...(echo !== undefined && { echo }) }
        if (groups.at(state, id) === undefined) {
          respond(replyTarget, { type: 'unknownRange' }, ctx)
          return
        }
        state.requests[id] = (state.requests[id] ?? 0) + 1
        const command = { ...request, client: ctx.from }
        if (request.input.f === 'read')
          groups.ask(state, ctx, id, { type: 'query', command }, replyTarget)
        else propose(state, id, command, replyTarget, ctx)
      },
      takeOver(state, { into, version, source, needsRelay, origin }, ctx) {
        const relayed = origin === undefined ? {} : { origin }
        // If the target has itself been merged away, its tombstone says whether it absorbed the
        // source.
        const absorbed = state.over[into]
        if (absorbed !== undefined)
          ctx.reply({
            type: 'merged',
            source: source.id,
            sourceVersion: source.version,
            isMerged: absorbed.includes(source.id),
            ...relayed,
          })
        else if (getLedGroup(state, into) !== null)
          propose(
            state,
            into,
            { type: 'commitMerge', version, source },
            { caller: ctx.caller, ...relayed },
            ctx,
          )
        else if (needsRelay && ctx.from !== ctx.self)
          ctx.broadcast({ type: 'takeOver', into, version, source, origin: ctx.from })
      },
      /**
       * Ends or rolls back a merge. The result applies to one attempt only: an old refusal must not roll
       * back a later attempt that may still succeed.
       */
      merged(state, { origin, ...result }, ctx) {
        if (origin !== undefined && origin !== ctx.self) ctx.send(origin, result)
        const { source, sourceVersion: version, isMerged } = result
        const group = getLedGroup(state, source)
        if (
          group === null ||
          getRange(group).merging === null ||
          getRange(group).version !== version
        )
          return
        ctx.note(isMerged ? 'a range is merged' : 'a merge is given up')
        propose(state, source, { type: isMerged ? 'end' : 'rollbackMerge', version }, null, ctx)
      },
      rangeIsOver(state, { range, absorbed }, ctx) {
        state.over[range] ??= absorbed
        groups.remove(state, ctx, range)
      },
      split: handleDriverOrder,
      merge: handleDriverOrder,
      move: handleDriverOrder,
      lead: handleDriverOrder,
      // The merge target's leader has changed; the next report timer retries.
      notLeader: ignore,
    },
    timeout: {
      report(state, ctx) {
        seedEmptyGroups(state, ctx)
        const counts: Record<string, number> = {}
        for (const id of groups.ids(state)) {
          report(state, id, ctx)
          const group = getLedGroup(state, id)
          if (group === null || getRange(group).merging === null) continue
          const count = (state.mergeRequests?.[id] ?? 0) + 1
          counts[id] = count
          requestMerge(getRange(group), count > 2 * ctx.options.reportsPerElection, ctx)
        }
        if (Object.keys(counts).length > 0) state.mergeRequests = counts
        else delete state.mergeRequests
        ctx.after(ctx.options.reportEvery, 'report')
      },
      bury: (state, ctx, id) => groups.remove(state, ctx, id),
    },
    // A merge's source serves nothing until the `report` timer asks its neighbour to commit.
    steady: ['report', 'bury'],
  },
)

/**
 * A TiKV-style store of key ranges, each replicated by its own Raft group. Ranges split, merge and
 * move while clients use them.
 * @throws UsageError if an option is invalid.
 */
export const rangeStore = withParsedOptions(definition, resolveRangeStoreOptions)
