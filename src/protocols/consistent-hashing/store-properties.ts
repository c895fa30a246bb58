// The properties of the consistent-hashing store. A view is a numbered membership. It is complete
// once the reassigned keys have been transferred from `base`, the previous view's members.

import { register } from '../../simulator/checkers/models/register.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { getField } from '../../simulator/data/kind.ts'
import { alwaysWithMemory } from '../../simulator/properties/always-with-memory.ts'
import { type EventuallyOptions, eventually } from '../../simulator/properties/eventually.ts'
import { withHealthCheck } from '../../simulator/properties/healthy-nodes.ts'
import { linearizable } from '../../simulator/properties/history/linearizable.ts'
import type { CheckResult, Property } from '../../simulator/properties/property.ts'
import { shippedList } from '../../simulator/properties/shipped-list.ts'
import { compareVersions, neverWritten, noAcknowledgedWriteLost } from '../problems/key-value.ts'
import { indexById, listIds, numberedIds } from '../problems/node-lists.ts'
import { type MembershipService, membershipService } from './membership-service.ts'
import { getPartitioning, type Partitioning, type Repartitioning } from './partitioning.ts'
import type { Member } from './placement/placement.ts'
import {
  boundedMovement,
  loadSpread,
  type PlacementViolation,
  replicationFactor,
} from './placement/properties.ts'
import { getRepartitioning, preferenceList } from './preference-list.ts'
import { createStoreChangeDetector, dirtyBits } from './store-change-detector.ts'
import { storeNode } from './store-node.ts'
import { getCell, type StoreNode } from './store-state.ts'
import type { View } from './view.ts'

/** Sample keys for checking placements: enough to detect a share that is too large. */
const sampleKeys: readonly string[] = numberedIds('sample-', 500, 0)
const smallKeySample = sampleKeys.slice(0, 100)

/** Memoizes a pure function of an immutable object. */
function memoize<Subject extends object, Result>(compute: (subject: Subject) => Result) {
  const cache = new WeakMap<Subject, Result>()
  return (subject: Subject): Result => getOrCreate(cache, subject, () => compute(subject))
}

/**
 * Creates a property over the views that store nodes install. `check` may see the same view more
 * than once, and returns `true` or a violation message.
 */
function createViewProperty<Memory extends object>(
  name: string,
  createMemory: () => Memory,
  check: (memory: Memory, node: StoreNode, view: View) => CheckResult,
): Property {
  const observe = (monitorState: Memory, node: StoreNode) =>
    node.view === null || check(monitorState, node, node.view)
  return {
    ...alwaysWithMemory(name, storeNode, createMemory, observe),
    // `news` creates the change detector, and `reads` selects the changes that trigger a check.
    news: createStoreChangeDetector,
    reads: dirtyBits.view,
  }
}

/** Creates a property that checks the repartitioning of each new view once. */
function createViewChangeProperty(
  name: string,
  findViolation: (change: Repartitioning) => PlacementViolation,
): Property {
  return createViewProperty(
    name,
    // The number of the latest view checked.
    () => ({ seen: 0 }),
    (memory, { settings }, view) => {
      if (view.number <= memory.seen) return true
      memory.seen = view.number
      const violation = findViolation(getRepartitioning(settings, view))
      return violation === null || `view ${view.number}: ${violation}`
    },
  )
}

const checkReplicationFactor = memoize(({ placement, settings }: Partitioning) =>
  replicationFactor(placement, smallKeySample, settings.replicas),
)

/**
 * Replication factor: in every view each key has N distinct members as replicas (DeCandia et al.
 * 2007, §4.3).
 */
export const replicationFactorKept = createViewChangeProperty('replication factor', ({ after }) =>
  checkReplicationFactor(after),
)

/** Bounded movement: each view change moves only about K/n of K keys to a new primary. */
export const movementBounded = createViewChangeProperty(
  'bounded movement',
  memoize(({ before, after }: Repartitioning) =>
    before.placement.nodes.length === 0
      ? null
      : boundedMovement(before.placement, after.placement, sampleKeys),
  ),
)

const checkLoadSpread = memoize(({ placement }: Partitioning) => loadSpread(placement, sampleKeys))

/**
 * Load spread: in every view no node is the primary of more keys than its weight and the
 * placement's bound allow.
 */
export const loadSpreadWithinBound = createViewChangeProperty('load spread', ({ after }) =>
  checkLoadSpread(after),
)

/** Formats the replicas of the sample keys as a string, for comparison. */
const formatSamplePlacement = memoize(({ placement, settings }: Partitioning) =>
  smallKeySample.map((key) => placement.place(key, settings.replicas).join(' ')).join(', '),
)

/**
 * Placement depends only on the current members: any two views with the same members place every
 * key identically, regardless of the order of joins and leaves.
 */
export const sameMembersPlaceAlike = createViewProperty(
  'same members, same placement',
  () => ({
    // The latest view checked at each node.
    seen: {} as Record<string, number>,
    // For each member set, the first placement seen (`list`), and the node and view that had it.
    places: {} as Record<
      string,
      { readonly list: string; readonly by: string; readonly view: number }
    >,
  }),
  ({ seen, places }, { id, settings }, view) => {
    if (seen[id] === view.number) return true
    seen[id] = view.number
    const partitioning = getPartitioning(settings, view.members)
    const { members } = partitioning
    const list = formatSamplePlacement(partitioning)
    const first = (places[members] ??= { list, by: id, view: view.number })
    if (first.list === list) return true
    return (
      `${id} places keys differently in view ${view.number} than ${first.by} in view ${first.view}, ` +
      `with the same members: ${members}`
    )
  },
)

/** No acknowledged write is lost, over any changes of membership. */
export const noAcknowledgedStoreWriteLost: Property = {
  news: createStoreChangeDetector,
  ...noAcknowledgedWriteLost<StoreNode, MembershipService>({
    store: storeNode,
    directory: membershipService,
    acknowledged: ({ acknowledged }) => acknowledged,
    cell: getCell,
    // Until a view is complete, the previous replicas are responsible for the keys that move.
    replicas: ({ view: { complete, members, base } }, { settings }, key) =>
      preferenceList(settings, complete ? members : base, key),
    /** A number that changes whenever the node's incarnation, view or view completeness does. */
    era(state) {
      const { view } = state
      const step = view === null ? 0 : 2 * view.number + (view.complete ? 1 : 0)
      // Incarnation numbers have 32 bits, so the result is exact in a double.
      return ('incarnation' in state ? state.incarnation : 0) * 1_000_000 + step
    },
  }),
}

/** Once faults stop, every membership change completes and all nodes install the last view. */
export function allReachTheLastView(options: EventuallyOptions = {}): Property {
  return withHealthCheck((isHealthy) =>
    eventually(
      'all nodes reach the last view',
      { services: membershipService, stores: storeNode },
      ({ services, stores }) => {
        const { view, queue } = services[0]!
        if (!view.complete)
          return `view ${view.number} waits for ${formatPendingMembers(services[0]!)}`
        if (queue.length > 0) return `${queue.length} membership changes are pending`
        const behind = stores.filter(
          (store) =>
            isHealthy(store.id) && (store.view?.number !== view.number || !store.view.complete),
        )
        return (
          behind.length === 0 ||
          `${listIds(behind).join(', ')} have not reached view ${view.number}`
        )
      },
      options,
    ),
  )
}

function formatPendingMembers({ view, transferred }: MembershipService): string {
  return view.members.flatMap(({ id }) => (transferred.includes(id) ? [] : id)).join(', ')
}

/**
 * Once faults stop, the newest version of every key ends up on exactly its N replicas: stale
 * replicas are repaired, and nodes that lost their disk are rebuilt.
 */
export function everyKeyOnItsReplicas(options: EventuallyOptions = {}): Property {
  return withHealthCheck((isHealthy) =>
    eventually(
      'every key on its replicas',
      { services: membershipService, stores: storeNode },
      ({ services, stores }) => {
        const { members, complete } = services[0]!.view
        if (!complete) return 'a membership change is in progress'
        return findMisplacedKey(stores, members, isHealthy) ?? true
      },
      options,
    ),
  )
}

function findMisplacedKey(
  stores: readonly StoreNode[],
  members: readonly Member[],
  isHealthy: (id: string) => boolean,
): string | null {
  const byId = indexById(stores)
  for (const store of stores.filter(({ id }) => isHealthy(id)))
    for (const [key, cell] of Object.entries(store.cells)) {
      const replicas = preferenceList(store.settings, members, key)
      // A key is handed off only once all of its replicas have it.
      if (!replicas.includes(store.id) && replicas.every(isHealthy))
        return `${store.id} still has ${key}, which is on ${replicas.join(', ')}`
      for (const id of replicas.filter(isHealthy)) {
        const other = getField(byId.get(id)?.cells ?? {}, key) ?? neverWritten
        if (compareVersions(other, cell) < 0)
          return `${id} lacks the version of ${key} that ${store.id} has`
      }
    }
  return null
}

/** Each key behaves as a linearizable register. */
export const registersLinearizable = linearizable(register())

/** The store's safety properties. */
export const storeSafety: readonly Property[] = shippedList('storeSafety', [
  registersLinearizable,
  noAcknowledgedStoreWriteLost,
  replicationFactorKept,
  sameMembersPlaceAlike,
  movementBounded,
  loadSpreadWithinBound,
])

/** The store's liveness properties, checked once faults stop. Clients have their own. */
export function storeLiveness(options: EventuallyOptions = {}): readonly Property[] {
  return shippedList('storeLiveness', [
    allReachTheLastView(options),
    everyKeyOnItsReplicas(options),
  ])
}
