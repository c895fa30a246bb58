// Compares one step of a variant, or of a node with a planted bug, with what its base would do in
// the same state with the same input. Both run on copies, so neither affects the run. The fields and
// timers that only the variant has do not count; what it does with them does.

import type { Change } from '../../simulator/data/change.ts'
import { cloneGraph } from '../../simulator/data/clone.ts'
import { equal } from '../../simulator/data/equal.ts'
import { describeUnreadable, findUnsupported } from '../../simulator/data/validate.ts'
import type { NodeDefinition, NodeSpec } from '../../simulator/node/definition.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { getPersistentState } from '../../simulator/node/persistent-state.ts'
import { createState, type NodeInput, recoverState } from '../../simulator/node/step.ts'
import type { StepInput } from '../../simulator/simulation/interceptor.ts'
import { listStateChanges } from '../../simulator/trace/state-changes.ts'
import { type BaseFinder, formatBaseName } from './base.ts'
import { type Effect, runDry } from './dry-run.ts'

type State = Record<string, unknown>

/** How a step differs from that of its base. */
export interface Departure {
  readonly type: 'departs'
  /** Such as `correct Raft`. */
  readonly baseName: string
  /** From the state that the step leaves to the one that the base would leave. */
  readonly changes: readonly BaseChange[]
  /** The effects that only the step has. */
  readonly extra: readonly Effect[]
  /** The effects that only the base would have. */
  readonly missing: readonly Effect[]
}

export interface BaseChange extends Change {
  /** Whether the base would leave this part of the state as it was before the step. */
  readonly isKept: boolean
}

export type Comparison =
  | Departure
  | { readonly type: 'same' }
  /** `reason` is a clause, such as `the handler calls ctx.work`. */
  | { readonly type: 'unknown'; readonly reason: string }

const same: Comparison = { type: 'same' }

/** Compares the steps of one run. Call its methods just before a node handles the input. */
export class RunComparer {
  private readonly findBase: BaseFinder
  private readonly comparers = new Map<NodeInstance, NodeComparer>()

  constructor(findBase: BaseFinder) {
    this.findBase = findBase
  }

  hasBase({ spec }: NodeInstance): boolean {
    return this.findBase(spec) !== null
  }

  /** Whether the step cannot differ, so that comparing it costs nothing. */
  runsSameCode(instance: NodeInstance, input: StepInput): boolean {
    const base = this.findBase(instance.spec)
    if (base === null) return true
    return instance.spec.options === base.options && runsSameHandler(instance, base, input)
  }

  compare(instance: NodeInstance, input: StepInput): Comparison {
    if (this.runsSameCode(instance, input)) return same
    // An upgrade replaces a node's code.
    if (this.comparers.get(instance)?.spec !== instance.spec)
      this.comparers.set(instance, new NodeComparer(instance, this.findBase(instance.spec)!))
    return this.comparers.get(instance)!.compare(instance, input)
  }
}

class NodeComparer {
  readonly spec: NodeSpec
  private readonly base: NodeSpec
  private readonly baseInitial: State
  /** The fields that only the variant has. */
  private readonly addedFields: readonly string[]
  /** Set if the node keeps its settings in its state, and a planted bug has changed them. */
  private readonly baseSettings: State | null

  constructor({ id, spec }: NodeInstance, base: NodeSpec) {
    this.spec = spec
    this.base = base
    this.baseInitial = createState(base, id)
    this.addedFields = Object.keys(createState(spec, id)).filter(
      (field) => !(field in this.baseInitial),
    )
    const { settings } = this.baseInitial
    const hasBugInState = !equal(
      settings,
      createState({ ...base, options: spec.options }, id).settings,
    )
    this.baseSettings = hasBugInState ? { settings } : null
  }

  compare(instance: NodeInstance, input: StepInput): Comparison {
    const uncopyable = findUnsupported(instance.state, (part, kind) =>
      typeof part === 'function' ? 'a function' : describeUnreadable(part, kind),
    )
    if (uncopyable !== null)
      return { type: 'unknown', reason: `the field ${uncopyable.path} cannot be copied` }
    return input.type === 'crash'
      ? this.compareCrash(instance)
      : this.compareHandlers(instance, input)
  }

  private compareHandlers(instance: NodeInstance, input: NodeInput): Comparison {
    const { state, incarnation } = instance
    // A variant may also replace initial values.
    let baseState = input.type === 'boot' && incarnation === 0 ? this.baseInitial : state
    if (this.baseSettings !== null) baseState = { ...baseState, ...this.baseSettings }
    const ours = runDry(instance, this.spec, { state, input })
    const theirs = runDry(instance, this.base, { state: baseState, input })
    const call = ours.unsupportedCall ?? theirs.unsupportedCall
    if (call !== null) return { type: 'unknown', reason: `the handler calls ctx.${call}` }
    const effects = ours.effects.filter(
      (effect) => effect.type !== 'timer' || this.base.definition.timeout.has(effect.name),
    )
    return this.toComparison(
      this.listChanges(state, ours.state, theirs.state),
      subtract(effects, theirs.effects),
      subtract(theirs.effects, effects),
    )
  }

  /** A crash differs if the base would recover another state. */
  private compareCrash({ id, state }: NodeInstance): Comparison {
    const [ours, theirs] = [this.spec, this.base].map((spec) =>
      recoverState(spec, id, getPersistentState(spec, cloneGraph(state).copy)),
    )
    return this.toComparison(this.listChanges(state, ours!, theirs!), [], [])
  }

  private listChanges(before: State, ours: State, theirs: State): BaseChange[] {
    const isOwn = ({ path: [field] }: Change) =>
      this.addedFields.includes(field as string) ||
      (field === 'settings' && this.baseSettings !== null)
    const changes = listStateChanges(ours, theirs).filter((change) => !isOwn(change))
    if (changes.length === 0) return []
    const byBase = listStateChanges(before, theirs)
    const overlap = (a: Change, b: Change) =>
      equal(a.path.slice(0, b.path.length), b.path.slice(0, a.path.length))
    return changes.map((change) => ({
      ...change,
      isKept: !byBase.some((other) => overlap(change, other)),
    }))
  }

  private toComparison(changes: BaseChange[], extra: Effect[], missing: Effect[]): Comparison {
    return changes.length + extra.length + missing.length === 0
      ? same
      : { type: 'departs', baseName: formatBaseName(this.spec), changes, extra, missing }
  }
}

/** Whether a step can differ only through a rule or an option. */
export function runsSameHandler(
  { spec, incarnation }: NodeInstance,
  base: NodeSpec,
  input: StepInput,
): boolean {
  // These also depend on the initial state and the persistent fields.
  if (input.type === 'crash' || (input.type === 'boot' && incarnation === 0)) return false
  return getHandler(spec.definition, input) === getHandler(base.definition, input)
}

function getHandler(definition: NodeDefinition, input: NodeInput): unknown {
  switch (input.type) {
    case 'boot':
    case 'corrupted':
      return definition[input.type]
    case 'message':
      return definition.on.get(input.name)
    case 'timeout':
      return definition.timeout.get(input.name)
    case 'synced':
      return definition.disk.get(input.completion)
  }
}

/** The difference of two multisets. */
function subtract(effects: readonly Effect[], others: readonly Effect[]): Effect[] {
  const unmatched = [...others]
  return effects.filter((effect) => {
    const index = unmatched.findIndex((other) => equal(effect, other))
    if (index >= 0) unmatched.splice(index, 1)
    return index < 0
  })
}
