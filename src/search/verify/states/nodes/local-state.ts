import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { Location } from '../../../../simulator/network/topology.ts'
import type { Scenario } from '../../../../simulator/simulation/scenario/scenario.ts'
import type { VerifyBounds } from '../../../../simulator/simulation/scenario/verify-bounds.ts'
import type { InputLog } from '../generators/input-log.ts'
import type { Files } from './files.ts'
import type { Endpoints, Packet } from './model-connections.ts'
import type { Sharing } from './sharing.ts'

/** The state of one node in the model checker. */
export interface LocalState extends Sharing {
  readonly node: number
  readonly up: boolean
  readonly state: object
  /** The timers that are set, sorted by name (see `encodeTimer`). */
  readonly timers: readonly string[]
  /** The number of operations that it has invoked. */
  readonly invoked: number
  /** Its clock in µs; absent if time is not modelled. */
  readonly now?: Micros | undefined
  /** Its files; absent if it has none. */
  readonly files?: Files | undefined
  /** Its connection endpoints; absent if connections are not modelled. */
  readonly ends?: Endpoints | undefined
  /**
   * For a generator node (a coroutine): the number of requests that it has sent. It survives
   * crashes.
   */
  readonly calls?: number | undefined
  /** For a generator node that is suspended: the inputs that recreate the generator. */
  readonly generator?: InputLog | undefined
}

/**
 * Returns a shallow, writable copy. All copies have the same fields in the same order, whereas
 * spreads create many hidden classes in V8, each of which deoptimizes the code that reads it.
 */
export function copyLocalState(local: LocalState): {
  -readonly [Field in keyof LocalState]-?: LocalState[Field]
} {
  const { node, up, state, timers, invoked, shared, now, files, ends, calls, generator } = local
  return { node, up, state, timers, invoked, shared, now, files, ends, calls, generator }
}

/** Some fields of a node's state. */
export type Fields = Readonly<Record<string, unknown>>

/** A message in flight. */
export interface Envelope extends Packet, Sharing {
  readonly from: number
  readonly to: number
  /** A reply to a `loop` that holds the only copy of its call id, which is free once it arrives. */
  readonly freesCall?: true
}

/** Encoded inputs of a node. Deliveries are even, timeouts odd, and the others negative. */
export const crashInput = -1

export const bootInput = -2

export const tickInput = -3

export const encodeDeliveryInput = (envelope: number): number => 2 * envelope

export const isDelivery = (input: number): boolean => input >= 0 && input % 2 === 0

export const encodeTimeoutInput = (timer: number): number => 2 * timer + 1

/** A property violation caused by a step. */
export interface StepViolation {
  readonly property: string
  readonly message: string
  readonly stack?: string
}

/** Determines which aspects of nodes and messages are modelled. */
export interface LocalRules {
  /** Drop messages for which the receiver has no handler. */
  readonly dropsUnhandled: boolean
  /** Keep the durations of timers. */
  readonly keepsDurations?: boolean
  /** Setting a timer again is an effect, as a liveness property may need the timer to fire. */
  readonly observesPostponement?: boolean
  /** The network is a set: sending a message twice is the same as sending it once. */
  readonly isSet?: boolean
  /** The messages of each link arrive in the order in which they were sent. */
  readonly isOrdered?: boolean
  /** A message may be delivered more than once. */
  readonly mayDuplicate?: boolean
  /**
   * States and messages that differ only in key order or aliasing are kept apart (see
   * `layouts.ts`).
   */
  readonly keepsLayouts?: boolean
  /** The targets in `reaches`. Of the labels that handlers note, only these affect a verdict. */
  readonly targets?: Scenario['reaches']
  /** By node name, the guard that decides whether the node is ready for a message. */
  readonly receives?: VerifyBounds['receives']
  /** How time passes. */
  readonly clock?: VerifyBounds['clock']
  /** Nodes may use their disks. */
  readonly hasDisks?: boolean
  /** Nodes may connect. */
  readonly hasConnections?: boolean
  /** The location of each node. */
  readonly locations?: readonly Location[]
}
