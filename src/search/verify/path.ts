// Reconstructs readable traces. A search stores only fingerprints, so the path is re-executed from
// the initial state, at each step choosing the successor with the next fingerprint.

import type { Fingerprint } from './order/fingerprints.ts'
import { type Action, isMessageStep, isTimerStep, type Move } from './states/action.ts'
import type { CheckedModel } from './states/checked-model.ts'
import type { SuccessorVisitor } from './states/next-state.ts'
import { nameChoices } from './states/nodes/draws.ts'
import type { StepViolation } from './states/nodes/local-state.ts'
import { isFailure } from './states/nodes/model-connections.ts'
import type { InitialOverrides } from './states/transition-system.ts'
import { decodeAction, type Happening, omitExternalInputs, type Step } from './step.ts'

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
  return followStates(model, states, property)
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
  stem: readonly Move[],
  cycle: readonly Move[],
): LassoPath {
  const { steps, vectors, perform } = followStates(model, states, null)
  for (const action of stem) perform(action)
  const vector = vectors.at(-1)!
  const repeatsFrom = steps.length
  for (const action of cycle) perform(action)
  return { steps, cycle: cycle.length > 0 ? repeatsFrom : null, vector, vectors }
}

interface ChosenStep {
  readonly sortKey: string
  readonly violations: readonly StepViolation[]
  readonly action: Action
  /** The id of the node's memoized transition; negative if no node changes. */
  readonly transition: number
  /** For an initial state: the overrides that produced it. */
  readonly overrides: InitialOverrides
  /** For an initial state: the transition of each node's boot. */
  readonly boots: readonly number[]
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
function followStates(
  model: CheckedModel,
  states: readonly Fingerprint[],
  property: string | null,
) {
  const { system } = model
  const { local, configurations } = system
  const steps: Step[] = []
  const vectors: Int32Array[] = []
  const begin = (isMatch: () => boolean) =>
    choose(
      (visitor) => system.visitInitial(visitor),
      () => isAt(states[0]!) && isMatch(),
    )
  let current = (states.length === 1 ? begin(showsProperty) : null) ?? begin(() => true)!
  addBootSteps(current)
  vectors.push(current.vector)
  for (const [index, state] of states.entries()) {
    if (index === 0) continue
    // Several steps may lead to the last state, and perhaps only one violates the property.
    const isLast = index === states.length - 1
    if (!isLast || !move(() => isAt(state) && showsProperty())) move(() => isAt(state))
  }

  /** Whether the successor being visited is this state. */
  function isAt({ high, low }: Fingerprint): boolean {
    return model.high === high && model.low === low
  }

  /** Whether the step being visited violates or notes the property, if there is one. */
  function showsProperty(): boolean {
    return (
      property === null ||
      system.violations.some((violation) => violation.property === property) ||
      system.hasNoted(property)
    )
  }

  function addBootSteps({ overrides, boots }: ChosenStep): void {
    for (const [node, id] of local.ids.entries()) {
      const initial = overrides[id]
      const initialState = local.getInitialState(node, initial)
      const event = { type: 'begin', node: id, ...(initial && { initial }) } as const
      addStep(event, initialState, boots[node]!)
    }
  }

  function perform(wanted: Move): void {
    move(() => {
      const { type, node, detail } = system.action
      return (
        type === wanted.type &&
        node === wanted.node &&
        detail === wanted.detail &&
        system.outcome === wanted.outcome
      )
    })
  }

  /**
   * Returns the best matching step. Ties are broken by content, because ids depend on search
   * history.
   */
  function choose(
    visit: (visitor: SuccessorVisitor) => void,
    isMatch: () => boolean,
  ): ChosenStep | null {
    let chosen: ChosenStep | null = null
    visit({
      // Ignores self-loops: a shortest path has none.
      stayed() {},
      found(next) {
        model.fingerprint(next)
        if (!isMatch()) return
        const { action, transition, overrides, boots } = system
        const sortKey = createSortKey(action)
        if (chosen !== null && chosen.sortKey <= sortKey) return
        const { high, low } = next
        const vector = next.vector.slice()
        const violations = [...system.violations]
        chosen = {
          sortKey,
          violations,
          action: { ...action },
          transition,
          overrides,
          boots,
          vector,
          high,
          low,
        }
      },
    })
    return chosen
  }

  function createSortKey({ type, node, detail }: Action): string {
    const text = isMessageStep(type)
      ? local.envelopes.toText(local.envelopes.values[detail]!)
      : isTimerStep(type)
        ? local.timers.values[detail]!
        : ''
    return `${type} ${String(node).padStart(4)} ${text}`
  }

  /** Takes the best matching step. Returns false if there is none. */
  function move(isMatch: () => boolean): boolean {
    const { vector, high, low } = current
    const chosen = choose((visitor) => system.expand(vector, 0, high, low, visitor), isMatch)
    if (chosen === null) return false
    const { action, transition } = chosen
    if (action.node >= 0) {
      // A node's vector entry is a configuration id: its local state plus the messages in flight to
      // it.
      const before = configurations.getLocal(vector[action.node]!)
      addStep(decodeAction(local, action), before, transition)
    } else steps.push({ ...decodeAction(local, action), before: null, after: null, ...noEffects })
    current = chosen
    vectors.push(chosen.vector)
    return true
  }

  /**
   * `before` is the id of the node's state. A message's `over` is its connection, and `call` its
   * request id.
   */
  function addStep(event: Happening, before: number, transition: number): void {
    const after = transition < 0 ? before : local.transitions.next(transition)
    const { sent, settings } = transition < 0 ? noEffects : local.transitionEffects[transition]!
    const draws = local.transitionEffects[transition]?.draws ?? []
    const pendingCall = local.locals.values[after]!.generator?.pendingCall
    // `local.locals` is the table of interned node states; `toView` looks one up by id, as `{ up,
    // state }`.
    const isArrival = event.type === 'deliver' || event.type === 'accept'
    steps.push({
      ...event,
      ...(isArrival && !local.locals.toView(before).up && { isLost: true as const }),
      before: omitExternalInputs(local.locals.toView(before).state),
      after: omitExternalInputs(local.locals.toView(after).state),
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
      ...nameChoices(draws),
      ...(draws.length > 0 && { draws }),
      ...(pendingCall && { pendingCall }),
    })
  }

  return { steps, vectors, vector: current.vector, violations: current.violations, perform }
}
