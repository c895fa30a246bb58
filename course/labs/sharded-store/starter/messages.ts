// The messages that the grader sends and expects. Those between servers are yours to design.

import type { KeyValueRequest, KeyValueResponse } from 'lightcone'

/** The number of servers that store each key. */
export const replicaCount = 3

export interface ServerOptions {
  /** The members of view 0. A server that is not among them may join later. */
  readonly members: readonly string[]
}

/** A membership. It differs from the one before it by one server. */
export interface View {
  readonly number: number
  readonly members: readonly string[]
  /** The members of view `number - 1`. */
  readonly previous: readonly string[]
}

/** The directory sends `view`, and a server sends `ready` to the node `directory`. */
export type MembershipMessage =
  ({ readonly type: 'view' } & View) | { readonly type: 'ready'; readonly number: number }

/** `get`, `version` and `put`; and `got`, `versionRead`, `written` and `unavailable`. */
export type ClientMessage = KeyValueRequest | KeyValueResponse
