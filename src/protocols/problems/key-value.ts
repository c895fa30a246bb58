// The key-value store problem: versioned values, the client messages, and a durability property.

import { getField, setField } from '../../simulator/data/kind.ts'
import type { NodeId, NodeKind } from '../../simulator/node/context.ts'
import {
  type CheckResult,
  createMemoryProperty,
  type Property,
  type WatchedNodes,
} from '../../simulator/properties/property.ts'
import { indexById } from './node-lists.ts'

/**
 * The version of a write, ordered by counter and then by writer so that no two writes share one
 * (Attiya, Bar-Noy & Dolev 1995, in the multi-writer form of Lynch & Shvartsman 1997).
 */
export interface Version {
  /** 0 if the key was never written. */
  readonly counter: number
  readonly writer: NodeId
}

/** A stored value with its version. */
export interface Cell extends Version {
  /** Any JSON value; `null` if the key was never written. */
  readonly value: unknown
}

/** The cell of a key that was never written. */
export const neverWritten: Cell = Object.freeze({ counter: 0, writer: '', value: null })

/**
 * Returns a negative number if `a` is older than `b`, a positive number if it is newer, and 0 for
 * the same write.
 */
export function compareVersions(a: Version, b: Version): number {
  if (a.counter !== b.counter) return a.counter - b.counter
  return a.writer < b.writer ? -1 : a.writer > b.writer ? 1 : 0
}

/**
 * A request to a *key-value store*: named registers that clients read and write at any server. A
 * put carries its version, like Dynamo's context (DeCandia et al. 2007, §4.1), so it is idempotent
 * and can be retried at any server.
 */
export type KeyValueRequest =
  | { readonly type: 'get'; readonly key: string }
  /**
   * Requests a version at least as high as that of any completed write. The next put uses a higher
   * one.
   */
  | { readonly type: 'version'; readonly key: string }
  | ({ readonly type: 'put'; readonly key: string } & Cell)

/**
 * The responses to `get`, `version` and `put`, in that order. On `unavailable`, the client should
 * try another server.
 */
export type KeyValueResponse =
  | { readonly type: 'got'; readonly value: unknown }
  | { readonly type: 'versionRead'; readonly counter: number }
  | { readonly type: 'written' }
  | { readonly type: 'unavailable' }

/** Accessors that let a property inspect a store whose replica sets change over time. */
export interface ReplicatedCells<StoreState, DirectoryState> {
  readonly store: NodeKind<StoreState>
  /** The node kind that tracks membership, and thus which servers hold each key. */
  readonly directory: NodeKind<DirectoryState>
  /**
   * Returns the latest write that the server acknowledged to a client, or `null` if there is none.
   */
  readonly acknowledged: (state: StoreState) => (Version & { readonly key: string }) | null
  /** Returns the version of the value (cell) that the server stores for `key`. */
  readonly cell: (state: StoreState, key: string) => Version
  /**
   * Returns the replicas of `key` according to the directory. `server` is any server's state, and
   * supplies the shared settings.
   */
  readonly replicas: (
    directory: DirectoryState,
    server: StoreState,
    key: string,
  ) => readonly NodeId[]
  /**
   * Returns a generation number that changes whenever replica sets change or a server may drop
   * stored values. All writes are checked again when it does.
   */
  readonly era: (state: StoreState | DirectoryState) => number
}

/**
 * Durability: for every acknowledged write, some replica of its key in the latest membership always
 * has that write or a later one. For a crashed server, the contents of its disk count.
 */
export function noAcknowledgedWriteLost<StoreState, DirectoryState>({
  store,
  directory,
  acknowledged,
  cell,
  replicas,
  era,
}: ReplicatedCells<StoreState, DirectoryState>): Property {
  const createLossCheck = (nodes: WatchedNodes) => {
    const servers = nodes.filter(({ kind }) => kind === store.kind)
    const byId = indexById(servers)
    const directories = nodes.filter(({ kind }) => kind === directory.kind)
    return (key: string, version: Version): string | null => {
      const holders = replicas(
        directories[0]!.state as DirectoryState,
        servers[0]!.state as StoreState,
        key,
      )
      for (const id of holders) {
        const server = byId.get(id)
        if (server && compareVersions(cell(server.state as StoreState, key), version) >= 0)
          return null
      }
      return `the write ${version.counter}.${version.writer} of ${key} was acknowledged, but none of its replicas (${holders.join(', ')}) has it`
    }
  }
  // Checks every acknowledged write. The `CheckResult` is `true` or a violation message.
  const createFullCheck = (nodes: WatchedNodes) => {
    const checkWrite = createLossCheck(nodes)
    return ({ latest }: WriteHistory): CheckResult => {
      for (const [key, version] of Object.entries(latest)) {
        const message = checkWrite(key, version)
        if (message !== null) return message
      }
      return true
    }
  }
  return createMemoryProperty('no acknowledged write lost', [store.kind, directory.kind], {
    memory: (): WriteHistory => ({ latest: {}, eras: {} }),
    observer(nodes) {
      const checkWrite = createLossCheck(nodes)
      const checkAllWrites = createFullCheck(nodes)
      return (memory, _state, node) => {
        const { kind } = node as typeof node & NodeKind<unknown>
        const state = node.state as StoreState & DirectoryState
        const generation = era(state)
        const generationChanged = memory.eras[node.id] !== generation
        memory.eras[node.id] = generation
        const write = kind === store.kind ? acknowledged(state) : null
        const previous = write === null ? undefined : getField(memory.latest, write.key)
        const isNew =
          write !== null && (previous === undefined || compareVersions(write, previous) > 0)
        if (isNew)
          setField(memory.latest, write.key, { counter: write.counter, writer: write.writer })
        if (generationChanged)
          return Object.keys(memory.latest).length > 0 ? checkAllWrites(memory) : null
        return isNew ? (checkWrite(write.key, write) ?? true) : null
      }
    },
    // Check all writes once more at the end of the run.
    ending: createFullCheck,
  })
}

/** The property's memory: a history variable that the nodes never see. */
interface WriteHistory {
  /** The latest acknowledged write of each key. */
  latest: Record<string, Version>
  /** The last observed generation number (`era`) of each node. */
  eras: Record<NodeId, number>
}
