import { clone } from '../../../../simulator/data/clone.ts'
import { equal, identical } from '../../../../simulator/data/equal.ts'
import { stateFingerprint } from '../../../../simulator/data/fingerprint.ts'
import {
  type CheckResult,
  type NodeView,
  type Property,
  type Rule,
  toViolationMessage,
} from '../../../../simulator/properties/property.ts'
import type { Call, CallLog } from '../../audit/calls.ts'
import { describeLayout, Layouts } from '../../audit/layouts.ts'
import { FingerprintSet } from '../../order/fingerprints.ts'
import { GrowingInts } from '../../order/growing-ints.ts'
import type { Configurations } from '../configurations.ts'
import { Interned } from '../interned.ts'
import type { LocalStates } from '../nodes/local-states.ts'
import type { Sharing } from '../nodes/sharing.ts'
import { PairTable } from '../pair-table.ts'
import { callPredicate } from '../user-callback.ts'
import { StateViews } from './state-views.ts'

/** Cache entry for an observation whose result depends on other nodes. */
const dependsOnOthers = -2

const scratchCopiesMax = 256

/**
 * Interns the values of one property's memory (its history variable), and memoizes their updates.
 */
export class PropertyMemory implements CallLog {
  readonly name: string
  readonly values = new Interned<object>()
  /** The variants of each memory that differ only in key order or aliasing. */
  readonly layouts = new Layouts<Sharing & { readonly memory: object }>(({ memory }) => memory)
  readonly initial: number
  readonly observesUnbooted: boolean
  /** The violation message of the last `next` call, or `null`. */
  message: string | null = null
  /** Whether the last `next` call read other nodes or found a violation. */
  isGlobalUpdate = false

  private readonly views: StateViews
  private readonly observe: (memory: object, state: unknown, node: NodeView) => CheckResult | null
  private readonly observesNode: readonly boolean[]
  /** From a memory and a local state to a result, or to `dependsOnOthers`. */
  private readonly resultCache = new PairTable()
  /**
   * The results of observations that read other nodes, by a 64-bit hash (`high`, `low`) of the
   * memory and all nodes.
   */
  private readonly contexts = new FingerprintSet()
  private readonly contextResults = new GrowingInts()
  /**
   * For each observation: the memory, a count, and that many local states, the observed one first.
   */
  private readonly log = new GrowingInts()
  /** Resolves a vector's entry for a node to that node's state. */
  private readonly configurations: Configurations
  private readonly allNodes: Int32Array
  private readonly sum = { high: 0, low: 0 }
  /**
   * The violations found. A result of 0 or more is the id of the next memory; a result r below -2
   * refers to entry -3 - r of this list.
   */
  private readonly violations: { readonly next: number; readonly message: string }[] = []
  /** The interned per-node states (`locals`). */
  private readonly local: LocalStates
  /** Mutable copies of recently used memories: most observations change nothing. */
  private readonly scratch = new Map<number, object>()

  constructor(
    property: Property,
    rule: Extract<Rule, { type: 'memory' }>,
    configurations: Configurations,
  ) {
    this.name = property.name
    this.observesUnbooted = rule.observesUnbooted ?? false
    const { local } = configurations
    this.local = local
    this.configurations = configurations
    this.allNodes = Int32Array.from(local.ids.keys())
    this.views = new StateViews(configurations)
    this.observe = rule.observer(this.views.nodes)
    this.observesNode = local.ids.map((_, node) =>
      property.kinds.includes(local.getSpec(node).kind),
    )
    this.initial = this.internMemory(rule.memory())
  }

  /** Memory use in bytes, partly estimated. */
  get bytes(): number {
    const { values, resultCache, contexts, contextResults, log } = this
    return values.bytes + resultCache.bytes + contexts.bytes + contextResults.bytes + log.bytes
  }

  /** Whether the property observes this node. */
  reads(node: number): boolean {
    return this.observesNode[node]!
  }

  /**
   * Returns the id of the memory after a node enters the state with id `local`, and sets `message`.
   * The vector (the encoded global state) is read only if the result is not cached.
   */
  next(memory: number, local: number, current: { readonly vector: Int32Array }): number {
    this.message = null
    this.isGlobalUpdate = false
    const cached = this.resultCache.get(memory, local)
    if (cached >= 0) return cached
    const result =
      cached < dependsOnOthers ? cached : this.findResult(memory, local, current.vector, cached)
    this.isGlobalUpdate = result < 0 || this.resultCache.get(memory, local) === dependsOnOthers
    if (result >= 0) return result
    const { next, message } = this.violations[-3 - result]!
    this.message = message
    return next
  }

  /** Yields each observation so far, so that the symmetry and key-order checks can repeat it. */
  *calls(): Iterable<Call> {
    const { log, views } = this
    for (let offset = 0; offset < log.length; offset += 2 + log.items[offset + 1]!) {
      const memory = this.values.values[log.items[offset]!]!
      const repeat: Call['repeat'] = (states, rename) => {
        const after = clone(rename(memory))
        views.loadStates(states)
        const isViolated = this.observeNode(after, states[0]!.node) !== null
        // Other nodes' states are supplied only if the original observation read them.
        return { isViolated, after, readsOthers: states.length === 1 && views.hasReadOthers }
      }
      yield {
        locals: Array.from(log.items.subarray(offset + 2, offset + 2 + log.items[offset + 1]!)),
        repeat,
      }
    }
  }

  /** Whether every observation has the same result in every layout of its memory that can occur. */
  agreesOnLayouts(): boolean {
    const { log, layouts } = this
    for (let layoutCount = -1; layoutCount < layouts.all.length;) {
      layoutCount = layouts.all.length
      for (let offset = 0; offset < log.length; offset += 2 + log.items[offset + 1]!)
        if (!this.isLayoutIndependentAt(offset)) return false
    }
    return true
  }

  /**
   * Repeats the observation at an offset of the log in every layout, and returns whether the
   * results agree. Records the layouts that it produces.
   */
  private isLayoutIndependentAt(offset: number): boolean {
    const { log, views, local } = this
    const memories = this.layouts.get(log.items[offset]!)
    // The memory may take on the layout of the state that it observes.
    const observed = local.locals.layouts.getStructures(log.items[offset + 2]!)
    if (memories.length === 1 && observed.length === 1) return true
    local.heartbeat()
    const others = log.items.subarray(offset + 3, offset + 2 + log.items[offset + 1]!)
    views.loadStates(Array.from(others, (id) => local.locals.values[id]!))
    const [first, ...rest] = memories.flatMap(({ memory }) =>
      observed.map((state) => {
        views.loadStates([state])
        const after = clone(memory)
        const isViolated = this.observeNode(after, state.node) !== null
        const readsOthers = others.length === 0 && views.hasReadOthers
        return { isViolated, readsOthers, next: this.internMemory(after) }
      }),
    )
    return rest.every((result) => equal(result, first))
  }

  private findResult(memory: number, local: number, vector: Int32Array, cached: number): number {
    const { views, contexts, sum, log } = this
    const { node } = this.local.locals.values[local]!
    this.configurations.sumLocalHashes(vector, 0, this.allNodes, sum)
    const high = (sum.high + this.values.high.items[memory]! + node) | 0
    const low = (sum.low + this.values.low.items[memory]!) | 0
    const context = cached === dependsOnOthers ? contexts.find(high, low) : -1
    if (context >= 0) return this.contextResults.items[context]!

    views.load(vector)
    const after = this.scratch.get(memory) ?? clone(this.values.values[memory]!)
    this.scratch.delete(memory)
    const message = this.observeNode(after, node)
    const isUnchanged = identical(after, this.values.values[memory])
    if (isUnchanged) this.keepScratch(memory, after)
    const next = isUnchanged ? memory : this.internMemory(after)
    const result = message === null ? next : -3 - (this.violations.push({ next, message }) - 1)

    const { hasReadOthers } = views
    if (cached !== dependsOnOthers)
      this.resultCache.add(memory, local, hasReadOthers ? dependsOnOthers : result)
    log.push(memory)
    log.push(hasReadOthers ? this.allNodes.length : 1)
    log.push(local)
    if (!hasReadOthers) return result
    for (const other of this.allNodes)
      if (other !== node) log.push(this.configurations.getLocal(vector[other]!))
    if (contexts.add(high, low)) this.contextResults.push(result)
    return result
  }

  /**
   * Runs the observer on one node of the current view. Returns the violation message, or `null`.
   */
  private observeNode(memory: object, node: number): string | null {
    const { views } = this
    views.observedNode = node
    views.hasReadOthers = false
    const view = views.nodes[node]!
    const result = views.guard.run([view], () =>
      callPredicate(this.name, () => this.observe(memory, view.state, view)),
    )
    return result === null ? null : toViolationMessage(result)
  }

  private keepScratch(memory: number, copy: object): void {
    if (this.scratch.size >= scratchCopiesMax) this.scratch.clear()
    this.scratch.set(memory, copy)
  }

  /** Returns the interning key of a memory. */
  toKey(memory: object): string {
    const text = stateFingerprint(memory, () => `what the property '${this.name}' remembers`)
    return `${this.name} ${text}${this.local.rules.keepsLayouts ? describeLayout(memory) : ''}`
  }

  /** Interns a memory, which must not be mutated afterwards. */
  internMemory(memory: object): number {
    const { values } = this
    const count = values.values.length
    const id = values.getOrAdd(this.toKey(memory), () => clone(memory))
    this.layouts.add(id, { memory: id === count ? values.values[id]! : memory })
    return id
  }
}
