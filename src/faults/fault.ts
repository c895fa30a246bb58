import type { Micros } from '../kernel/time.ts'
import type { LinkOptions } from '../network/link-behaviour.ts'
import type { PartitionShape } from '../network/partition.ts'
import * as is from '../options/checks.ts'
import type { DiskFaultKind } from '../storage/disk.ts'
import type { Delay } from './delay.ts'

/**
 * Something that goes wrong, as plain data. A fault with `lasts` (µs) ends by itself; without it, it lasts until the
 * fault that ends it, or until the scenario heals.
 */
export type Fault<Id extends string = string> =
  | { readonly type: 'crash'; readonly node: Id; readonly lasts?: Micros }
  | { readonly type: 'restart'; readonly node: Id }
  | { readonly type: 'add'; readonly node: Id }
  | { readonly type: 'remove'; readonly node: Id; readonly keepsDisk?: boolean }
  | { readonly type: 'pause'; readonly node: Id; readonly lasts?: Micros }
  | { readonly type: 'resume'; readonly node: Id }
  | { readonly type: 'slow'; readonly node: Id; readonly factor: number; readonly lasts?: Micros }
  | { readonly type: 'wipe'; readonly node: Id; readonly lasts?: Micros }
  | { readonly type: 'upgrade'; readonly node: Id; readonly to: string; readonly lasts?: Micros }
  | { readonly type: 'partition'; readonly cut: PartitionShape; readonly lasts?: Micros }
  | {
      readonly type: 'clog'
      readonly from: readonly Id[]
      readonly to: readonly Id[]
      readonly lasts?: Micros
    }
  | {
      readonly type: 'degrade'
      /** All nodes when left out. */
      readonly from?: readonly Id[]
      readonly to?: readonly Id[]
      readonly change: Partial<LinkOptions>
      readonly lasts?: Micros
    }
  | { readonly type: 'heal' }
  | { readonly type: 'clockJump'; readonly node: Id; readonly by: Micros }
  | { readonly type: 'clockDrift'; readonly node: Id; readonly drift: number; readonly lasts?: Micros }
  | { readonly type: 'writeBack'; readonly node: Id; readonly file: string }
  | { readonly type: 'disk'; readonly node: Id; readonly fault: DiskFaultKind; readonly lasts?: Micros }
  | Delay<Id>
  | Outage
  | Intrusion<Id>

/**
 * What somebody in the network does who hears every message between two machines, and knows no keys (Dolev & Yao, "On the
 * security of public key protocols", 1983). Without `from` and `to` it is done to anybody's messages; what a number says
 * is drawn from it, out of what was heard.
 */
export type Intrusion<Id extends string = string> =
  | {
      readonly type: 'replay'
      readonly from?: Id
      readonly to?: Id
      /** Which of the messages: the last, unless told, or the last but so many. */
      readonly back?: number
    }
  | {
      readonly type: 'alter'
      readonly from?: Id
      readonly to?: Id
      readonly change: Readonly<Record<string, unknown>> | number
    }
  | {
      readonly type: 'forge'
      readonly from?: Id
      readonly to?: Id
      readonly message: { readonly type: string } | number
    }

export function isIntrusion(fault: Fault): fault is Intrusion {
  return fault.type === 'replay' || fault.type === 'alter' || fault.type === 'forge'
}

/** Whose messages somebody in the network is after. */
export interface Ends<Id extends string> {
  readonly from?: Id
  readonly to?: Id
}

/** A place by its name, with all nodes that stand there. */
export type Place = { readonly machine: string } | { readonly rack: string } | { readonly site: string }

/** Something befalls all nodes of a place at one instant. */
export interface Outage {
  readonly type: 'outage'
  readonly fault: 'crash' | 'wipe' | 'pause' | 'isolate'
  readonly place: Place
  readonly lasts?: Micros
}

/** What tells faults apart. */
export type FaultType = Fault['type']

interface Lasting {
  /** After how long it ends by itself, µs. */
  readonly lasts?: Micros
}

const lasts = is.time(undefined, 0)
const checkLasting = is.options<Lasting>({ lasts }, [], { for: 'lasts', duration: 'lasts', lastFor: 'lasts' })
const checkDegradation = is.options({ lasts, from: is.names(), to: is.names() })
const endsShape = { from: is.name(), to: is.name() }

/** Strikes a node, or all nodes of a place: `crash('n1')`, `crash({ rack: 'r1' })`. */
export interface Blow {
  (place: Place, options?: Lasting): Fault<never>
  <Id extends string>(node: Id, options?: Lasting): Fault<Id>
}

const blow = (type: 'crash' | 'wipe' | 'pause'): Blow =>
  ((target: string | Place, options: Lasting = {}): Fault => {
    checkLasting(options, `${type}()`)
    return typeof target === 'object'
      ? { type: 'outage', fault: type, place: target, ...options }
      : { type, node: target, ...options }
  }) as Blow

/** The node stops at once: volatile state and timers are gone. With `lasts` it restarts after that. */
export const crash: Blow = blow('crash')
/** A crashed node boots again, over what its disk kept. */
export const restart = <Id extends string>(node: Id): Fault<Id> => ({ type: 'restart', node })
/** A node comes that the scenario declares with `later`, or one that was removed comes again. */
export const addNode = <Id extends string>(node: Id): Fault<Id> => ({ type: 'add', node })
/** The node is taken away for good, and its disk with it unless that is kept: neither `restart` nor healing brings it back. */
export const removeNode = <Id extends string>(
  node: Id,
  options: { readonly keepsDisk?: boolean } = {},
): Fault<Id> => ({
  type: 'remove',
  node,
  ...is.options<typeof options>({ keepsDisk: is.boolean() })(options, 'removeNode()'),
})
/** The node stands still, as in a long garbage collection; then what came meanwhile happens at once, in order. */
export const pause: Blow = blow('pause')
/** Ends a pause. */
export const resume = <Id extends string>(node: Id): Fault<Id> => ({ type: 'resume', node })
/** The node takes `factor` times as long for its work, and to handle anything (of the scenario's `handling`, or else of 100 µs). */
export const slow = <Id extends string>(node: Id, factor: number, options: Lasting = {}): Fault<Id> => ({
  type: 'slow',
  node,
  factor,
  ...checkLasting(options, 'slow()'),
})
/** The node stops and its disk is lost. With `lasts` it comes back empty after that. */
export const wipe: Blow = blow('wipe')
/** The node restarts, after `lasts` (at once unless told), as the version `to` of the scenario's `versions`. */
export const upgrade = <Id extends string>(node: Id, to: string, options: Lasting = {}): Fault<Id> => ({
  type: 'upgrade',
  node,
  to,
  ...checkLasting(options, 'upgrade()'),
})
/** Cuts the groups from each other, both ways; nodes in no group see everyone. */
export const partition = <const Id extends string>(
  groups: readonly (readonly Id[])[],
  options: Lasting = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'groups', groups },
  ...checkLasting(options, 'partition()'),
})
/** What `from` sends does not reach `to`; the way back is open. */
export const partitionOneWay = <const Id extends string>(
  from: readonly Id[],
  to: readonly Id[],
  options: Lasting = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'oneWay', from, to },
  ...checkLasting(options, 'partitionOneWay()'),
})
/** Cuts the sides from each other; the bridge sees both. */
export const partitionBridge = <const Id extends string>(
  bridge: Id,
  sides: readonly (readonly Id[])[],
  options: Lasting = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'bridge', bridge, sides },
  ...checkLasting(options, 'partitionBridge()'),
})
/** Each node sees a majority, and no two the same one. */
export const partitionRing = <const Id extends string>(
  ring: readonly Id[],
  options: Lasting = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'ring', ring },
  ...checkLasting(options, 'partitionRing()'),
})
/** Cuts one node, or the nodes of one place, from all others. */
export const isolate: Blow = ((struck: string | Place, options: Lasting = {}): Fault =>
  typeof struck === 'object'
    ? { type: 'outage', fault: 'isolate', place: struck, ...checkLasting(options, 'isolate()') }
    : {
        type: 'partition',
        cut: { shape: 'isolate', node: struck },
        ...checkLasting(options, 'isolate()'),
      }) as Blow
/** Messages on these links are held, and arrive when the clog ends. */
export const clog = <const Id extends string>(
  from: readonly Id[],
  to: readonly Id[],
  options: Lasting = {},
): Fault<Id> => ({ type: 'clog', from, to, ...checkLasting(options, 'clog()') })
/** Changes how links behave: `degrade({ loss: percent(30) }, { from: ['n1'] })`. */
export function degrade(change: Partial<LinkOptions>, options?: Lasting): Fault<never>
export function degrade<const Id extends string>(
  change: Partial<LinkOptions>,
  options: Lasting & { from?: readonly Id[]; to?: readonly Id[] },
): Fault<Id>
export function degrade(
  change: Partial<LinkOptions>,
  options: Lasting & { from?: readonly string[]; to?: readonly string[] } = {},
): Fault {
  checkDegradation(options, 'degrade()')
  return { type: 'degrade', change, ...options }
}
/** Ends every partition, clog, degradation and delay. */
export const heal = (): Fault<never> => ({ type: 'heal' })
/** The node's clock is set forward, or back when negative, by so many µs. */
export const clockJump = <Id extends string>(node: Id, by: Micros): Fault<Id> => ({
  type: 'clockJump',
  node,
  by,
})
/** The node's clock runs `drift` millionths too fast, or too slow when negative. */
export const clockDrift = <Id extends string>(node: Id, drift: number, options: Lasting = {}): Fault<Id> => ({
  type: 'clockDrift',
  node,
  drift,
  ...checkLasting(options, 'clockDrift()'),
})
/** Something is wrong with the node's disk. */
export const diskFault = <Id extends string>(
  node: Id,
  fault: DiskFaultKind,
  options: Lasting = {},
): Fault<Id> => ({ type: 'disk', node, fault, ...checkLasting(options, 'diskFault()') })

/** What the node has written to a file reaches its disk, though no fsync has asked for it: of several files, only that one. */
export const writeBack = <Id extends string>(node: Id, file: string): Fault<Id> => ({
  type: 'writeBack',
  node,
  file,
})

/** The last message that was sent arrives once more: `replayMessage({ from: 'alice', to: 'bank' })`; with `back: 2`, the last but two. */
export const replayMessage = <const Id extends string>(
  options: Ends<Id> & { readonly back?: number } = {},
): Fault<Id> => ({
  type: 'replay',
  ...is.options<typeof options>({ ...endsShape, back: is.integer(undefined, 0) })(options, 'replayMessage()'),
})
/** The next message that is sent arrives with other fields: `alterMessage({ amount: 1000 }, { from: 'alice' })`. */
export const alterMessage = <const Id extends string>(
  change: Readonly<Record<string, unknown>>,
  ends: Ends<Id> = {},
): Fault<Id> => ({ type: 'alter', ...is.options<Ends<Id>>(endsShape)(ends, 'alterMessage()'), change })
/** A message arrives that nobody has sent: `forgeMessage({ type: 'transfer', amount: 1000 }, { from: 'alice', to: 'bank' })`. */
export const forgeMessage = <const Id extends string>(
  message: { readonly type: string; readonly [field: string]: unknown },
  ends: Required<Ends<Id>>,
): Fault<Id> => ({
  type: 'forge',
  ...is.options<Ends<Id>>(endsShape, ['from', 'to'])(ends, 'forgeMessage()'),
  message,
})

/** A fault and when it strikes, µs of true time. */
export interface TimedFault<Id extends string = string> {
  readonly at: Micros
  readonly fault: Fault<Id>
}

/** `at(ms(120), crash('n1'))`. */
export const at = <Id extends string>(time: Micros, fault: Fault<Id>): TimedFault<Id> => ({ at: time, fault })

/** The states of all nodes by name, as a condition sees them. */
export type States = Readonly<Record<string, unknown>>

/**
 * A fault that strikes when the states first meet a condition, once a run:
 * `{ when: ({ alice, bob }) => isUncertain(alice) && isUncertain(bob), fault: crash('coordinator') }`.
 */
export interface ConditionalFault<Id extends string = string, Nodes = States> {
  /** Whether the condition is met. */
  readonly when: (states: Nodes) => boolean
  readonly fault: Fault<Id>
  /** How long after the condition is met, µs; 0 unless told. */
  readonly delay?: Micros
}
