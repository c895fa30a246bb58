import type { AnyMessage, Connection, NodeId } from '../node/context.ts'
import { fsyncTimer } from '../simulation/timer-pins.ts'
import { type Action, actions, isOfMessage } from './states/action.ts'
import type { LocalStates } from './states/local-states.ts'

/**
 * What a step of a search does, in the words of simulations; with a `tick`, time passes, and with a `writeBack` the system
 * writes to the disk what no fsync has asked for. With `accept` a connection reaches the node that it is made to, with `break` a
 * node gives one up, and with `disconnect` it hears that one has ended.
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

/** The types of steps, by the numbers that the transition system gives them; what disks do has two. */
export const stepTypes: readonly StepType[] = [
  'deliver',
  'duplicate',
  'drop',
  'timeout',
  'crash',
  'restart',
  'tick',
]

/** What happens in a step, and where. */
export interface Happening {
  readonly type: StepType
  /** Of a tick, which is of all nodes, ''. */
  readonly node: NodeId
  /** Of messages: who sent it. */
  readonly from?: NodeId
  readonly message?: AnyMessage
  /** Of timeouts: the timer's name and, behind a line break, its key. */
  readonly timer?: string
  /** Of disks: the file. */
  readonly file?: string
  /** The connection that it is about, or that its message goes over. */
  readonly over?: Connection
}

/** One step of a path through the states, and what the node that took it did. */
export interface Step extends Happening {
  /** Of a beginning: what is different in the node's first state from what its definition says. */
  readonly initial?: Readonly<Record<string, unknown>>
  /** Of a message to a node that is down. */
  readonly isLost?: true
  readonly before: unknown
  readonly after: unknown
  readonly sent: readonly { readonly to: NodeId; readonly message: AnyMessage; readonly over?: Connection }[]
  /** The timers that were set, in their order. */
  readonly settings: readonly string[]
}

/** What an action does, with all numbers read. */
export function happeningOf(
  { ids, envelopes, timers }: LocalStates,
  { type, node, detail }: Action,
): Happening {
  const to = ids[node] ?? ''
  if (type === actions.disk) {
    const [what, file] = timers.values[detail]!.split('\n') as [string, string]
    return { type: what === fsyncTimer ? 'synced' : 'writeBack', node: to, file }
  }
  if (type === actions.break) return { type: 'break', node: to, over: timers.values[detail]!.split('\n')[1]! }
  const name = stepTypes[type]!
  if (isOfMessage(type)) {
    const { from, message, over, brings } = envelopes.values[detail]!
    const way = { node: to, from: ids[from]! }
    if (over === undefined) return { type: name, ...way, message }
    if (brings === 'connect') return { type: 'accept', ...way, over }
    return { type: brings === 'message' ? name : 'disconnect', ...way, message, over }
  }
  if (name === 'timeout') return { type: name, node: to, timer: timers.values[detail]! }
  return { type: name, node: to }
}
