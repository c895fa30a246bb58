import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { LogRequest, LogResponse } from '../../problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../problems/sessions.ts'

/** Who is what, as the master has it. */
export interface Roles {
  readonly number: number
  /** The number of the roles in which the primary became one. */
  readonly reign: number
  readonly primary: NodeId
  /** They have all that any client was told. */
  readonly backups: readonly NodeId[]
  /** A server that is to become a backup, and may lack something. */
  readonly joining: NodeId | null
  /** With which start each takes part: one that has started again has lost what it had. */
  readonly starts: Readonly<Record<NodeId, number>>
}

interface OfRoles {
  readonly number: number
}

interface OfReign {
  readonly reign: number
}

export type PrimaryBackupMessage =
  | LogRequest
  | LogResponse
  /** From a server to the master, at a time of its own clock. */
  | { readonly type: 'alive'; readonly starts: number; readonly at: Micros }
  /** The master has heard what was sent at that time, and has these roles. */
  | { readonly type: 'roles'; readonly roles: Roles; readonly heard: Micros }
  /** The primary is dead: take nothing from it any more, and say how much you have. */
  | (OfRoles & { readonly type: 'suspend' })
  | (OfRoles & { readonly type: 'suspended'; readonly applied: number })
  | (OfReign & { readonly type: 'update'; readonly index: number; readonly entry: LoggedCommand })
  /** All that the primary has, for who has something else, or nothing. */
  | (OfReign & { readonly type: 'copy'; readonly applied: number; readonly replica: Replica })
  | (OfReign & { readonly type: 'ack'; readonly starts: number; readonly applied: number })
  /** From the primary to the master: who is joining has everything. */
  | (OfRoles & { readonly type: 'ready'; readonly server: NodeId })
