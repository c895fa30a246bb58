import type { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { createRefusal } from '../advice/refusal.ts'
import type { CallLog } from '../audit/calls.ts'
import { sumBytes } from '../order/growing-ints.ts'
import { Symmetry } from '../reduction/symmetry.ts'
import type { NextState } from './next-state.ts'
import {
  compileCondition,
  compileGoals,
  compileStateProperties,
  type Goal,
  type StateProperty,
} from './properties/state-properties.ts'
import {
  type Reductions,
  type SearchReductions,
  type SearchSetup,
  TransitionSystem,
} from './transition-system.ts'

/** The name of the property that an execution violates if it can end without `mayEnd`. */
export const deadlock = 'deadlock'

/** A scenario's transition system, together with the properties and constraints checked on it. */
export class CheckedModel {
  readonly system: TransitionSystem
  readonly invariants: readonly StateProperty[]
  /** The `sometimes` properties with a predicate. */
  readonly reachTargets: readonly StateProperty[]
  /** The liveness properties. */
  readonly goals: readonly Goal[]
  /** The `sometimes` properties that are satisfied by a `ctx.note` with their label. */
  readonly labels: readonly string[]
  /** The state constraint: states that violate it are not explored. */
  readonly within: StateProperty | null
  /** The condition that must hold wherever an execution can end. */
  readonly mayEnd: StateProperty | null
  /** The halves of the 64-bit result of the last `fingerprint` call. */
  high = 0
  low = 0
  readonly symmetry: Symmetry | null
  /** The reductions in use. */
  readonly reductions: readonly (keyof Reductions)[]

  constructor(setup: SearchSetup, reductions: SearchReductions) {
    const { scenario, bounds } = setup
    // The properties that must hold, and those expected to fail.
    const checked: readonly Property[] = [...scenario.holds, ...scenario.violates]
    this.system = new TransitionSystem(setup, checked, reductions)
    // A refusal may pass through several nested transitions, as under symmetry.
    let refusal: UsageError | undefined
    this.system.local.extendRefusal = (error) => {
      if (error !== refusal) refusal = createRefusal([error], setup)
      return refusal
    }
    const { symmetry } = bounds
    // Renaming nodes changes the order of keys, so symmetry needs the `layout` reduction, which
    // merges states that differ only in key order.
    const canUseSymmetry = reductions.symmetry !== false && reductions.layout !== false
    const isSymmetric = symmetry !== undefined && symmetry.length > 0 && canUseSymmetry
    this.symmetry = isSymmetric ? new Symmetry(symmetry, bounds, this.system) : null
    this.reductions = [...(isSymmetric ? ['symmetry' as const] : []), ...this.system.reductions]
    // Resolves the ids in an encoded state (a vector) to node states and pending messages.
    const { configurations } = this.system
    this.invariants = compileStateProperties(checked, configurations)
    // A run checks invariants after each boot, when later nodes have not started yet.
    this.system.onBoot = (node, vector) => {
      for (const property of this.invariants) {
        const message = property.check(vector, node)
        if (message !== null)
          this.system.violations.push({ property: property.name, message, node })
      }
    }
    this.goals = compileGoals(checked, this.system)
    this.reachTargets = compileStateProperties(scenario.reaches, configurations)
    this.labels = scenario.reaches.flatMap(({ name, rule }) =>
      rule?.type === 'note' ? [name] : [],
    )
    this.within = compileCondition('within', bounds.within, configurations)
    this.mayEnd = compileCondition('mayEnd', bounds.mayEnd, configurations)
  }

  /** The properties and conditions whose results the search reuses. */
  get callLogs(): readonly CallLog[] {
    const { system, invariants, reachTargets, goals: livenessGoals, within, mayEnd } = this
    const conditions = [within, mayEnd].filter((condition) => condition !== null)
    const properties = [
      ...invariants,
      ...system.memories,
      ...reachTargets,
      ...livenessGoals.map(({ property }) => property),
    ]
    return [...properties, ...conditions, system.local.guards]
  }

  /**
   * Memory use of the interned values, memoized transitions and cached property results, in bytes.
   */
  get bytes(): number {
    const { system, invariants, reachTargets, goals, within, mayEnd, symmetry } = this
    return sumBytes([
      system,
      ...system.memories,
      system.histories,
      ...invariants,
      ...reachTargets,
      ...goals.map(({ property }) => property),
      within,
      mayEnd,
      symmetry,
    ])
  }

  /** Sets `high` and `low` to a state's fingerprint, which is canonical under symmetry. */
  fingerprint(next: NextState): void {
    this.high = next.high
    this.low = next.low
    if (this.symmetry === null) return
    this.symmetry.fingerprint(next.vector, next.high, next.low)
    this.high = this.symmetry.high
    this.low = this.symmetry.low
  }

  /** Returns the violation message if a state that has just been expanded is a deadlock. */
  checkDeadlock(chunk: Int32Array, start: number): string | null {
    if (this.mayEnd === null || !this.system.isStuck(chunk, start)) return null
    // -1 tells `check` that any node may have changed.
    if (this.mayEnd.check(chunk, -1, start) === null) return null
    return 'no step is enabled, and the state does not satisfy mayEnd'
  }
}
