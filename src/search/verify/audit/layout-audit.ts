/**
 * Checks that layout (key order, `undefined` fields and aliasing; see `layouts.ts`) does not
 * matter. Every transition is repeated from every layout of its state and message, and must give an
 * equal result. That can produce new layouts, so it iterates to a fixed point. By induction, every
 * execution then passes only through known layouts and behaves as the search did. Properties must
 * also agree on all combinations of layouts. Key orders are numerous, so at first only one order
 * per shape (layout without key order) is tried. That suffices if no handler or property enumerates
 * a record's keys (see `order-probe.ts`). If there are many, a search without merging may take
 * their place (see `reachable-layouts.ts`). The inputs that generators remember are varied too (see
 * `log-orders.ts`).
 */

import { equal } from '../../../simulator/data/equal.ts'
import type { CheckedModel } from '../states/checked-model.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { LocalStates } from '../states/nodes/local-states.ts'
import type { Stimulus } from '../states/nodes/stimulus.ts'
import { type Call, identityRenaming } from './calls.ts'
import { combineAll, LogOrders } from './log-orders.ts'
import { hasKeyOrder, OrderProbe } from './order-probe.ts'
import { findInvalidCall, isSameOutcome, passes } from './repetition.ts'

/** See `Audit.searchExactly`. */
export type ExactSearch = ((runs: number) => boolean) | null

/**
 * Above this many combinations of node layouts, a property is tested on a subset that covers each
 * layout.
 */
const combinationsMax = 256

/**
 * Per transition, the number of state variants and message variants whose pairs have been checked.
 */
type Coverage = [states: number, stimuli: number][]

export class LayoutAudit {
  private readonly model: CheckedModel
  /** Whether transitions are taken from all layouts, or from one of each shape. */
  variants: 'layouts' | 'shapes' = 'shapes'
  /**
   * The variant pairs whose outcomes were compared with the search's, and those run under the
   * `OrderProbe`.
   */
  private compared: Coverage = []
  private readonly probed: Coverage = []
  /** Per transition of a generator, how many other orders its log had when it was compared. */
  private readonly logOrderCounts: number[] = []
  private readonly logOrders: LogOrders
  private hasSkippedCalls = false
  /** Whether a search without merging has confirmed the verdict. */
  isConfirmed = false
  private readonly local: LocalStates

  constructor(model: CheckedModel) {
    this.model = model
    const { local } = model.system
    this.local = local
    this.logOrders = new LogOrders(local)
  }

  get hasSkippedCombinations(): boolean {
    return this.hasSkippedCalls || this.logOrders.hasSkippedCombinations
  }

  /** Names the first handler, property or condition that depends on a layout. */
  findDependentCode(searchExactly: ExactSearch): string | null {
    return (
      this.checkHandlers(searchExactly) ??
      this.findLayoutDependentProperty() ??
      this.findLayoutDependentArgument()
    )
  }

  enableAllKeyOrders(): void {
    if (this.variants === 'shapes') this.compared = []
    this.variants = 'layouts'
  }

  /** Returns a handler that depends on a layout, by the cheapest method that is sufficient. */
  private checkHandlers(searchExactly: ExactSearch): string | null {
    // Probing first saves comparing the shapes, if all orders have to be compared anyway.
    if (this.variants === 'shapes' && this.mayReadOrder(false)) this.enableAllKeyOrders()
    if (this.confirmExactly(searchExactly)) return null
    const subject = this.findLayoutDependentHandler()
    if (subject !== null || this.variants === 'layouts' || !this.mayReadOrder(true)) return subject
    this.enableAllKeyOrders()
    return this.findLayoutDependentHandler()
  }

  private confirmExactly(searchExactly: ExactSearch): boolean {
    if (this.isConfirmed || searchExactly === null) return this.isConfirmed
    // A lower bound, since the comparisons find more layouts.
    let runs = 0
    for (let transition = 0; transition < this.local.transitions.size; transition++)
      runs += this.listStates(transition).length * this.countMessages(transition) - 1
    this.isConfirmed = searchExactly(runs)
    return this.isConfirmed
  }

  /** The first handler whose result depends on a layout. */
  private findLayoutDependentHandler(): string | null {
    const countLayouts = () =>
      this.local.locals.layouts.all.length + this.local.envelopes.layouts.all.length
    for (let known = -1; known < countLayouts();) {
      if (this.variants === 'layouts') this.logOrders.update()
      known = countLayouts()
      for (let transition = 0; transition < this.local.transitions.size; transition++) {
        if (this.agreesOnLayouts(transition)) continue
        const { node } = this.local.locals.values[this.local.sources.items[transition]!]!
        return `what ${this.local.ids[node]} does on ${this.local.describeInput(this.local.inputs.items[transition]!)}`
      }
    }
    return null
  }

  private agreesOnLayouts(transition: number): boolean {
    const { local, logOrders } = this
    const states = this.listStates(transition)
    const logOrderCount = this.variants === 'layouts' ? logOrders.countOtherOrders(states[0]!) : 0
    // The search itself ran the first pair, and most transitions have no other.
    if (states.length === 1 && this.countMessages(transition) === 1 && logOrderCount === 0)
      return true
    if (logOrderCount > (this.logOrderCounts[transition] ?? 0)) this.compared[transition] = [0, 0]
    this.logOrderCounts[transition] = logOrderCount
    this.compared[transition] ??= [1, 1]
    return this.checkPairs(transition, this.compared, (state, stimulus) => {
      const agrees = (variant: LocalState) =>
        isSameOutcome(local, transition, local.runner.run(variant, stimulus))
      // A generator gets its state from its log. Only step properties read the one beside it.
      const variesLog = logOrderCount > 0 && (state === states[0] || local.runner.hasStepProperties)
      return passes(() => agrees(state) && (!variesLog || logOrders.every(state, stimulus, agrees)))
    })
  }

  /** Returns the variants of a transition's source state. */
  private listStates(transition: number): readonly LocalState[] {
    const { layouts } = this.local.locals
    const source = this.local.sources.items[transition]!
    return this.variants === 'shapes' ? layouts.getShapes(source) : layouts.get(source)
  }

  /** Counts the variants of a transition's message; 1 for any other input. */
  private countMessages(transition: number): number {
    return (
      this.local.listMessageVariants(this.local.inputs.items[transition]!, this.variants)?.length ??
      1
    )
  }

  /**
   * Checks the not yet covered pairs of a state variant and an input (stimulus) for a transition.
   */
  private checkPairs(
    transition: number,
    coverage: Coverage,
    check: (state: LocalState, stimulus: Stimulus) => boolean,
  ): boolean {
    const states = this.listStates(transition)
    const stimuli = this.local
      .listInputVariants(this.local.inputs.items[transition]!, this.variants)
      .map((stimulus) => this.local.repeatChoices(transition, stimulus))
    const [rowsCovered, columnsCovered] = coverage[transition] ?? [0, 0]
    // A check may add to `states`.
    const rows = states.length
    coverage[transition] = [rows, stimuli.length]
    for (let row = 0; row < rows; row++)
      for (let column = row < rowsCovered ? columnsCovered : 0; column < stimuli.length; column++)
        if (!check(states[row]!, stimuli[column]!)) return false
    return true
  }

  /**
   * Whether key order may matter. False if no value was seen in two key orders, or if no code
   * enumerates keys.
   */
  private mayReadOrder(includesProperties: boolean): boolean {
    const { locals, envelopes } = this.local
    if (!locals.layouts.hasSeveralOrders() && !envelopes.layouts.hasSeveralOrders()) return false
    // The probe does not instrument the messages passed to a `receives` guard.
    if (this.local.rules.receives !== undefined) return true
    try {
      return (
        this.doHandlersEnumerateKeys() || (includesProperties && this.doPropertiesEnumerateKeys())
      )
    } catch {
      // The proxy may have caused the error. If not, trying every key order raises it again.
      return true
    }
  }

  private doHandlersEnumerateKeys(): boolean {
    const { transitions, runner } = this.local
    const probe = new OrderProbe()
    // A generator's log records the order of its messages.
    const ignoresOrder = (state: LocalState, stimulus: Stimulus) =>
      !runner.isGenerator(state.node) &&
      runner.runInstrumented(state, stimulus, (value) => probe.watch(value)) &&
      !probe.hasFired
    for (let transition = 0; transition < transitions.size; transition++)
      if (!this.checkPairs(transition, this.probed, ignoresOrder)) return true
    return false
  }

  private doPropertiesEnumerateKeys(): boolean {
    const { locals } = this.local
    const probe = new OrderProbe()
    const isOrdered = locals.values.map((_, id) =>
      locals.layouts.getShapes(id).some(({ state }) => hasKeyOrder(state)),
    )
    const watched: LocalState[][] = []
    const watch = (id: number) => {
      watched[id] ??= locals.layouts
        .getShapes(id)
        .map((shape) => ({ ...shape, state: probe.watch(shape.state) }))
      return watched[id]
    }
    const ignoresOrder = (call: Call) => {
      if (call.locals.some((id) => isOrdered[id]))
        for (const states of combine(call.locals.map(watch))) call.repeat(states, identityRenaming)
      return !probe.hasFired
    }
    return findInvalidCall(this.model, ignoresOrder) !== null
  }

  /** The first property or condition whose result depends on a layout. */
  private findLayoutDependentProperty(): string | null {
    const { locals } = this.local
    const varies = locals.values.map((_, id) => locals.layouts.getStructures(id).length > 1)
    if (!varies.includes(true)) return null
    const hasShapes = (id: number) => locals.layouts.getShapes(id).length > 1
    return findInvalidCall(this.model, (call) => {
      if (!call.locals.some((id) => varies[id])) return true
      const layouts = call.locals.map((id) => locals.layouts.getStructures(id))
      // Orders that no code reads need not be combined.
      if (
        hasTooManyCombinations(layouts) &&
        (this.variants === 'layouts' || call.locals.some(hasShapes))
      )
        this.hasSkippedCalls = true
      const [first, ...others] = combine(layouts)
      const expected = call.repeat(first!, identityRenaming)
      return others.every((states) => equal(call.repeat(states, identityRenaming), expected))
    })
  }

  /**
   * Returns the first property that depends on the layout of its history variable (its memory), or
   * the first `receives` guard that depends on a message's layout.
   */
  private findLayoutDependentArgument(): string | null {
    const logs = [...this.model.system.memories, this.local.guards]
    const found = logs.find((log) => !passes(() => log.agreesOnLayouts()))
    return found === undefined ? null : `'${found.name}'`
  }
}

function hasTooManyCombinations(lists: readonly (readonly unknown[])[]): boolean {
  return lists.reduce((count, { length }) => count * length, 1) > combinationsMax
}

/**
 * Returns the Cartesian product of the lists or, if that is too large, a subset that covers every
 * item.
 */
function combine<Item>(lists: readonly (readonly Item[])[]): Item[][] {
  if (!hasTooManyCombinations(lists)) return combineAll(lists)
  const first = lists.map((list) => list[0] as Item)
  return lists.flatMap((list, index) => list.map((item) => first.with(index, item)))
}
