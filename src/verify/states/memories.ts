import { type Answer, type NodeView, type Property, type Rule, violation } from '../../checkers/property.ts'
import { clone } from '../../data/clone.ts'
import { equal, identical } from '../../data/equal.ts'
import { stateFingerprint } from '../../data/fingerprint.ts'
import type { Call, CallLog } from '../audit/calls.ts'
import { describeLayout, Layouts } from '../audit/layouts.ts'
import { Fingerprints } from '../order/fingerprints.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import type { Configurations } from './configurations.ts'
import { Interned } from './interned.ts'
import type { LocalState } from './local-state.ts'
import type { LocalStates } from './local-states.ts'
import { PairTable } from './pair-table.ts'
import type { Sharing } from './sharing.ts'
import { StateViews } from './state-views.ts'
import { asked } from './user-callback.ts'

/** Stands for what a property says only after a look at other nodes. */
const dependsOnOthers = -2

const scratchMax = 256

/** What a property remembers, by number, and how that changes. */
export class Memories implements CallLog {
  readonly name: string
  readonly values = new Interned<object>()
  readonly layouts = new Layouts<Sharing & { readonly memory: object }>(({ memory }) => memory)
  readonly initial: number
  /** How what it saw last violates the property; `null` if it does not. */
  message: string | null = null
  /** What it said last depends on other nodes, or is a violation. */
  isEntangled = false

  private readonly views: StateViews
  private readonly observe: (memory: object, state: unknown, node: NodeView) => Answer | null
  private readonly interested: readonly boolean[]
  /** From a memory and a local state to a result, or to `dependsOnOthers`. */
  private readonly known = new PairTable()
  /** The results of observations that read other nodes, by a hash of the memory and all nodes. */
  private readonly contexts = new Fingerprints()
  private readonly contextResults = new GrowingInts()
  /** For each observation: the memory, a count, and so many local states, the observed one first. */
  private readonly log = new GrowingInts()
  private readonly configurations: Configurations
  private readonly allNodes: Int32Array
  private readonly sum = { high: 0, low: 0 }
  /** A result is the next memory or, below -2, an entry of these. */
  private readonly violations: { readonly next: number; readonly message: string }[] = []
  private readonly local: LocalStates
  /** Mutable copies of recently used memories: most observations change nothing. */
  private readonly scratch = new Map<number, object>()

  constructor(property: Property, rule: Extract<Rule, { type: 'memory' }>, configurations: Configurations) {
    this.name = property.name
    const { local } = configurations
    this.local = local
    this.configurations = configurations
    this.allNodes = Int32Array.from(local.ids.keys())
    this.views = new StateViews(configurations)
    this.observe = rule.observer(this.views.nodes)
    this.interested = local.ids.map((_, node) => property.kinds.includes(local.specOf(node).kind))
    this.initial = this.id(rule.memory())
  }

  /** How much memory all this takes, bytes, in part estimated. */
  get bytes(): number {
    const { values, known, contexts, contextResults, log } = this
    return values.bytes + known.bytes + contexts.bytes + contextResults.bytes + log.bytes
  }

  /** Whether it wants to see changes of the node. */
  reads(node: number): boolean {
    return this.interested[node]!
  }

  /**
   * The memory after a node has come into a local state, with `message` telling of a violation; at the others it looks in
   * the vector, if at all.
   */
  next(memory: number, local: number, seen: { readonly vector: Int32Array }): number {
    this.message = null
    this.isEntangled = false
    const known = this.known.get(memory, local)
    if (known >= 0) return known
    const result = known < dependsOnOthers ? known : this.findResult(memory, local, seen.vector, known)
    this.isEntangled = result < 0 || this.known.get(memory, local) === dependsOnOthers
    if (result >= 0) return result
    const { next, message } = this.violations[-3 - result]!
    this.message = message
    return next
  }

  *calls(): Iterable<Call> {
    const { log, views } = this
    for (let at = 0; at < log.length; at += 2 + log.items[at + 1]!) {
      const memory = this.values.values[log.items[at]!]!
      const repeat: Call['repeat'] = (states: readonly LocalState[], rename) => {
        const after = clone(rename(memory))
        views.showStates(states)
        const isViolated = this.observeNode(after, states[0]!.node) !== null
        // The states of other nodes are not given, unless it has read them before.
        return { isViolated, after, readsOthers: states.length === 1 && views.hasLookedAround }
      }
      yield { locals: Array.from(log.items.subarray(at + 2, at + 2 + log.items[at + 1]!)), repeat }
    }
  }

  /** Whether every observation has the same result in every layout of its memory that can occur. */
  agreesOnLayouts(): boolean {
    const { log, layouts } = this
    for (let known = -1; known < layouts.all.length; ) {
      known = layouts.all.length
      for (let at = 0; at < log.length; at += 2 + log.items[at + 1]!) if (!this.agreesAt(at)) return false
    }
    return true
  }

  /** Repeats the observation at an index of the log, and records the layouts that it leaves. */
  private agreesAt(at: number): boolean {
    const { log, views, local } = this
    const memories = this.layouts.of(log.items[at]!)
    // The memory may take on the layout of the state that it observes.
    const observed = local.locals.layouts.structuresOf(log.items[at + 2]!)
    if (memories.length === 1 && observed.length === 1) return true
    local.beat()
    const others = log.items.subarray(at + 3, at + 2 + log.items[at + 1]!)
    views.showStates(Array.from(others, (id) => local.locals.values[id]!))
    const [first, ...rest] = memories.flatMap(({ memory }) =>
      observed.map((state) => {
        views.showStates([state])
        const after = clone(memory)
        const isViolated = this.observeNode(after, state.node) !== null
        const readsOthers = others.length === 0 && views.hasLookedAround
        return { isViolated, readsOthers, next: this.id(after) }
      }),
    )
    return rest.every((result) => equal(result, first))
  }

  private findResult(memory: number, local: number, vector: Int32Array, known: number): number {
    const { views, contexts, sum, log } = this
    const { node } = this.local.locals.values[local]!
    this.configurations.sumLocals(vector, 0, this.allNodes, sum)
    const high = (sum.high + this.values.high.items[memory]! + node) | 0
    const low = (sum.low + this.values.low.items[memory]!) | 0
    const context = known === dependsOnOthers ? contexts.find(high, low) : -1
    if (context >= 0) return this.contextResults.items[context]!

    views.show(vector)
    const after = this.scratch.get(memory) ?? clone(this.values.values[memory]!)
    this.scratch.delete(memory)
    const message = this.observeNode(after, node)
    const isUnchanged = identical(after, this.values.values[memory])
    if (isUnchanged) this.keepScratch(memory, after)
    const next = isUnchanged ? memory : this.id(after)
    const result = message === null ? next : -3 - (this.violations.push({ next, message }) - 1)

    const { hasLookedAround } = views
    if (known !== dependsOnOthers) this.known.add(memory, local, hasLookedAround ? dependsOnOthers : result)
    log.push(memory)
    log.push(hasLookedAround ? this.allNodes.length : 1)
    log.push(local)
    if (!hasLookedAround) return result
    for (const other of this.allNodes)
      if (other !== node) log.push(this.configurations.localOf(vector[other]!))
    if (contexts.add(high, low)) this.contextResults.push(result)
    return result
  }

  /** Lets the property observe a node of the state that is shown; how that violates it, if at all. */
  private observeNode(memory: object, node: number): string | null {
    const { views } = this
    views.shown = node
    views.hasLookedAround = false
    const shown = views.nodes[node]!
    const answer = asked(this.name, () => this.observe(memory, shown.state, shown))
    return answer === null ? null : violation(answer)
  }

  /**
   * The memory after a node has come into a local state, as far as `next` was asked: `null` when it was not, and -1 when
   * that depends on other nodes or violates the property.
   */
  alone(memory: number, local: number): number | null {
    const known = this.known.get(memory, local)
    return known >= 0 ? known : known === -1 ? null : -1
  }

  private keepScratch(memory: number, copy: object): void {
    if (this.scratch.size >= scratchMax) this.scratch.clear()
    this.scratch.set(memory, copy)
  }

  /** The text by which memories are told apart. */
  textOf(memory: object): string {
    const text = stateFingerprint(memory, () => `what the property '${this.name}' remembers`)
    return `${this.name} ${text}${this.local.rules.keepsLayouts ? describeLayout(memory) : ''}`
  }

  /** The number of a memory, which must not be mutated afterwards. */
  id(memory: object): number {
    const { values } = this
    const count = values.values.length
    const id = values.id(this.textOf(memory), () => clone(memory))
    this.layouts.add(id, { memory: id === count ? values.values[id]! : memory })
    return id
  }
}
