import { getOrCreate } from '../../simulator/data/collections.ts'
import { fingerprint } from '../../simulator/data/fingerprint.ts'
import { getField, setField } from '../../simulator/data/kind.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import {
  ChangeCursor,
  isTracked,
  withChangeTracking,
} from '../../simulator/properties/changes/change-tracking.ts'
import { createKindProperty, type NodeView } from '../../simulator/properties/property.ts'
import { compareVersions, type Version } from '../problems/key-value.ts'
import { createStoreChangeDetector } from './store-change-detector.ts'
import { storeNode } from './store-node.ts'
import { getCell, type StoreNode, servesKey } from './store-state.ts'

/** The history variable of `noReadQuorumIsStale`. */
interface WriteHistory {
  /** The latest acknowledged write of each key. */
  readonly latest: Record<string, Version>
  /** Each node's last observed view and acknowledged write, used to skip unchanged nodes. */
  readonly seen: Record<NodeId, string>
}

/** Finds the keys whose replicas may differ from what they were at the previous call. */
function createAffectedKeys(stores: readonly NodeView<StoreNode>[]) {
  const cursor = new ChangeCursor()
  /** Everything but the cells that decides who serves a key; `null` if it was not recorded. */
  let layout: string | null = null
  /** By node, all keys at the previous call if its changes were unknown. */
  const earlierKeys = new Map<NodeId, readonly string[]>()

  /** Returns `null` if any key may be affected. */
  function advance(): string[] | null {
    const earlierLayout = layout
    layout = stores.some(isTracked)
      ? fingerprint(
          stores.map(({ state: { id, admitted, view, settings } }) => [
            id,
            admitted,
            view,
            settings,
          ]),
        )
      : null
    if (layout === null) return null
    const keysByStore = stores.map((store) => listChangedKeys(store))
    return layout !== earlierLayout || keysByStore.includes(null)
      ? null
      : (keysByStore.flat() as string[])
  }

  function listChangedKeys(store: NodeView<StoreNode>): readonly string[] | null {
    const earlier = earlierKeys.get(store.id)
    earlierKeys.delete(store.id)
    const changed = cursor.advance(store, store.state.cells)
    if (changed !== null) return changed
    const keys = Object.keys(store.state.cells)
    earlierKeys.set(store.id, keys)
    return earlier === undefined ? null : [...earlier, ...keys]
  }

  return { advance }
}

/**
 * Among the nodes that serve a key in one view (numbered membership), fewer than a read quorum lack
 * its latest acknowledged write, so every read sees that write (Attiya, Bar-Noy & Dolev 1995, §3).
 * This detects an under-replicated write or a premature handoff long before a client makes a stale
 * read.
 */
export const noReadQuorumIsStale = withChangeTracking(
  {
    // The change detector, which skips the check after events that change nothing relevant.
    news: createStoreChangeDetector,
    ...createKindProperty('no read quorum is stale', storeNode, {
      memory: (): WriteHistory => ({ latest: {}, seen: {} }),
      observer(stores) {
        const affectedKeys = createAffectedKeys(stores)
        const findStaleQuorum = (key: string, version: Version): string | null => {
          const stale = new Map<number, NodeId[]>()
          for (const { id, state } of stores) {
            const { view } = state
            if (view === null || !servesKey(state, view, key)) continue
            if (compareVersions(getCell(state, key), version) >= 0) continue
            const staleNodes = getOrCreate(stale, view.number, () => [])
            if (staleNodes.push(id) >= state.settings.readQuorum)
              return (
                `the write ${version.counter}.${version.writer} of ${key} was acknowledged, ` +
                `and ${staleNodes.join(' and ')} would answer a read in view ${view.number} without it`
              )
          }
          return null
        }
        return ({ latest, seen }, { acknowledged, incarnation, view }, { id }) => {
          const signature = `${incarnation} ${view?.number} ${view?.complete} ${acknowledged?.key} ${acknowledged?.counter} ${acknowledged?.writer}`
          if (seen[id] === signature) return null
          seen[id] = signature
          if (acknowledged !== null) {
            const { key, counter, writer } = acknowledged
            const previous = getField(latest, key)
            if (previous === undefined || compareVersions(acknowledged, previous) > 0)
              setField(latest, key, { counter, writer })
          }
          const affected = affectedKeys.advance()
          const isFresh = (key: string) =>
            !Object.hasOwn(latest, key) || findStaleQuorum(key, latest[key]!) === null
          if (acknowledged !== null && affected?.every(isFresh) && isFresh(acknowledged.key))
            return true
          // `null` means that there was nothing to check.
          let result: true | null = null
          for (const [key, version] of Object.entries(latest)) {
            const message = findStaleQuorum(key, version)
            if (message !== null) return message
            result = true
          }
          return result
        }
      },
    }),
  },
  { [storeNode.kind]: ({ cells }: StoreNode) => cells },
)
