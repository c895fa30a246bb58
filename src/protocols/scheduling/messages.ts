import type { Disconnected } from '../../simulator/node/connection.ts'
import type { Resources } from './resources.ts'

/** The id of one execution of a task, such as `a17`. */
export type AttemptId = string

/**
 * The messages between a master and its workers. The framework defines the `task` and `report`
 * payloads.
 */
export type SchedulingMessage =
  | { readonly type: 'register'; readonly capacity: Resources }
  | {
      readonly type: 'launch'
      readonly attempt: AttemptId
      readonly demand: Resources
      readonly task: unknown
    }
  | { readonly type: 'kill'; readonly attempt: AttemptId }
  | { readonly type: 'statusUpdate'; readonly attempt: AttemptId; readonly report: unknown }
  | { readonly type: 'ping' }
  | { readonly type: 'pong' }
  | Disconnected

/**
 * The number of pings that a worker may leave unanswered before it counts as lost. Pings are
 * datagrams so that they do not queue behind data, and may be lost.
 */
export const pingsPerTimeout = 3
