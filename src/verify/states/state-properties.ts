import { type Answer, type Property, violation } from '../../checkers/property.ts'
import type { Call, CallLog } from '../audit/calls.ts'
import { Fingerprints } from '../order/fingerprints.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import type { Configurations } from './configurations.ts'
import { type Prospects, prospectLength, prospectNodeAt, prospectPlaceAt } from './prospects.ts'
import { StateViews } from './state-views.ts'
import { asked } from './user-callback.ts'

/** A predicate over the states of some nodes, asked once for each combination of them. */
export class StateProperty implements CallLog {
  readonly name: string
  private readonly ask: () => Answer
  private readonly configurations: Configurations
  private readonly views: StateViews
  private readonly reads: readonly boolean[]
  private readonly nodes: Int32Array
  private readonly sum = { high: 0, low: 0 }
  private readonly holds = new Fingerprints()
  private readonly fails = new Fingerprints()
  /** The local states of `nodes` in each combination that it was evaluated on. */
  private readonly log = new GrowingInts()

  /** @param kinds the kinds of node that it reads; all of them when `null` */
  constructor(
    name: string,
    kinds: readonly string[] | null,
    configurations: Configurations,
    begin: (views: StateViews) => () => Answer,
  ) {
    this.name = name
    this.configurations = configurations
    this.views = new StateViews(configurations)
    this.ask = begin(this.views)
    const { local } = configurations
    this.reads = local.ids.map((_, node) => kinds?.includes(local.specOf(node).kind) ?? true)
    this.nodes = Int32Array.from(local.ids.flatMap((_, node) => (this.reads[node] ? [node] : [])))
  }

  /**
   * Where the next prospect stands, from one on, that leads to a state in which it has to be asked, the vector being in
   * `vectors`; where they end if there is none.
   */
  nextUnasked({ items, end }: Prospects, from: number, vectors: Int32Array): number {
    const { configurations, reads, nodes, sum, holds } = this
    for (let at = from; at < end; at += prospectLength) {
      if (!reads[items[at + prospectNodeAt]!]) continue
      configurations.sumLocals(vectors, items[at + prospectPlaceAt]!, nodes, sum)
      if (holds.find(sum.high, sum.low) < 0) return at
    }
    return end
  }

  /** How much memory its answers take, bytes. */
  get bytes(): number {
    return this.holds.bytes + this.fails.bytes + this.log.bytes
  }

  /**
   * How the state whose vector stands in `vector` from `start` on does not fulfil it; `null` if it does. It did before
   * the change of `changed`, unless that is -1.
   */
  violation(vector: Int32Array, changed: number, start = 0): string | null {
    if (changed >= 0 && !this.reads[changed]) return null
    const { configurations, nodes, sum } = this
    configurations.sumLocals(vector, start, nodes, sum)
    const { high, low } = sum
    if (this.holds.find(high, low) >= 0) return null
    this.views.show(start === 0 ? vector : vector.subarray(start))
    const sentence = violation(asked(this.name, this.ask))
    if ((sentence === null ? this.holds : this.fails).add(high, low))
      for (const node of nodes) this.log.push(configurations.localOf(vector[start + node]!))
    return sentence
  }

  *calls(): Iterable<Call> {
    const { log, nodes, views } = this
    const repeat: Call['repeat'] = (states) => {
      views.showStates(states)
      return violation(asked(this.name, this.ask)) === null
    }
    for (let at = 0; at < log.length; at += nodes.length) {
      const locals: number[] = []
      for (let index = 0; index < nodes.length; index++) locals.push(log.items[at + index]!)
      yield { locals, repeat }
    }
  }
}

/** A liveness property. */
export interface Goal {
  readonly property: StateProperty
  /**
   * - `reach`: `eventually`.
   * - `stay`: `eventuallyAlways`.
   * - `progress`: it must hold infinitely often, even if crashed nodes never restart.
   */
  readonly type: 'reach' | 'stay' | 'progress'
}

/** The liveness properties among the given ones. */
export function goals(properties: readonly Property[], configurations: Configurations): Goal[] {
  return properties.flatMap(({ name, type, kinds, rule }): Goal[] => {
    if (rule?.type !== 'progress' && !(rule?.type === 'state' && type === 'eventually')) return []
    // A node may be waiting for nodes of any kind.
    const read = rule.type === 'progress' ? null : kinds
    const property = new StateProperty(name, read, configurations, ({ nodes }) => rule.begin(nodes))
    return [{ property, type: rule.type === 'progress' ? 'progress' : rule.mustStay ? 'stay' : 'reach' }]
  })
}

/** The properties that one state decides. */
export function stateProperties(
  properties: readonly Property[],
  configurations: Configurations,
): StateProperty[] {
  return properties.flatMap(({ name, type, kinds, rule }) =>
    rule?.type === 'state' && type !== 'eventually'
      ? [new StateProperty(name, kinds, configurations, ({ nodes }) => rule.begin(nodes))]
      : [],
  )
}
