// Reconstructs readable traces. A search stores only fingerprints, so the path is re-executed from
// the initial state, at each step choosing the successor with the next fingerprint.

import type { Fingerprint } from './order/fingerprints.ts'
import { type Action, isMessageStep, isTimerStep } from './states/action.ts'
import type { CheckedModel } from './states/checked-model.ts'
import type { NextState, SuccessorVisitor } from './states/next-state.ts'
import { bootInput, type StepViolation } from './states/nodes/local-state.ts'
import { isFailure } from './states/nodes/model-connections.ts'
import type { InitialOverrides, TransitionSystem } from './states/transition-system.ts'
import { decodeAction, type Happening, type Step } from './step.ts'

/** A trace from the initial state to a finding. */
export interface Path {
  /** Starts with the boot of each node. */
  readonly steps: readonly Step[]
  /** The final state, encoded as integers. */
  readonly vector: Int32Array
  /** The violations of the last step. */
  readonly violations: readonly StepViolation[]
}

/** Reconstructs the trace through `states` whose last step violates or reaches `property`. */
export function reconstructPath(
  model: CheckedModel,
  states: readonly Fingerprint[],
  property: string,
): Path {
  const finder = new PathFinder(model)
  finder.follow(states, property)
  return finder
}

/** An infinite run: its steps, the index at which its cycle starts, and the state at that point. */
export interface LassoPath {
  readonly steps: readonly Step[]
  /** `null` if the run can simply stop. */
  readonly cycle: number | null
  readonly vector: Int32Array
  /** Every state that it passes through. */
  readonly vectors: readonly Int32Array[]
}

/** Reconstructs the trace through `states`, followed by the actions of a stem and a cycle. */
export function reconstructLasso(
  model: CheckedModel,
  states: readonly Fingerprint[],
  stem: readonly Action[],
  cycle: readonly Action[],
): LassoPath {
  const finder = new PathFinder(model)
  finder.follow(states, null)
  for (const action of stem) finder.perform(action)
  const { vector } = finder
  const repeatsFrom = finder.steps.length
  for (const action of cycle) finder.perform(action)
  return {
    steps: finder.steps,
    cycle: cycle.length > 0 ? repeatsFrom : null,
    vector,
    vectors: finder.vectors,
  }
}

interface ChosenStep {
  readonly sortKey: string
  readonly violations: readonly StepViolation[]
  readonly action: Action
  /** The id of the node's memoized transition; negative if no node changes. */
  readonly transition: number
  /** For an initial state: the overrides that produced it. */
  readonly overrides: InitialOverrides
  readonly vector: Int32Array
  /** The halves of the next state's 64-bit hash. */
  readonly high: number
  readonly low: number
}

/** A step that sends no messages and sets no timers (`settings`). */
const noEffects = { sent: [], settings: [] }

/**
 * Replays a path step by step. `system.local` holds the interned per-node states and transitions.
 */
class PathFinder implements SuccessorVisitor {
  private readonly model: CheckedModel
  private readonly system: TransitionSystem
  readonly steps: Step[] = []
  readonly vectors: Int32Array[] = []
  vector: Int32Array = new Int32Array(0)
  violations: readonly StepViolation[] = []
  /** The halves of the current state's 64-bit hash. */
  private high = 0
  private low = 0
  /** The state that the next step must reach, and what it must violate or note, if anything. */
  private target: Fingerprint = { high: 0, low: 0 }
  private property: string | null = null
  /** The action that the next step must perform; `null` to match by `target` instead. */
  private action: Action | null = null
  /**
   * The best matching step so far. Ties are broken by content, because ids depend on search
   * history.
   */
  private chosen: ChosenStep | null = null

  constructor(model: CheckedModel) {
    this.model = model
    this.system = model.system
  }

  follow(states: readonly Fingerprint[], property: string | null): void {
    this.target = states[0]!
    this.system.visitInitial(this)
    this.addBootSteps(this.chosen!.overrides)
    this.takeChosen()
    for (const [index, state] of states.entries()) {
      if (index === 0) continue
      // Several steps may lead to the last state, and perhaps only one violates the property.
      const isLast = index === states.length - 1
      if (!isLast || !this.move(state, property)) this.move(state, null)
    }
  }

  private addBootSteps(overrides: InitialOverrides): void {
    const { local } = this.system
    for (const [node, id] of local.ids.entries()) {
      const initial = overrides[id]
      const initialState = local.getInitialState(node, initial)
      const event = { type: 'begin', node: id, ...(initial && { initial }) } as const
      this.addStep(event, initialState, local.transition(initialState, bootInput))
    }
  }

  perform(action: Action): void {
    this.action = action
    this.move(this.target, null)
  }

  private move(target: Fingerprint, property: string | null): boolean {
    this.target = target
    this.property = property
    const { vector, high, low } = this
    this.system.expand(vector, 0, high, low, this)
    return this.takeChosen()
  }

  /** Ignores self-loops: a shortest path has none. */
  stayed(): void {}

  /** Receives a successor of the current state, and chooses it if it is the best match so far. */
  found(next: NextState): void {
    const { model, target, property, system, chosen, action: wanted } = this
    model.fingerprint(next)
    if (wanted !== null) {
      const { type, node, detail } = system.action
      if (type !== wanted.type || node !== wanted.node || detail !== wanted.detail) return
    } else if (model.high !== target.high || model.low !== target.low) return
    const { action, transition, overrides } = system
    if (
      property !== null &&
      system.violations.every((violation) => violation.property !== property) &&
      !system.local.transitionEffects[transition]?.notes.includes(property)
    )
      return
    const sortKey = this.createSortKey(action)
    if (chosen !== null && chosen.sortKey <= sortKey) return
    const { high, low } = next
    const vector = next.vector.slice()
    const violations = [...system.violations]
    this.chosen = {
      sortKey,
      violations,
      action: { ...action },
      transition,
      overrides,
      vector,
      high,
      low,
    }
  }

  private createSortKey({ type, node, detail }: Action): string {
    const { local } = this.system
    const text = isMessageStep(type)
      ? local.envelopes.toText(local.envelopes.values[detail]!)
      : isTimerStep(type)
        ? local.timers.values[detail]!
        : ''
    return `${type} ${String(node).padStart(4)} ${text}`
  }

  /** Takes the chosen step. Returns false if there is none. */
  private takeChosen(): boolean {
    const { chosen } = this
    this.chosen = null
    if (chosen === null) return false
    const { action, transition, vector, high, low } = chosen
    const { local, configurations } = this.system
    if (action.node >= 0) {
      // A node's vector entry is a configuration id: its local state plus the messages in flight to
      // it.
      const before = configurations.getLocal(this.vector[action.node]!)
      this.addStep(decodeAction(local, action), before, transition)
    } else if (this.vector.length > 0)
      this.steps.push({ ...decodeAction(local, action), before: null, after: null, ...noEffects })
    this.vector = vector
    this.vectors.push(vector)
    this.violations = chosen.violations
    this.high = high
    this.low = low
    return true
  }

  /**
   * `before` is the id of the node's state. A message's `over` is its connection, and `call` its
   * request id.
   */
  private addStep(event: Happening, before: number, transition: number): void {
    const { local } = this.system
    const after = transition < 0 ? before : local.transitions.next(transition)
    const { sent, settings } = transition < 0 ? noEffects : local.transitionEffects[transition]!
    // `local.locals` is the table of interned node states; `toView` looks one up by id, as `{ up,
    // state }`.
    const isArrival = event.type === 'deliver' || event.type === 'accept'
    this.steps.push({
      ...event,
      ...(isArrival && !local.locals.toView(before).up && { isLost: true as const }),
      before: local.locals.toView(before).state,
      after: local.locals.toView(after).state,
      sent: sent
        .map((id) => local.envelopes.values[id]!)
        .filter((envelope) => !isFailure(envelope))
        .map(({ to, message, call, over }) => ({
          to: local.ids[to]!,
          message,
          ...(call && { call }),
          ...(over !== undefined && { over }),
        })),
      settings,
    })
  }
}
