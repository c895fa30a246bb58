import { always } from '../../checkers/always.ts'
import { each } from '../../checkers/each.ts'
import { eventuallyAlways } from '../../checkers/eventually-always.ts'
import type { NodeView, Property } from '../../checkers/property.ts'
import { alike } from '../../checkers/replicas/alike.ts'
import { equal } from '../../data/equal.ts'
import { formatValue } from '../../data/format.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import { configured } from '../../node/configured.ts'
import type { Context, NodeId } from '../../node/context.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import * as is from '../../options/checks.ts'
import { type CrdtBug, selectRules } from './bugs.ts'
import type { KnownUpdate, ReplicatedType, Tally } from './replicated-type.ts'
import type { Rules } from './rules.ts'

/** A data type whose own types are forgotten, so that one kind of replica holds them all. */
export type AnyReplicatedType = ReplicatedType<unknown, unknown, unknown>

/** How a replica of a replicated data type is set up. */
export interface CrdtOptions {
  /** What is replicated, such as `orSet`. */
  readonly data: (rules?: Rules) => AnyReplicatedType
  /** How often a replica tells another what it has, µs; 50 ms unless told. */
  readonly gossipEvery?: Micros
  /** Tell all what is new, and only now and then one replica everything; unless told otherwise. */
  readonly deltas?: boolean
  /** A planted bug, by its name in `crdtBugs`. */
  readonly bug?: CrdtBug
}

interface Settings {
  readonly data: (rules?: Rules) => AnyReplicatedType
  readonly gossipEvery: Micros
  readonly deltas: boolean
  readonly rules: Rules
}

/** A replica that takes updates at any time, whoever else it can reach. */
export interface CrdtReplica {
  data: unknown
  /** All updates that are in the data, by id. */
  known: Record<string, KnownUpdate>
  /** Their ids by the replica that made them, in its order. */
  made: Record<NodeId, string[]>
  /** How many of them each other replica has said that it knows: these are not named to it again. */
  othersKnow: Record<NodeId, KnownUpdate['saw']>
  /** How many pieces of news it has told all others. */
  told: number
  /** Up to which piece it has all news of each other replica: a later one may rest on what is missing (Almeida et al. 2018, Algorithm 2). */
  heard: Record<NodeId, number>
  /** What has come since then, and the ids of the updates in it. */
  fresh: { data: unknown; readonly ids: string[] } | null
}

export type CrdtMessage =
  /** `id` is the client's: however often it asks, the update is made once. */
  | { readonly type: 'update'; readonly id: string; readonly update: unknown }
  | { readonly type: 'updated'; readonly id: string }
  | {
      readonly type: 'gossip'
      readonly data: unknown
      readonly known: readonly KnownUpdate[]
      readonly knows: KnownUpdate['saw']
      /** It is the news since that piece; `null` for all that the sender has. */
      readonly since: number | null
      readonly upTo: number
    }

type Ctx = Context<CrdtMessage, Settings, 'gossip'>

/** In one of so many cases a replica tells one other everything, and else all others what is new. */
const wholeOnceIn = 5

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
  persistent: ({ rules }) => rules.keeps,
  boot(state, ctx) {
    // What was new before a crash is not told any more: whoever misses it has to wait for everything.
    state.told++
    ctx.after([0, ctx.options.gossipEvery], 'gossip')
  },
  on: {
    update(state, { id, update }, ctx) {
      if (state.known[id] === undefined) {
        const author = { replica: ctx.self, now: ctx.now }
        const type = typeOf(ctx)
        const delta = type.delta(state.data, update, author)
        const known = { ...author, id, update, saw: versionVectorOf(state) }
        take(state, delta, [known], ctx)
      }
      ctx.reply({ type: 'updated', id })
    },
    gossip(state, { data, known, knows, since, upTo }, ctx) {
      state.othersKnow[ctx.from] = knows
      const heard = state.heard[ctx.from] ?? -1
      if (since !== null && heard < since) return
      state.heard[ctx.from] = Math.max(heard, upTo)
      take(state, data, known, ctx)
    },
  },
  timeout: {
    gossip(state, ctx) {
      const { deltas, gossipEvery } = ctx.options
      const { data, known, fresh, told } = state
      const knows = versionVectorOf(state)
      if (!deltas || ctx.random.chance(1, wholeOnceIn)) {
        // Two replicas need no chance, and so can be searched exhaustively.
        const peer = ctx.peers.length === 1 ? ctx.peers[0]! : ctx.randomPeer()
        ctx.send(peer, {
          type: 'gossip',
          data,
          known: unknownTo(peer, state),
          knows,
          since: null,
          upTo: told,
        })
      } else if (fresh !== null) {
        const news = fresh.ids.map((id) => known[id]!)
        ctx.broadcast({ type: 'gossip', data: fresh.data, known: news, knows, since: told, upTo: told + 1 })
        state.told++
        state.fresh = null
      }
      ctx.after(gossipEvery, 'gossip')
    },
  },
})

const checkOptions = is.options<CrdtOptions>(
  {
    data: is.satisfying('a type, such as orSet', (data) => typeof data === 'function'),
    gossipEvery: is.time(),
    deltas: is.boolean(),
    bug: is.anything,
  },
  ['data'],
)

/** A replica of a conflict-free replicated data type; all of a scenario replicate the same data. */
export const crdtReplica: NodeFactory<CrdtReplica, CrdtOptions> = configured(replica, resolveCrdtOptions)

function resolveCrdtOptions(options: CrdtOptions): Settings {
  const { data, gossipEvery = ms(50), deltas = true, bug } = checkOptions(options, 'crdtReplica()')
  return { data, gossipEvery, deltas, rules: selectRules(bug) }
}

function typeOf({ options: { data, rules } }: Ctx): AnyReplicatedType {
  return data(rules)
}

function versionVectorOf({ made }: CrdtReplica): KnownUpdate['saw'] {
  const counts: Record<NodeId, number> = {}
  for (const author in made) counts[author] = made[author]!.length
  return counts
}

function unknownTo(peer: NodeId, { made, othersKnow, known }: CrdtReplica): KnownUpdate[] {
  return Object.entries(made).flatMap(([author, ids]) =>
    ids.slice(othersKnow[peer]?.[author]).map((id) => known[id]!),
  )
}

/** Takes in what it did not know. */
function take(state: CrdtReplica, data: unknown, known: readonly KnownUpdate[], ctx: Ctx): void {
  const type = typeOf(ctx)
  const news = known.filter(({ id }) => state.known[id] === undefined)
  const ids = news.map(({ id }) => id)
  state.data = type.merge(state.data, data)
  for (const update of news) {
    state.known[update.id] = update
    const own = (state.made[update.replica] ??= [])
    own.push(update.id)
  }
  if (ids.length === 0 || !ctx.options.deltas) return
  const before = state.fresh
  state.fresh = {
    data: before === null ? data : type.merge(before.data, data),
    ids: [...(before?.ids ?? []), ...ids],
  }
}

/**
 * A replica's value is what the updates mean that it knows, in whatever order, pieces and repetitions they came: nothing is
 * lost, counted twice, or comes back.
 */
export function dataMeansItsUpdates(data: CrdtOptions['data']): Property {
  const type = data()
  const agreesWith = (meaningOf: (state: CrdtReplica, id: NodeId) => unknown) =>
    each((state: CrdtReplica, { id }) => {
      const value = type.value(state.data)
      const meaning = meaningOf(state, id)
      return (
        equal(value, meaning) ||
        `${id} has ${formatValue(value)}, where its updates come to ${formatValue(meaning)}`
      )
    })
  // A search goes from state to state in no order of time; a run can be followed.
  const whole = agreesWith(({ known }) => type.meaning(Object.values(known)))
  const follow = (nodes: readonly NodeView<CrdtReplica>[]) => agreesWith(following(type)).follow!(nodes)
  return always('data means what its updates say', replica, Object.assign(whole, type.follow && { follow }))
}

/** What the updates of each replica mean, from those that are new; it begins anew where a replica has forgotten any. */
function following(type: AnyReplicatedType): (state: CrdtReplica, id: NodeId) => unknown {
  const replicas = new Map<NodeId, { tally: Tally<unknown, unknown>; told: CrdtReplica['made'] }>()
  return ({ made, known }, id) => {
    const isKept = ([author, ids]: [NodeId, string[]]) => made[author]?.[ids.length - 1] === ids.at(-1)
    const before = replicas.get(id)
    if (before === undefined || !Object.entries(before.told).every(isKept))
      replicas.set(id, { tally: type.follow!(), told: {} })
    const { tally, told } = replicas.get(id)!
    const news = Object.entries(made).flatMap(([author, ids]) =>
      ids.slice(told[author]?.length).map((name) => known[name]!),
    )
    for (const update of news) {
      const own = (told[update.replica] ??= [])
      own.push(update.id)
    }
    return tally(news)
  }
}

/** After healing, all replicas reach the same value and keep it. */
export function replicasConverge(data: CrdtOptions['data']): Property {
  const type = data()
  return eventuallyAlways(
    'replicas converge',
    replica,
    alike((state: CrdtReplica) => type.value(state.data)),
  )
}
