// The steps of a run of the key-value suite. They are the operations of its plan, so they shrink,
// and saved failures store them: their fields are a format. Any sublist is a valid test, because
// only the requests that were made are checked.

import { difference } from '../../../../protocols/problems/node-lists.ts'
import { joinPhrases } from '../../../../simulator/data/format.ts'
import { pluralize } from '../../../../simulator/kernel/number-format.ts'
import { formatTime, type Micros } from '../../../../simulator/kernel/time.ts'

/**
 * The leader is the server that acknowledged first in the latest `settle`. The others are divided
 * into two groups, so each is a single server in a cluster of three. A server is `changed` if its
 * addition or removal has begun since then. `minority` and `rest` are the sides of the latest `divide`.
 */
export type Role = 'leader' | 'first' | 'second' | 'changed' | 'unchanged' | 'minority' | 'rest'

/** The server to remove. If it is not available, the oldest one takes its place. */
export type Leaver = 'leader' | 'first' | 'second' | 'oldest' | 'newest'

/** A new key, the one key that is often overwritten, or the key of the latest such write. */
export type KeyChoice = 'fresh' | 'shared' | 'acknowledged' | 'attempted'

export type RequestKind = 'put' | 'get' | 'cas' | 'delete'

/**
 * Durations are in timeouts. A fault without `lasts` ends at the next `settle`, or earlier at a
 * `heal`, `resume` or `restart`.
 */
export type Step =
  | { readonly type: 'heal' | 'slow' }
  /** `rotation` varies the groups, unless a server of the former role `second` is to be in that one. */
  | { readonly type: 'settle'; readonly rotation: number; readonly second?: Role }
  /** Does not wait for the replies. With `at`, it first waits until that time. */
  | {
      readonly type: RequestKind
      readonly to: readonly Role[]
      readonly key: KeyChoice
      readonly at?: number
    }
  | { readonly type: 'write'; readonly to: Role; readonly key: KeyChoice }
  | { readonly type: 'poll'; readonly to: readonly Role[]; readonly request: 'put' | 'get' }
  | { readonly type: 'wait' | 'await-replies'; readonly lasts: number }
  | { readonly type: 'await-message'; readonly from: Role; readonly to: Role }
  /** Reads the keys that have changed, and some others, at the first of these servers that answers. */
  | { readonly type: 'read-back'; readonly to: readonly Role[] }
  /** Ends all faults, cuts a minority off, and demands a write, if servers may stay down. */
  | { readonly type: 'exclude'; readonly role: Role }
  | MembershipStep
  | UpdateStep
  | InterruptStep
  | LinkStep
  | NodeStep

/**
 * Opens a change of membership. Unless it `overlaps`, it first ends all faults and completes the
 * earlier changes. With `keepsFaults`, it does so only if one of their calls has not returned.
 */
export type BeginStep = { readonly overlaps?: true; readonly keepsFaults?: true } & (
  | { readonly type: 'start-server'; readonly side?: 'minority' | 'rest' }
  | { readonly type: 'select-leaver'; readonly node: Leaver }
)

/** The requests that are sent while a step waits. */
export interface Load {
  readonly to: readonly Role[]
  readonly seed: number
}

export type MembershipStep =
  | BeginStep
  /** Asks the servers in turn until one call returns, and does not wait for that. */
  | { readonly type: 'request-change'; readonly to: readonly Role[] }
  | { readonly type: 'await-change'; readonly lasts: number; readonly load?: Load }
  /**
   * Awaits messages between the servers, or only those from or to the servers `of` a role, while a
   * change is open. Messages that leave together count once.
   */
  | { readonly type: 'await-messages'; readonly count: number; readonly of?: Role }
  | { readonly type: 'complete-changes'; readonly load?: Load }
  /** The minority is half of the members, rounded down: the preferred ones, and then the oldest. */
  | { readonly type: 'divide'; readonly preferred: readonly Role[] }
  /** Takes the server that sends to the most others for the leader. */
  | { readonly type: 'find-leader' }
  /** `missedBy` names its keys, so that a `read-all` can select them. */
  | {
      readonly type: 'fill'
      readonly to: readonly Role[]
      readonly count: number
      readonly missedBy?: Role
    }
  | { readonly type: 'read-all'; readonly to: readonly Role[]; readonly missedBy?: Role }
  | { readonly type: 'rewrite-all'; readonly to: readonly Role[] }

/** Overwrites and deletes the keys of the run, and adds some. */
export interface UpdateStep {
  readonly type: 'update'
  readonly to: readonly Role[]
  /** How many acknowledgements it waits for. It gives up if the servers keep refusing. */
  readonly count: number
  /** Selects its requests and their keys. */
  readonly seed: number
}

/**
 * Restarts a server if it is down, and makes up to `count` updates within about `lasts`, until the
 * server is stopped at a change of its files.
 */
export interface InterruptStep extends Omit<UpdateStep, 'type'> {
  readonly type: 'interrupt'
  readonly node: Role
  /** `crash` is a power loss that drops all unsynced changes, and `tear` one within a write. */
  readonly by: 'kill' | 'crash' | 'tear'
  /** How many kinds of change pass first. */
  readonly skips: number
  readonly lasts: number
}

export interface LinkStep {
  readonly type: 'partition' | 'drop' | 'hold' | 'delay'
  readonly from: readonly Role[]
  readonly to: readonly Role[]
  readonly lasts?: number
  /** For `delay`. */
  readonly by?: number
}

export interface NodeStep {
  readonly type: 'pause' | 'resume' | 'kill' | 'crash' | 'restart'
  readonly nodes: readonly Role[]
  readonly lasts?: number
  /** For `crash`: whether nothing unsynced survives, in place of a random part. */
  readonly losesUnsynced?: true
}

export function toMicros(timeouts: number, timeout: Micros): Micros {
  return Math.max(1, Math.ceil(timeouts * timeout))
}

const roleNames: Readonly<Record<Role | Leaver, string>> = {
  leader: 'the leader',
  first: 'the first half of the followers',
  second: 'the second half of the followers',
  changed: 'the servers that join or leave',
  unchanged: 'the servers that stay',
  minority: 'the minority',
  rest: 'the rest',
  oldest: 'the oldest member',
  newest: 'the newest member',
}

const keyNames: Readonly<Record<KeyChoice, string>> = {
  fresh: 'a new key',
  shared: 'the shared key',
  acknowledged: 'the last acknowledged key',
  attempted: 'the last written key',
}

function describeRoles(roles: readonly Role[]): string {
  const others = difference(roles, ['first', 'second']).map((role) => roleNames[role])
  if (roles.includes('first') && roles.includes('second'))
    return roles.includes('leader') ? 'all servers' : joinPhrases(['the followers', ...others])
  return joinPhrases(roles.map((role) => roleNames[role]))
}

export function describeStep(step: Step, timeout: Micros): string {
  const format = (timeouts: number) => formatTime(toMicros(timeouts, timeout))
  const duration = 'lasts' in step && step.lasts ? ` for ${format(step.lasts)}` : ''
  switch (step.type) {
    case 'heal':
      return 'heal the network'
    case 'slow':
      return 'slow the network down'
    case 'settle':
      return 'end all faults, and find the leader with a write'
    case 'put':
    case 'get':
    case 'cas':
    case 'delete':
      return `${step.at ? `at ${format(step.at)}, ` : ''}send a ${step.type} of ${keyNames[step.key]} to ${describeRoles(step.to)}`
    case 'write':
      return `put ${keyNames[step.key]} through ${roleNames[step.to]}, and await the reply`
    case 'poll':
      return `repeat a ${step.request} at ${describeRoles(step.to)} until one succeeds`
    case 'update':
      return `make ${pluralize(step.count, 'update')} through ${describeRoles(step.to)}`
    case 'read-back':
      return `read the changed keys at ${describeRoles(step.to)}`
    case 'interrupt':
      return `${step.by === 'kill' ? 'kill' : 'crash'} ${roleNames[step.node]} ${step.by === 'tear' ? 'within a write' : 'before a change'} of a file, after ${pluralize(step.skips, 'other kind')}`
    case 'start-server':
      return `start a new server${step.side ? `, which belongs to ${roleNames[step.side]}` : ''}`
    case 'select-leaver':
      return `select ${roleNames[step.node]} for removal`
    case 'request-change':
      return `request the change at ${describeRoles(step.to)}`
    case 'await-change':
      return `await the change${step.load ? ', and send requests meanwhile' : ''}`
    case 'await-messages':
      return `await ${pluralize(step.count, 'message')} ${step.of ? `from or to ${roleNames[step.of]}` : 'between the servers'}`
    case 'complete-changes':
      return `end all faults, and complete the changes${step.load ? ' while sending requests' : ''}`
    case 'divide':
      return `select a minority, beginning with ${describeRoles(step.preferred) || roleNames.oldest}`
    case 'find-leader':
      return 'find the leader by its messages'
    case 'fill':
      return `put ${pluralize(step.count, 'new key')} through ${describeRoles(step.to)}`
    case 'read-all':
      return `read all keys${step.missedBy ? ` that ${roleNames[step.missedBy]} has missed` : ''} at ${describeRoles(step.to)}`
    case 'rewrite-all':
      return `overwrite or delete all keys through ${describeRoles(step.to)}`
    case 'wait':
      return `wait${duration}`
    case 'await-replies':
      return 'await the replies'
    case 'await-message':
      return `await a message from ${roleNames[step.from]} to ${roleNames[step.to]}`
    case 'partition':
      return `cut ${describeRoles(step.from)} off from ${describeRoles(step.to)}${duration}`
    case 'drop':
    case 'hold':
    case 'delay':
      return `${step.type} messages from ${describeRoles(step.from)} to ${describeRoles(step.to)}${duration}`
    case 'pause':
    case 'resume':
    case 'kill':
    case 'crash':
    case 'restart':
      return `${step.type} ${describeRoles(step.nodes)}${duration}`
    case 'exclude':
      return `if servers may stay down, demand a write without ${roleNames[step.role]}`
    default:
      return step satisfies never
  }
}
