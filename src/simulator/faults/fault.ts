import type { Micros } from '../kernel/time.ts'
import type { LinkOptions } from '../network/link-behaviour.ts'
import { type RuntimeFaultKind, runtimeFaultKinds } from '../node/runtime-fault-kinds.ts'
import * as is from '../options/checks.ts'
import { refuseExtraArgument } from '../options/extra-arguments.ts'
import type { DiskFaultKind } from '../storage/disk.ts'
import { markEarlyTimers } from './early-timers.ts'
import type { Endpoints, Fault, Outage, Place, TimedFault } from './fault-types.ts'
import { hasCallbackOrFault } from './traits.ts'

export type * from './fault-types.ts'

export function isPermanent(fault: Fault): boolean {
  return 'permanent' in fault && fault.permanent === true
}

export interface DurationOptions {
  /**
   * Duration in µs.
   * @defaultValue until the fault is explicitly ended or the scenario heals
   */
  readonly lasts?: Micros
}

const lasts = is.time({ min: 0 })
/** The third argument maps likely misspellings to the option to suggest. */
export const checkDurationOptions = is.options<DurationOptions>({ lasts }, [], {
  for: 'lasts',
  duration: 'lasts',
  lastFor: 'lasts',
})
const endpointsShape = { from: is.name(), to: is.name() }

/**
 * A fault constructor that accepts a node or a failure domain: `crash('n1')`,
 * `crash({ rack: 'r1' })`.
 */
export interface NodeFaultFactory {
  (place: Place, options?: DurationOptions): Fault<never>
  <Id extends string>(node: Id, options?: DurationOptions): Fault<Id>
}

const createFaultFactory = (type: Outage['fault']): NodeFaultFactory =>
  ((target: string | Place, options: DurationOptions = {}, ...extra: unknown[]): Fault => {
    refuseExtraArgument(type, 0, extra, hasCallbackOrFault)
    checkDurationOptions(options, `${type}()`)
    return typeof target === 'object'
      ? { type: 'outage', fault: type, place: target, ...options }
      : type === 'isolate'
        ? { type: 'partition', cut: { shape: type, node: target }, ...options }
        : { type, node: target, ...options }
  }) as NodeFaultFactory

/**
 * Crashes a node, which loses its volatile state and timers. With `lasts`, it restarts after that
 * time.
 * @example
 * faults: [at(ms(120), crash('n1', { lasts: ms(300) }))]
 */
export const crash: NodeFaultFactory = createFaultFactory('crash')

/** The second argument of `restart`, `resume` or `addNode`: a harmless label, unless it is a node. */
export const extraArguments: WeakMap<Fault, unknown> = new WeakMap()

function createNodeFault<Id extends string>(
  type: 'restart' | 'resume' | 'add',
  node: Id,
  args: ArrayLike<unknown>,
): Fault<Id> {
  const fault = { type, node }
  // `forEach` of a set passes the node twice.
  if (args[1] !== node) extraArguments.set(fault, args[1])
  return fault
}

/** Restarts a crashed node with the contents of its disk. */
export function restart<Id extends string>(node: Id): Fault<Id> {
  return createNodeFault('restart', node, arguments)
}
/**
 * Starts a node that was declared with `later()` (absent at the start), or that was removed
 * earlier.
 */
export function addNode<Id extends string>(node: Id): Fault<Id> {
  return createNodeFault('add', node, arguments)
}
/**
 * Removes a node, and erases its disk unless `keepsDisk` is set. Neither `restart` nor healing
 * brings it back.
 */
export const removeNode = <Id extends string>(
  node: Id,
  options: { readonly keepsDisk?: boolean } = {},
): Fault<Id> => ({
  type: 'remove',
  node,
  ...is.options<typeof options>({ keepsDisk: is.boolean() })(options, 'removeNode()'),
})
/**
 * Suspends a node, as a long garbage collection would. On resuming, it handles the queued events in
 * order.
 */
export const pause: NodeFaultFactory = createFaultFactory('pause')
/** Ends a pause. */
export function resume<Id extends string>(node: Id): Fault<Id> {
  return createNodeFault('resume', node, arguments)
}
/**
 * Multiplies a node's work time and event processing time (the scenario's option `handling`, or
 * else 100 µs per event) by `factor`.
 */
export const slow = <Id extends string>(
  node: Id,
  factor: number,
  options: DurationOptions = {},
): Fault<Id> => ({
  type: 'slow',
  node,
  factor,
  ...checkDurationOptions(options, 'slow()'),
})
/** Crashes a node and erases its disk. With `lasts`, it restarts empty after that time. */
export const wipe: NodeFaultFactory = createFaultFactory('wipe')
/**
 * Restarts a node with the definition named `to` in the scenario's `versions`, after `lasts` µs of
 * downtime (0 by default).
 */
export const upgrade = <Id extends string>(
  node: Id,
  to: string,
  options: DurationOptions = {},
): Fault<Id> => ({
  type: 'upgrade',
  node,
  to,
  ...checkDurationOptions(options, 'upgrade()'),
})
/**
 * Cuts all links between the groups, in both directions. Nodes in no group are unaffected.
 * @example
 * faults: [at(seconds(1), partition([['n1'], ['n2', 'n3']], { lasts: seconds(2) }))]
 */
export const partition = <const Id extends string>(
  groups: readonly (readonly Id[])[],
  options: DurationOptions = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'groups', groups },
  ...checkDurationOptions(options, 'partition()'),
})
/** Drops messages from `from` to `to`, but not in the other direction. */
export const partitionOneWay = <const Id extends string>(
  from: readonly Id[],
  to: readonly Id[],
  options: DurationOptions = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'oneWay', from, to },
  ...checkDurationOptions(options, 'partitionOneWay()'),
})
/** Cuts the sides from each other, while the bridge node stays connected to all. */
export const partitionBridge = <const Id extends string>(
  bridge: Id,
  sides: readonly (readonly Id[])[],
  options: DurationOptions = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'bridge', bridge, sides },
  ...checkDurationOptions(options, 'partitionBridge()'),
})
/** Partitions the nodes into overlapping majorities: each node reaches a different majority. */
export const partitionRing = <const Id extends string>(
  ring: readonly Id[],
  options: DurationOptions = {},
): Fault<Id> => ({
  type: 'partition',
  cut: { shape: 'ring', ring },
  ...checkDurationOptions(options, 'partitionRing()'),
})
/** Cuts a node, or a failure domain, from all other nodes. */
export const isolate: NodeFaultFactory = createFaultFactory('isolate')
/** Holds messages on these links, and delivers them when the clog ends. */
export const clog = <const Id extends string>(
  from: readonly Id[],
  to: readonly Id[],
  options: DurationOptions = {},
): Fault<Id> => ({ type: 'clog', from, to, ...checkDurationOptions(options, 'clog()') })
/** Changes how links behave: `degrade({ loss: percent(30) }, { from: ['n1'] })`. */
export function degrade(change: Partial<LinkOptions>, options?: DurationOptions): Fault<never>
export function degrade<const Id extends string>(
  change: Partial<LinkOptions>,
  options: DurationOptions & { from?: readonly Id[]; to?: readonly Id[] },
): Fault<Id>
export function degrade(change: Partial<LinkOptions>, options: DurationOptions = {}): Fault {
  is.options({ lasts, from: is.names(), to: is.names() })(options, 'degrade()')
  return { type: 'degrade', change, ...options }
}
/** Ends every partition, clog, degradation and delay. */
export const heal = (): Fault<never> => ({ type: 'heal' })
/** Moves a node's wall clock by `by` µs; backwards if negative. */
export const clockJump = <Id extends string>(node: Id, by: Micros): Fault<Id> => ({
  type: 'clockJump',
  node,
  by,
})
/** Makes a node's clock run fast by `drift` parts per million; slow if negative. */
export const clockDrift = <Id extends string>(
  node: Id,
  drift: number,
  options: DurationOptions = {},
): Fault<Id> => ({
  type: 'clockDrift',
  node,
  drift,
  ...checkDurationOptions(options, 'clockDrift()'),
})
/** Injects a fault into a node's disk. */
export const diskFault = <Id extends string>(
  node: Id,
  fault: DiskFaultKind,
  options: DurationOptions = {},
): Fault<Id> => ({ type: 'disk', node, fault, ...checkDurationOptions(options, 'diskFault()') })
/**
 * Makes a program or an async node meet a behaviour of real Node.js that is otherwise not simulated.
 * `rechunked-tcp` joins and splits the data that it reads, and `early-timers` fires its timers up
 * to 1 ms early or late. Under `reordered-connections`, the data on two of its sockets may arrive
 * in either order. Under `short-writes`, a full disk stores a part of a program's write.
 * @example
 * faults: [at(0, runtimeFault('server', 'rechunked-tcp'))]
 */
export const runtimeFault = <Id extends string>(
  node: Id,
  fault: RuntimeFaultKind,
  options: DurationOptions = {},
): Fault<Id> =>
  markEarlyTimers({
    type: 'runtime',
    node,
    fault: is.oneOf(runtimeFaultKinds)(fault, 'the fault of runtimeFault()'),
    ...checkDurationOptions(options, 'runtimeFault()'),
  })

/**
 * Flushes one file to disk without an fsync, as the operating system may. Other files stay
 * unsynced.
 */
export const writeBack = <Id extends string>(node: Id, file: string): Fault<Id> => ({
  type: 'writeBack',
  node,
  file,
})

/**
 * Delivers the most recent message again. With `back: 2`, replays the third most recent.
 * @example
 * replayMessage({ from: 'alice', to: 'bank' })
 */
export const replayMessage = <const Id extends string>(
  options: Endpoints<Id> & { readonly back?: number } = {},
): Fault<Id> => ({
  type: 'replay',
  ...is.options<typeof options>({ ...endpointsShape, back: is.integer({ min: 0 }) })(
    options,
    'replayMessage()',
  ),
})
/**
 * Overwrites fields of the next message sent: `alterMessage({ amount: 1000 }, { from: 'alice' })`.
 */
export const alterMessage = <const Id extends string>(
  change: Readonly<Record<string, unknown>>,
  endpoints: Endpoints<Id> = {},
): Fault<Id> => ({
  type: 'alter',
  ...is.options<Endpoints<Id>>(endpointsShape)(endpoints, 'alterMessage()'),
  change,
})
/**
 * Delivers a forged message.
 * @example
 * forgeMessage({ type: 'transfer', amount: 1000 }, { from: 'alice', to: 'bank' })
 */
export const forgeMessage = <const Id extends string>(
  message: { readonly type: string; readonly [field: string]: unknown },
  endpoints: Required<Endpoints<Id>>,
): Fault<Id> => ({
  type: 'forge',
  ...is.options<Endpoints<Id>>(endpointsShape, ['from', 'to'])(endpoints, 'forgeMessage()'),
  message,
})

/**
 * Schedules a fault at a time in µs.
 * @example
 * faults: [at(ms(120), crash('n1')), at(ms(500), restart('n1'))]
 */
export function at<Id extends string>(time: Micros, fault: Fault<Id>): TimedFault<Id> {
  refuseExtraArgument('at', 2, arguments, hasCallbackOrFault)
  return { at: time, fault }
}

/** The states of all nodes, by node id. */
export type States = Readonly<Record<string, unknown>>

/**
 * A fault that is injected once per run, when the node states first satisfy a condition.
 * @example
 * { when: ({ alice, bob }) => isUncertain(alice) && isUncertain(bob), fault: crash('coordinator') }
 */
export interface ConditionalFault<Id extends string = string, Nodes = States> {
  /** Whether the condition is met. */
  readonly when: (states: Nodes) => boolean
  readonly fault: Fault<Id>
  /**
   * Delay between the condition and the fault, in µs.
   * @defaultValue 0
   */
  readonly delay?: Micros
}
