import type { LogRequest, LogResponse } from '../../../protocols/problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../../protocols/problems/sessions.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../simulator/node/context.ts'

/** The assignment of roles to servers, as decided by the master. */
export interface Roles {
  /** Increases with each new assignment. */
  readonly number: number
  /** The primary's term: the `number` of the assignment that promoted it. */
  readonly reign: number
  readonly primary: NodeId
  /** The servers that have every update acknowledged to a client. */
  readonly backups: readonly NodeId[]
  /** A server that is catching up to become a backup. */
  readonly joining: NodeId | null
  /** The incarnation number of each member. A server that restarted has lost its data. */
  readonly starts: Readonly<Record<NodeId, number>>
}

interface WithRolesNumber {
  /** The `Roles.number` that the message refers to; in a takeover, that of the next assignment. */
  readonly number: number
}

interface WithTerm {
  /** The term of the primary that the message comes from or is addressed to. */
  readonly reign: number
}

export type PrimaryBackupMessage =
  | LogRequest
  | LogResponse
  /**
   * A heartbeat to the master. `starts` is the server's incarnation number, and `at` the send time
   * on its clock.
   */
  | { readonly type: 'alive'; readonly starts: number; readonly at: Micros }
  /** The current roles. `heard` echoes the heartbeat's `at`, which renews the primary's lease. */
  | { readonly type: 'roles'; readonly roles: Roles; readonly heard: Micros }
  /**
   * Tells a backup to stop accepting updates from the failed primary and to report its progress.
   */
  | (WithRolesNumber & { readonly type: 'suspend' })
  /** The reply to `suspend`. Here and below, `applied` counts the sender's applied updates. */
  | (WithRolesNumber & { readonly type: 'suspended'; readonly applied: number })
  | (WithTerm & { readonly type: 'update'; readonly index: number; readonly entry: LoggedCommand })
  /** The primary's full state, for a server whose own state is missing or stale. */
  | (WithTerm & { readonly type: 'copy'; readonly applied: number; readonly replica: Replica })
  | (WithTerm & { readonly type: 'ack'; readonly starts: number; readonly applied: number })
  /** From the primary to the master: the joining server has caught up. */
  | (WithRolesNumber & { readonly type: 'ready'; readonly server: NodeId })
