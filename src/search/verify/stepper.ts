import type { Seed } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { describeStateChanges } from '../../simulator/trace/state-changes.ts'
import { prepareSearch } from './requirements.ts'
import type { NextState, SuccessorVisitor } from './states/next-state.ts'
import { nameChoices } from './states/nodes/draws.ts'
import type { StepViolation } from './states/nodes/local-state.ts'
import { compileStateProperties, type StateProperty } from './states/properties/state-properties.ts'
import { type InitialOverrides, TransitionSystem } from './states/transition-system.ts'
import { decodeAction, type Happening, omitExternalInputs } from './step.ts'
import { decodeNodeStates, listInFlight, type NodeStates } from './visited-state.ts'

/** A possible next step, and its effects. */
export interface Choice extends Happening {
  /** The changes to the node's state, one line per field. */
  readonly changes: readonly string[]
  /** The number of messages in flight afterwards. */
  readonly messages: number
  /** The properties that the step violates. */
  readonly violations: readonly { readonly property: string; readonly message: string }[]
}

/** A global state encoded as integers, and the halves of its 64-bit hash. */
interface StateSnapshot {
  readonly vector: Int32Array
  readonly high: number
  readonly low: number
}

/**
 * Explores a scenario's state space interactively, one step at a time, with undo. A step that draws
 * from `ctx.random` is offered once for each result. It begins in the first state of
 * `verify.initial`, after all nodes have booted; if they draw as they boot, it begins before, and
 * the first step is a `begin`.
 */
export class Stepper implements SuccessorVisitor {
  private readonly system: TransitionSystem
  private readonly invariants: readonly StateProperty[]
  private readonly undoStack: StateSnapshot[] = []
  /** The first entry of `verify.initial`. */
  private overrides: InitialOverrides | undefined
  private readonly unbooted: StateSnapshot
  private current: StateSnapshot
  private successors: { readonly choice: Choice; readonly snapshot: StateSnapshot }[] = []

  /** @throws UsageError if the scenario cannot be model-checked. */
  constructor(original: Scenario, seed: Seed = 1) {
    // The checked variant is the scenario rebuilt with its `verify.parameters`, if any.
    const setup = prepareSearch(original, seed, { reductions: { symmetry: false } })
    // The properties that must hold, and those expected to fail.
    const properties = [...setup.scenario.holds, ...setup.scenario.violates]
    // `layout: false` keeps states apart that differ only in key order or aliasing.
    this.system = new TransitionSystem(setup, properties, { layout: false })
    this.invariants = compileStateProperties(properties, this.system.configurations)
    const { local, configurations } = this.system
    this.system.visitInitial(this)
    const vector = Int32Array.from(local.ids, (id, node) =>
      configurations.internWith(local.getInitialState(node, this.overrides![id])),
    )
    this.unbooted = { vector, high: 0, low: 0 }
    this.current = this.unbooted
    if (this.successors.length === 1) this.enter(this.successors[0]!.snapshot)
  }

  /** The number of steps taken. */
  get depth(): number {
    return this.undoStack.length
  }

  /** The possible next steps, in a deterministic order. */
  get choices(): readonly Choice[] {
    return this.successors.map(({ choice }) => choice)
  }

  /** The states of the nodes, by name. */
  get states(): NodeStates {
    return decodeNodeStates(this.system, this.current.vector)
  }

  /** Takes the step at an index of `choices`. Returns false if there is none. */
  take(index: number): boolean {
    const chosen = this.successors[index]
    if (chosen === undefined) return false
    this.undoStack.push(this.current)
    this.enter(chosen.snapshot)
    return true
  }

  /** Undoes the last step. Returns false in the initial state. */
  back(): boolean {
    const before = this.undoStack.pop()
    if (before === undefined) return false
    this.enter(before)
    return true
  }

  /** Receives a successor from the transition system. Not for use by callers. */
  found({ vector, length, high, low }: NextState): void {
    const { system } = this
    const isInitial = system.boots.length > 0
    this.overrides ??= system.overrides
    if (isInitial && system.overrides !== this.overrides) return
    const violations: StepViolation[] = [...system.violations]
    for (const property of this.invariants) {
      // -1 tells `check` that any node may have changed.
      const message = property.check(vector, -1)
      if (message !== null) violations.push({ property: property.name, message })
    }
    this.successors.push({
      snapshot: { vector: vector.slice(0, length), high, low },
      choice: {
        ...(isInitial
          ? this.describeBoots()
          : { ...decodeAction(system.local, system.action), ...this.describe(system.transition) }),
        messages: listInFlight(system, vector).length,
        violations: violations.map(({ property, message }) => ({ property, message })),
      },
    })
  }

  /** Self-loops are not offered as choices. */
  stayed(): void {}

  private enter(snapshot: StateSnapshot): void {
    this.current = snapshot
    this.successors = []
    const { vector, high, low } = snapshot
    if (snapshot === this.unbooted) this.system.visitInitial(this)
    else this.system.expand(vector, 0, high, low, this)
  }

  /** Describes the boots of all nodes as one step, whose lines name their nodes. */
  private describeBoots(): Omit<Choice, 'messages' | 'violations'> {
    const { boots, local } = this.system
    const list = (field: 'changes' | 'drawn') =>
      boots.flatMap((boot, node) =>
        (this.describe(boot)[field] ?? []).map((line) => `${local.ids[node]} ${line}`),
      )
    return { type: 'begin', node: '', changes: list('changes'), drawn: list('drawn') }
  }

  /** Describes a node's transition, if the step has one. */
  private describe(transition: number): Pick<Choice, 'changes' | 'drawn'> {
    if (transition < 0) return { changes: [] }
    const { locals, sources, transitions, transitionEffects } = this.system.local
    const [before, after] = [sources.items[transition]!, transitions.next(transition)].map((id) =>
      omitExternalInputs(locals.toView(id).state),
    )
    const changes = describeStateChanges(before, after)
    return { changes, ...nameChoices(transitionEffects[transition]!.draws) }
  }
}
