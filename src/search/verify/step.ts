import type { Fields } from '../../simulator/data/kind.ts'
import type { AnyMessage, Connection, NodeId, PendingCall } from '../../simulator/node/context.ts'
import { externalInputsField } from '../../simulator/node/definition.ts'
import { fsyncTimer } from '../../simulator/simulation/scenario/timer-pins.ts'
import { type Action, actions, isMessageStep } from './states/action.ts'
import type { Draw } from './states/nodes/draws.ts'
import type { LocalStates } from './states/nodes/local-states.ts'
import { createDisconnected } from './states/nodes/model-connections.ts'

/**
 * The kind of a model-checker step. `begin`: a node boots. `tick`: time advances. `synced`: an
 * fsync completes. `writeBack`: the OS flushes a file without an fsync. `accept`: a connection
 * reaches its target. `break`: a node's connection times out. `disconnect`: a node learns that a
 * connection has ended.
 */
export type StepType =
  | 'begin'
  | 'deliver'
  | 'duplicate'
  | 'drop'
  | 'timeout'
  | 'crash'
  | 'restart'
  | 'tick'
  | 'synced'
  | 'writeBack'
  | 'accept'
  | 'break'
  | 'disconnect'

/** Step types by their number in `actions`. Disk steps and breaks are decoded separately. */
const stepTypes: readonly StepType[] = [
  'deliver',
  'duplicate',
  'drop',
  'timeout',
  'crash',
  'restart',
  'tick',
]

/**
 * The event of one step: its type, its node, and the message, timer, file or connection involved.
 */
export interface Happening {
  readonly type: StepType
  /** '' for a step of all nodes: a tick, or the `begin` of a `Stepper`. */
  readonly node: NodeId
  /** For a message: its sender. */
  readonly from?: NodeId
  readonly message?: AnyMessage
  /** For a request from a generator (coroutine) node: its id. The reply has the negated id. */
  readonly call?: number
  /** For a timeout: the timer's name, then a newline and its key if it has one. */
  readonly timer?: string
  /** For a disk step: the file. */
  readonly file?: string
  /** The connection that the step concerns, or that carries its message. */
  readonly over?: Connection
  /** The choices that the node made, in order, such as `pick: "b"`; absent if it made none. */
  readonly drawn?: readonly string[]
}

/** One step of a trace, with its effects on the node. */
export interface Step extends Happening {
  /** For a `begin` step: the overridden fields of the node's initial state. */
  readonly initial?: Readonly<Record<string, unknown>>
  /** Set if the message arrived at a node that is down. */
  readonly isLost?: true
  /** The node's state before and after the step. */
  readonly before: unknown
  readonly after: unknown
  readonly sent: readonly {
    readonly to: NodeId
    readonly message: AnyMessage
    readonly call?: number
    readonly over?: Connection
  }[]
  /** The timers that the handler set, in order. */
  readonly settings: readonly string[]
  /** @internal Every use of the node's random stream. */
  readonly draws?: readonly Draw[]
  /** @internal The call that the node then waits for, if it has no timeout. */
  readonly pendingCall?: PendingCall
}

/**
 * Decodes an action's ids into names and values. An envelope is a message with its sender and
 * receiver; on a connection, `brings` says whether it carries a connect, a message or a disconnect.
 */
export function decodeAction(
  { ids, envelopes, timers }: LocalStates,
  { type, node, detail }: Action,
): Happening {
  const to = ids[node] ?? ''
  if (type === actions.disk) {
    const [timerName, file] = timers.values[detail]!.split('\n') as [string, string]
    return { type: timerName === fsyncTimer ? 'synced' : 'writeBack', node: to, file }
  }
  if (type === actions.break) {
    const [, over, reason] = timers.values[detail]!.split('\n') as [string, string, 'reset'?]
    return { type: 'break', node: to, over, ...(reason && { message: createDisconnected(reason) }) }
  }
  const name = stepTypes[type]!
  if (isMessageStep(type)) {
    const { from, message, call, over, brings } = envelopes.values[detail]!
    const endpoints = { node: to, from: ids[from]!, ...(call && { call }) }
    if (over === undefined) return { type: name, ...endpoints, message }
    if (brings === 'connect') return { type: 'accept', ...endpoints, over }
    return { type: brings === 'message' ? name : 'disconnect', ...endpoints, message, over }
  }
  if (name === 'timeout') return { type: name, node: to, timer: timers.values[detail]! }
  return { type: name, node: to }
}

/** Returns a node's state as a simulation would have it. */
export function omitExternalInputs(state: unknown): unknown {
  const { [externalInputsField]: inputs, ...reported } = state as Fields
  return inputs === undefined ? state : reported
}
