/**
 * Checks that layout (key order, `undefined` fields and aliasing; see `layouts.ts`) does not
 * matter. Every transition is repeated from every layout of its state and message, and must give an
 * equal result. That can produce new layouts, so it iterates to a fixed point. By induction, every
 * execution then passes only through known layouts and behaves as the search did. Properties must
 * also agree on all combinations of layouts. Key orders are numerous, so at first only one order
 * per shape (layout without key order) is tried. That suffices if no handler or property enumerates
 * a record's keys (see `order-probe.ts`). If there are many, a search without merging may take
 * their place (see `reachable-layouts.ts`).
 */
import { equal } from '../../simulator/data/equal.ts'
import type { CheckedModel } from '../states/checked-model.ts'
import type { LocalState } from '../states/nodes/local-state.ts'
import type { Stimulus } from '../states/nodes/stimulus.ts'
import { type Call, identityRenaming } from './calls.ts'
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

export function createLayoutAudit(model: CheckedModel) {
  /** Whether transitions are taken from all layouts, or from one of each shape. */
  let variants: 'layouts' | 'shapes' = 'shapes'
  /**
   * The variant pairs whose outcomes were compared with the search's, and those run under the
   * `OrderProbe`.
   */
  let compared: Coverage = []
  const probed: Coverage = []
  let hasSkippedCombinations = false
  /** Whether a search without merging has confirmed the verdict. */
  let isConfirmed = false
  const { local } = model.system

  /** Names the first handler, property or condition that depends on a layout. */
  function findDependentCode(searchExactly: ExactSearch): string | null {
    return (
      checkHandlers(searchExactly) ?? findLayoutDependentProperty() ?? findLayoutDependentArgument()
    )
  }

  function enableAllKeyOrders(): void {
    if (variants === 'shapes') compared = []
    variants = 'layouts'
  }

  /** Returns a handler that depends on a layout, by the cheapest method that is sufficient. */
  function checkHandlers(searchExactly: ExactSearch): string | null {
    // Probing first saves comparing the shapes, if all orders have to be compared anyway.
    if (variants === 'shapes' && mayReadOrder(false)) enableAllKeyOrders()
    if (confirmExactly(searchExactly)) return null
    const subject = findLayoutDependentHandler()
    if (subject !== null || variants === 'layouts' || !mayReadOrder(true)) return subject
    enableAllKeyOrders()
    return findLayoutDependentHandler()
  }

  function confirmExactly(searchExactly: ExactSearch): boolean {
    if (isConfirmed || searchExactly === null) return isConfirmed
    // A lower bound, since the comparisons find more layouts.
    let runs = 0
    for (let transition = 0; transition < local.transitions.size; transition++)
      runs += listStates(transition).length * countMessages(transition) - 1
    isConfirmed = searchExactly(runs)
    return isConfirmed
  }

  /** The first handler whose result depends on a layout. */
  function findLayoutDependentHandler(): string | null {
    const countLayouts = () => local.locals.layouts.all.length + local.envelopes.layouts.all.length
    for (let known = -1; known < countLayouts(); ) {
      known = countLayouts()
      for (let transition = 0; transition < local.transitions.size; transition++) {
        if (agreesOnLayouts(transition)) continue
        const { node } = local.locals.values[local.sources.items[transition]!]!
        return `what ${local.ids[node]} does on ${local.describeInput(local.inputs.items[transition]!)}`
      }
    }
    return null
  }

  function agreesOnLayouts(transition: number): boolean {
    // The search itself ran the first pair, and most transitions have no other.
    if (listStates(transition).length === 1 && countMessages(transition) === 1) return true
    compared[transition] ??= [1, 1]
    return checkPairs(transition, compared, (state, stimulus) =>
      passes(() => isSameOutcome(local, transition, local.runner.run(state, stimulus))),
    )
  }

  /** Returns the variants of a transition's source state. */
  function listStates(transition: number): readonly LocalState[] {
    const { layouts } = local.locals
    const source = local.sources.items[transition]!
    return variants === 'shapes' ? layouts.getShapes(source) : layouts.get(source)
  }

  /** Counts the variants of a transition's message; 1 for any other input. */
  function countMessages(transition: number): number {
    return local.listMessageVariants(local.inputs.items[transition]!, variants)?.length ?? 1
  }

  /**
   * Checks the not yet covered pairs of a state variant and an input (stimulus) for a transition.
   */
  function checkPairs(
    transition: number,
    coverage: Coverage,
    check: (state: LocalState, stimulus: Stimulus) => boolean,
  ): boolean {
    const states = listStates(transition)
    const stimuli = local.listInputVariants(local.inputs.items[transition]!, variants)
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
  function mayReadOrder(includesProperties: boolean): boolean {
    const { locals, envelopes } = local
    if (!locals.layouts.hasSeveralOrders() && !envelopes.layouts.hasSeveralOrders()) return false
    // The probe does not instrument the messages passed to a `receives` guard.
    if (local.rules.receives !== undefined) return true
    try {
      return doHandlersEnumerateKeys() || (includesProperties && doPropertiesEnumerateKeys())
    } catch {
      // The proxy may have caused the error. If not, trying every key order raises it again.
      return true
    }
  }

  function doHandlersEnumerateKeys(): boolean {
    const { transitions, runner } = local
    const probe = new OrderProbe()
    const ignoresOrder = (state: LocalState, stimulus: Stimulus) =>
      runner.runInstrumented(state, stimulus, (value) => probe.watch(value)) && !probe.hasFired
    for (let transition = 0; transition < transitions.size; transition++)
      if (!checkPairs(transition, probed, ignoresOrder)) return true
    return false
  }

  function doPropertiesEnumerateKeys(): boolean {
    const { locals } = local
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
    return findInvalidCall(model, ignoresOrder) !== null
  }

  /** The first property or condition whose result depends on a layout. */
  function findLayoutDependentProperty(): string | null {
    const { locals } = local
    const varies = locals.values.map((_, id) => locals.layouts.getStructures(id).length > 1)
    if (!varies.includes(true)) return null
    const hasShapes = (id: number) => locals.layouts.getShapes(id).length > 1
    return findInvalidCall(model, (call) => {
      if (!call.locals.some((id) => varies[id])) return true
      const layouts = call.locals.map((id) => locals.layouts.getStructures(id))
      // Orders that no code reads need not be combined.
      if (
        hasTooManyCombinations(layouts) &&
        (variants === 'layouts' || call.locals.some(hasShapes))
      )
        hasSkippedCombinations = true
      const [first, ...others] = combine(layouts)
      const expected = call.repeat(first!, identityRenaming)
      return others.every((states) => equal(call.repeat(states, identityRenaming), expected))
    })
  }

  /**
   * Returns the first property that depends on the layout of its history variable (its memory), or
   * the first `receives` guard that depends on a message's layout.
   */
  function findLayoutDependentArgument(): string | null {
    const logs = [...model.system.memories, local.guards]
    const found = logs.find((log) => !passes(() => log.agreesOnLayouts()))
    return found === undefined ? null : `'${found.name}'`
  }

  return {
    get variants() {
      return variants
    },
    get hasSkippedCombinations() {
      return hasSkippedCombinations
    },
    get isConfirmed() {
      return isConfirmed
    },
    findDependentCode,
    enableAllKeyOrders,
  }
}

export type LayoutAudit = ReturnType<typeof createLayoutAudit>

function hasTooManyCombinations(lists: readonly (readonly unknown[])[]): boolean {
  return lists.reduce((count, { length }) => count * length, 1) > combinationsMax
}

/**
 * Returns the Cartesian product of the lists or, if that is too large, a subset that covers every
 * item.
 */
function combine<Item>(lists: readonly (readonly Item[])[]): Item[][] {
  if (!hasTooManyCombinations(lists))
    return lists.reduce<Item[][]>(
      (choices, list) => choices.flatMap((choice) => list.map((item) => [...choice, item])),
      [[]],
    )
  const first = lists.map((list) => list[0] as Item)
  return lists.flatMap((list, index) => list.map((item) => first.with(index, item)))
}
