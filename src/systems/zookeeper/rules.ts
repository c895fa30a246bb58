import type { NodeId } from '../../node/context.ts'
import { isAfter, type Zxid } from './zab/history.ts'

/** The rules of ZooKeeper's servers, and of the lock recipe, that planted bugs break. */
export const rules = {
  /** A server refuses a client that has seen a later zxid than the server has. */
  mayServe: (serverZxid: Zxid, clientZxid: Zxid): boolean => !isAfter(clientZxid, serverZxid),
  /** Watchers are notified of a change before it can be read. */
  tellsFirst: (): boolean => true,
  /**
   * A session's requests count only if they come through its current server. `owner` is `null`
   * until a new leader learns which that is.
   */
  isAt: (owner: NodeId | null, server: NodeId): boolean => owner === null || owner === server,
  /**
   * A client recognizes its znode by the name's prefix, even if the response to its creation was
   * lost.
   */
  isOwn: (child: string, guid: string, _created: string | null): boolean => child.startsWith(guid),
  /** A queue position ends with the session that created it. */
  keepsPlace: (): boolean => false,
}

export type Rules = typeof rules
