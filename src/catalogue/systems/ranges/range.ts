import type { StateMachine } from '../../../protocols/problems/state-machine.ts'
import type { MembershipAwareMachine } from '../../../protocols/raft/commitment.ts'
import type { NodeId } from '../../../simulator/node/context.ts'
import { applyToData, type Data, type DataInput, mergeData, readKey, sliceData } from './data.ts'
import { type KeySpan, type Route, spansOverlap } from './routes.ts'
import { mayServe, type Rules } from './rules.ts'

/** A client's last applied command and its output, for deduplicating retries. */
interface LastResult {
  readonly sequence: number
  readonly output: unknown
}

/** A key range: the state that one Raft group replicates. */
export interface Range extends KeySpan {
  readonly id: string
  start: string
  end: string | null
  version: number
  data: Data
  /**
   * Deduplication state. It moves with the keys, because a client may retry on the range that holds
   * them now.
   */
  clients: Record<NodeId, LastResult>
  /** The merge target and its expected version. The range serves no requests while this is set. */
  merging: { readonly into: string; readonly version: number } | null
  /** Whether the range has been merged into another. */
  isOver: boolean
  /** Ids of the ranges merged into this one. */
  absorbed: string[]
  /** Ranges that were just split off, for which the store has yet to create Raft groups. */
  born: SplitOffRange[]
  /** The number of the latest move that has begun; absent before any numbered move. */
  lastMove?: number
}

/** A range that was just split off. Its members are those of its parent at the split's entry. */
export interface SplitOffRange extends Range {
  /** Set only if the parent has applied a membership change since the split. */
  members?: readonly NodeId[]
}

/** A client request in a range's log. */
export interface ClientCommand {
  readonly type: 'client'
  readonly client: NodeId
  readonly sequence: number
  /** The range version in the client's route. */
  readonly version: number
  readonly input: DataInput
}

/**
 * An entry in a range's log. A command whose `version` differs from the range's is stale and has no
 * effect.
 */
export type RangeCommand =
  | ClientCommand
  /** Gives the keys from `at` on to a range of their own. */
  | { readonly type: 'split'; readonly version: number; readonly at: string }
  /** Stops serving, in order to be merged into a neighbour at `intoVersion`. */
  | {
      readonly type: 'prepareMerge'
      readonly version: number
      readonly into: string
      readonly intoVersion: number
    }
  /** In the neighbour's log: absorbs the source range. */
  | { readonly type: 'commitMerge'; readonly version: number; readonly source: Range }
  /** The neighbour changed first, so the source resumes serving. */
  | { readonly type: 'rollbackMerge'; readonly version: number }
  /** The neighbour has absorbed this range. */
  | { readonly type: 'end'; readonly version: number }
  /**
   * Lets the leader change the members, unless a move with this or a higher number has begun. The
   * number is logged first, because a leader may be deposed, or remove itself, during the move.
   */
  | { readonly type: 'beginMove'; readonly sequence: number; readonly members: readonly NodeId[] }

/**
 * Whether the target absorbed the source at `sourceVersion`. A refusal is final for that version.
 */
export interface MergeResult {
  readonly type: 'merged'
  readonly source: string
  readonly sourceVersion: number
  readonly isMerged: boolean
}

/** The result of a range command. */
export type RangeOutput =
  | { readonly type: 'done'; readonly output: unknown }
  /**
   * The route is stale or the range is being merged away; `current` describes the range as it is
   * now.
   */
  | { readonly type: 'epochNotMatch'; readonly current: KeySpan & Pick<Route, 'id' | 'version'> }
  | MergeResult
  | { readonly type: 'moveBegun'; readonly members: readonly NodeId[] }
  | { readonly type: 'changed'; readonly isChanged: boolean }

/** Creates an empty range. */
export function createRange(id: string, start: string, end: string | null, version = 1): Range {
  return {
    id,
    start,
    end,
    version,
    data: {},
    clients: {},
    merging: null,
    isOver: false,
    absorbed: [],
    born: [],
  }
}

/**
 * The state machine of a range's Raft group. A new replica's range has no keys until it receives a
 * snapshot.
 */
export function createRangeMachine(
  rules: Rules,
): StateMachine<Range, RangeCommand, RangeOutput> &
  Pick<MembershipAwareMachine<Range>, 'leaveConfiguration'> {
  return {
    name: 'range',
    initial: () => createRange('', '', '', 0),
    apply: applyCommand,
    // Runs before a membership change applies: fixes the members of ranges that were just split
    // off.
    leaveConfiguration({ born }, voters) {
      for (const child of born) child.members ??= [...voters]
    },
    read(range, command) {
      const { input, version } = command as ClientCommand
      return rules.mayRead(range, input.key, version)
        ? { type: 'done', output: readKey(range.data, input) }
        : createEpochMismatch(range)
    },
  }
}

function applyCommand(range: Range, command: RangeCommand): RangeOutput {
  switch (command.type) {
    case 'client':
      return applyClientCommand(range, command)
    case 'split':
      return { type: 'changed', isChanged: split(range, command.version, command.at) }
    case 'prepareMerge': {
      const { version, into, intoVersion } = command
      const isChanged = isLiveAtVersion(range, version) && range.merging === null
      if (isChanged) {
        range.merging = { into, version: intoVersion }
        // The version bump permanently fails any pending merge into this range.
        range.version++
      }
      return { type: 'changed', isChanged }
    }
    case 'commitMerge':
      return {
        type: 'merged',
        source: command.source.id,
        sourceVersion: command.source.version,
        isMerged: absorb(range, command.version, command.source),
      }
    case 'rollbackMerge':
    case 'end': {
      const isChanged = isLiveAtVersion(range, command.version) && range.merging !== null
      if (isChanged) {
        range.merging = null
        range.isOver = command.type === 'end'
        // The next version of these keys is the neighbour's.
        if (range.isOver) range.data = {}
        else range.version++
      }
      return { type: 'changed', isChanged }
    }
    case 'beginMove':
      if (command.sequence <= (range.lastMove ?? 0)) return { type: 'changed', isChanged: false }
      range.lastMove = command.sequence
      return { type: 'moveBegun', members: command.members }
    default:
      return command satisfies never
  }
}

const isLiveAtVersion = (range: Range, version: number) =>
  range.version === version && !range.isOver

function createEpochMismatch({ id, start, end, version }: Range): RangeOutput {
  return { type: 'epochNotMatch', current: { id, start, end, version } }
}

/**
 * Applies a client command at most once. The epoch is checked at apply time, because an earlier
 * entry may have split the range.
 */
function applyClientCommand(
  range: Range,
  { client, sequence, version, input }: ClientCommand,
): RangeOutput {
  if (!mayServe(range, input.key, version)) return createEpochMismatch(range)
  const latest = range.clients[client]
  if (latest !== undefined && latest.sequence >= sequence)
    return { type: 'done', output: latest.output }
  const output = applyToData(range.data, input)
  range.clients[client] = { sequence, output }
  return { type: 'done', output }
}

function split(range: Range, version: number, at: string): boolean {
  const { start, end, data, clients } = range
  if (!isLiveAtVersion(range, version) || range.merging !== null) return false
  if (at <= start || (end !== null && at >= end)) return false
  range.version++
  range.born.push({
    // A range reaches each version once, so this id is unique.
    ...createRange(`${range.id}.${range.version}`, at, end, range.version),
    data: sliceData(data, at, end),
    clients: { ...clients },
  })
  range.end = at
  range.data = sliceData(data, start, at)
  return true
}

function absorb(range: Range, version: number, source: Range): boolean {
  if (range.absorbed.includes(source.id)) return true
  if (!isLiveAtVersion(range, version) || range.merging !== null) return false
  if (spansOverlap(range, source) || !(range.end === source.start || source.end === range.start))
    return false
  if (range.end === source.start) range.end = source.end
  else range.start = source.start
  range.version = Math.max(range.version, source.version) + 1
  range.data = mergeData(range.data, source.data)
  for (const [client, latest] of Object.entries(source.clients))
    if ((range.clients[client]?.sequence ?? 0) < latest.sequence) range.clients[client] = latest
  range.absorbed = [...range.absorbed, ...source.absorbed, source.id]
  return true
}
