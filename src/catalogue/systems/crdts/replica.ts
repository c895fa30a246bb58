import { mapValues } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { getField, setField } from '../../../simulator/data/kind.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import type { Context, NodeId } from '../../../simulator/node/context.ts'
import { defineNode } from '../../../simulator/node/define-node.ts'
import { functionWatcher } from '../../../simulator/node/function-watcher.ts'
import { withParsedOptions } from '../../../simulator/node/parsed-options.ts'
import * as is from '../../../simulator/options/checks.ts'
import { always } from '../../../simulator/properties/always.ts'
import { each } from '../../../simulator/properties/each.ts'
import { eventuallyAlways } from '../../../simulator/properties/eventually-always.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import type { NodeView, Property } from '../../../simulator/properties/property.ts'
import { allEqual } from '../../../simulator/properties/replicas/all-equal.ts'
import { type CrdtBug, selectRules } from './bugs.ts'
import type { KnownUpdate, ReplicatedType, Tally } from './replicated-type.ts'
import type { Rules } from './rules.ts'

/** A type-erased CRDT, so that one node kind can replicate any of them. */
export type AnyReplicatedType = ReplicatedType<unknown, unknown, unknown>

/** Options of `crdtReplica`. */
export interface CrdtOptions {
  /** The data type, such as `orSet`. */
  readonly data: (rules?: Rules) => AnyReplicatedType
  /**
   * Gossip interval in µs.
   * @defaultValue 50 ms
   */
  readonly gossipEvery?: Micros
  /**
   * Broadcast deltas, and only occasionally send the full state to one replica.
   * @defaultValue true
   */
  readonly deltas?: boolean
  /** A planted bug, by its name in `crdtBugs`. */
  readonly bug?: CrdtBug
}

interface Settings extends Required<Omit<CrdtOptions, 'bug'>> {
  /** The protocol decisions that a deliberate bug can override; correct by default. */
  readonly rules: Rules
}

/** State of a replica. It accepts updates even when partitioned. */
export interface CrdtReplica {
  data: unknown
  /** All updates merged into `data`, by id. */
  known: Record<string, KnownUpdate>
  /** Update ids by authoring replica, in order. */
  made: Record<NodeId, string[]>
  /** Each peer's last reported version vector; those updates are not sent to it again. */
  othersKnow: Record<NodeId, KnownUpdate['saw']>
  /** Sequence number of the last delta that this replica broadcast. */
  told: number
  /**
   * Per peer, the last delta received without a gap. A later delta may depend on a missing one
   * (Almeida et al. 2018, Algorithm 2).
   */
  heard: Record<NodeId, number>
  /** The delta accumulated since the last broadcast, with the ids of its updates. */
  fresh: { data: unknown; readonly ids: string[] } | null
}

export type CrdtMessage = Readonly<
  /** The client chooses `id`, which deduplicates retries. */
  | { type: 'update'; id: string; update: unknown }
  | { type: 'updated'; id: string }
  | { type: 'read'; id: string }
  | { type: 'value'; id: string; value: unknown }
  | {
      type: 'gossip'
      data: unknown
      /** The updates that `data` contains and the receiver may lack. */
      known: readonly KnownUpdate[]
      /** The sender's version vector. */
      knows: KnownUpdate['saw']
      /** The delta sequence number that this one follows; `null` for a full state. */
      since: number | null
      /** The sequence number of the last delta that this message covers. */
      upTo: number
    }
>

type Ctx = Context<CrdtMessage, Settings, 'gossip'>

/** One gossip round in this many sends the full state to one peer; the others broadcast a delta. */
const fullStateOneIn = 5

const replica = defineNode<CrdtReplica, CrdtMessage, Settings, 'gossip'>('crdt-replica', {
  initial: ({ data, rules }) => ({
    data: data(rules).initial,
    known: {},
    made: {},
    othersKnow: {},
    told: 0,
    heard: {},
    fresh: null,
  }),
  // The persistent fields are a rule, so that a planted bug can change them.
  persistent: ({ rules }) => rules.keeps,
  boot(state, ctx) {
    // The pending delta is lost in a crash. Skipping a number makes peers wait for a full state.
    state.told++
    ctx.after([0, ctx.options.gossipEvery], 'gossip')
  },
  on: {
    update(state, { id, update }, ctx) {
      if (getField(state.known, id) === undefined) {
        const author = { replica: ctx.self, now: ctx.now }
        const type = getDataType(ctx)
        const delta = type.delta(state.data, update, author)
        const known = { ...author, id, update, saw: getVersionVector(state) }
        mergeUpdates(state, delta, [known], ctx)
      }
      ctx.reply({ type: 'updated', id })
    },
    read: ({ data }, { id }, ctx) =>
      ctx.reply({ type: 'value', id, value: getDataType(ctx).value(data) }),
    gossip(state, { data, known, knows, since, upTo }, ctx) {
      state.othersKnow[ctx.from] = knows
      const lastReceivedDelta = state.heard[ctx.from] ?? -1
      if (since !== null && lastReceivedDelta < since) return
      state.heard[ctx.from] = Math.max(lastReceivedDelta, upTo)
      mergeUpdates(state, data, known, ctx)
    },
  },
  timeout: {
    gossip(state, ctx) {
      const { deltas, gossipEvery } = ctx.options
      const { data, known, fresh: pendingDelta, told: lastSentDelta } = state
      const knows = getVersionVector(state)
      const peers = listPeers(state, ctx)
      if (peers.length === 0) {
        // As after a crash, skipping a number makes a later peer wait for a full state.
        if (pendingDelta !== null) state.told++
        state.fresh = null
      } else if (!deltas || ctx.random.chance(1, fullStateOneIn)) {
        // With a single peer, avoid randomness so that the scenario can be model-checked.
        const peer = peers.length === 1 ? peers[0]! : ctx.random.pick(peers)
        ctx.send(peer, {
          type: 'gossip',
          data,
          known: listUpdatesUnknownTo(peer, state),
          knows,
          since: null,
          upTo: lastSentDelta,
        })
      } else if (pendingDelta !== null) {
        const newUpdates = pendingDelta.ids.map((id) => known[id]!)
        ctx.broadcast(
          {
            type: 'gossip',
            data: pendingDelta.data,
            known: newUpdates,
            knows,
            since: lastSentDelta,
            upTo: lastSentDelta + 1,
          },
          peers,
        )
        state.told++
        state.fresh = null
      }
      ctx.after(gossipEvery, 'gossip')
    },
  },
  // On the monotonic clock, so that a wall clock that jumps back does not suspend gossip.
  steady: ['gossip'],
})

export const replicaShape: is.Shape<CrdtOptions> = {
  data: is.satisfying('a type, such as orSet', (data) => typeof data === 'function'),
  gossipEvery: is.time(),
  deltas: is.boolean(),
  bug: is.anything,
}

const checkOptions = is.options<CrdtOptions>(replicaShape, ['data'])

/**
 * A replica of a conflict-free replicated data type. All such nodes in a scenario replicate the
 * same object.
 */
export const crdtReplica = withParsedOptions(replica, resolveCrdtOptions)

function resolveCrdtOptions(options: CrdtOptions): Settings {
  const { data, gossipEvery = ms(50), deltas = true, bug } = checkOptions(options, 'crdtReplica()')
  return { data, gossipEvery, deltas, rules: selectRules(bug) }
}

/** The replicas that existed when this one started, and those that have gossiped to it since. */
function listPeers({ othersKnow }: CrdtReplica, { peers }: Ctx): readonly NodeId[] {
  return [...new Set([...peers, ...Object.keys(othersKnow)])]
}

function getDataType({ options: { data, rules } }: Ctx): AnyReplicatedType {
  const type = data(rules)
  return functionWatcher?.watch(type) ?? type
}

function getVersionVector({ made }: CrdtReplica): KnownUpdate['saw'] {
  return mapValues(made, ({ length }) => length)
}

function listUpdatesUnknownTo(
  peer: NodeId,
  { made, othersKnow, known }: CrdtReplica,
): KnownUpdate[] {
  return Object.entries(made).flatMap(([author, ids]) =>
    ids.slice(othersKnow[peer]?.[author]).map((id) => known[id]!),
  )
}

/** Merges a state or delta, and records the updates in it that are new. */
function mergeUpdates(
  state: CrdtReplica,
  data: unknown,
  known: readonly KnownUpdate[],
  ctx: Ctx,
): void {
  const type = getDataType(ctx)
  const newUpdates = known.filter(({ id }) => getField(state.known, id) === undefined)
  const ids = newUpdates.map(({ id }) => id)
  state.data = type.merge(state.data, data)
  for (const update of newUpdates) {
    setField(state.known, update.id, update)
    const authored = (state.made[update.replica] ??= [])
    authored.push(update.id)
  }
  if (ids.length === 0 || !ctx.options.deltas) return
  const previous = state.fresh
  state.fresh = {
    data: previous === null ? data : type.merge(previous.data, data),
    ids: [...(previous?.ids ?? []), ...ids],
  }
}

/**
 * Each replica's value equals the specification (`meaning`) applied to the updates it knows,
 * however they were ordered, split or duplicated: nothing is lost, counted twice or resurrected.
 */
export function dataMeansItsUpdates(data: CrdtOptions['data']): Property {
  const type = data()
  const createSpecCheck = (getExpected: (state: CrdtReplica, id: NodeId) => unknown) =>
    each((state: CrdtReplica, { id }) => {
      const value = type.value(state.data)
      const expected = getExpected(state, id)
      return (
        equal(value, expected) ||
        `${id} has ${formatValue(value)}, where its updates come to ${formatValue(expected)}`
      )
    })
  // The model checker visits states in no temporal order; a simulation can check incrementally.
  const fullCheck = createSpecCheck(({ known }) => type.meaning(Object.values(known)))
  const follow = (nodes: readonly NodeView<CrdtReplica>[]) =>
    createSpecCheck(createIncrementalSpec(type)).follow!(nodes)
  return always(
    'data means what its updates say',
    replica,
    Object.assign(fullCheck, type.follow && { follow }),
  )
}

/**
 * Evaluates the specification incrementally per replica, restarting if a replica has lost updates.
 */
function createIncrementalSpec(
  type: AnyReplicatedType,
): (state: CrdtReplica, id: NodeId) => unknown {
  // Per replica: the incremental specification (`tally`), and the update ids by author that it has
  // been given (`told`).
  const replicas = new Map<NodeId, { tally: Tally<unknown, unknown>; told: CrdtReplica['made'] }>()
  return ({ made, known }, id) => {
    const isRetained = ([author, ids]: [NodeId, string[]]) =>
      made[author]?.[ids.length - 1] === ids.at(-1)
    const previous = replicas.get(id)
    if (previous === undefined || !Object.entries(previous.told).every(isRetained))
      replicas.set(id, { tally: type.follow!(), told: {} })
    const { tally, told: evaluatedIds } = replicas.get(id)!
    const newUpdates = Object.entries(made).flatMap(([author, ids]) =>
      ids.slice(evaluatedIds[author]?.length).map((name) => known[name]!),
    )
    for (const update of newUpdates) {
      const authored = (evaluatedIds[update.replica] ??= [])
      authored.push(update.id)
    }
    return tally(newUpdates)
  }
}

/** After healing, all replicas reach the same value and keep it. */
export function replicasConverge(data: CrdtOptions['data']): Property {
  const type = data()
  const areEqual = allEqual((state: CrdtReplica) => type.value(state.data))
  return eventuallyAlways('replicas converge', replica, (_states, nodes) => {
    const healthy = nodes.filter(isHealthy)
    return areEqual(
      healthy.map(({ state }) => state),
      healthy,
    )
  })
}
