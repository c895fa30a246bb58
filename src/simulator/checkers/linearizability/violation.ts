import type { Operation } from '../history.ts'
import { decide, type NotLinearizable } from './decision.ts'
import { describeViolation, type Violation } from './format.ts'
import { findListAnomaly } from './list-anomaly.ts'
import { minimize, weaken } from './minimal-history.ts'
import type { Model } from './model.ts'
import { type Limits, LinearizationSearch, type PartialLinearization } from './search.ts'
import { splitIntoTimelines, type Timeline } from './timeline.ts'

const PARTIALS_MAX = 8
const PARTIAL_SEARCH_STEPS_MAX = 500_000

/** A minimum budget that ignores `stop`, so that a short history is always explained. */
const GRACE_STEPS = 200_000

/**
 * Explains a non-linearizable timeline (the operations on one object). It finds the first operation
 * that cannot be linearized (`stuck`), the longest partial linearizations before it, and a minimal
 * failing sub-history. Returns undefined if the limits are reached first.
 */
export function explainViolation<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
  decision: NotLinearizable,
  { steps, stop }: Limits,
): Violation<State, Input, Output> | undefined {
  let graceStepsLeft = GRACE_STEPS
  const shouldStop = () => (graceStepsLeft -= timeline.operations.length) < 0 && stop!()
  const limits: Limits = { steps: Math.max(steps, GRACE_STEPS), stop: stop && shouldStop }
  // Remove `key`, so that sub-histories of this timeline are not partitioned again.
  const unkeyedModel: Model<State, Input, Output> = Object.create(model, {
    key: { value: undefined },
  })
  const returnIndex = findFirstFailure(timeline, unkeyedModel, decision.reached, limits)
  if (returnIndex === undefined) return undefined
  const stuck = timeline.operations[timeline.returns[returnIndex]!]!
  const prefix = takePrefix(timeline, returnIndex, unkeyedModel)
  const partials = findLongestPartials(prefix, stuck, unkeyedModel, limits)
  if (partials === undefined) return undefined
  // Operations that probably cause the violation, which minimization tries first.
  const suspects = decision.suspects?.map((index) => timeline.operations[index]!)
  const { operations: minimal, isMinimal } = minimize(prefix, stuck, suspects, unkeyedModel, limits)
  const states = partials.map(({ state }) => state)
  const anomaly = findListAnomaly(stuck, minimal, prefix, model, states)
  const violation = {
    key: timeline.key,
    stuck,
    lastState: partials[0]!.state,
    partials,
    minimal,
    isMinimal,
    ...(anomaly && { anomaly }),
  }
  const caveat = decision.ignoresOrder
    ? "\nIf the model's step depends on the order of keys, a Map or a Set, this may be wrong; give the model an identity."
    : ''
  return { ...violation, explanation: describeViolation(violation, model) + caveat }
}

/**
 * Returns the history as of just after a return. Operations then in flight become indeterminate.
 */
function takePrefix<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  returnIndex: number,
  model: Model<State, Input, Output>,
): Operation<Input, Output>[] {
  const { operations, returned, returns, invokedBefore } = timeline
  const end = returned[returns[returnIndex]!]!
  return operations
    .slice(0, invokedBefore[returnIndex])
    .flatMap((operation, i) =>
      returned[i]! <= end || operation.outcome === 'indeterminate'
        ? operation
        : (weaken(operation, model) ?? []),
    )
}

/**
 * Finds the first return, from the index `reached` (the furthest that the search got) on, after
 * which the history is not linearizable. Linearizability is prefix-closed, so binary search works.
 * Returns undefined if the limits are reached, rather than blame a later return.
 */
function findFirstFailure<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
  reached: number,
  limits: Limits,
): number | undefined {
  const decidePrefix = (returnIndex: number) => {
    if (limits.stop?.()) return 'unknown'
    const [prefix] = splitIntoTimelines(takePrefix(timeline, returnIndex, model), model)
    return prefix === undefined ? 'linearizable' : decide(prefix, model, limits).verdict
  }
  let low = reached
  let high = timeline.returns.length - 1
  let middle = low
  while (low < high) {
    const verdict = decidePrefix(middle)
    if (verdict === 'unknown') return undefined
    if (verdict === 'not-linearizable') high = middle
    else low = middle + 1
    middle = (low + high) >>> 1
  }
  return high
}

/**
 * Finds linearizations of all operations that returned before `stuck`, the prefix's last return.
 */
function findLongestPartials<State, Input, Output>(
  prefix: readonly Operation<Input, Output>[],
  stuck: Operation<Input, Output>,
  model: Model<State, Input, Output>,
  limits: Limits,
): { operations: Operation<Input, Output>[]; state: State }[] | undefined {
  const timeline = splitIntoTimelines(prefix, model)[0]!
  const found: PartialLinearization<State>[] = []
  const localLimits: Limits = {
    steps: Math.min(limits.steps, PARTIAL_SEARCH_STEPS_MAX),
    stop: limits.stop,
  }
  new LinearizationSearch(timeline, model).run(localLimits, {
    at: timeline.returns.length - 1,
    countMax: PARTIALS_MAX,
    found,
  })
  const partials = found.map(({ order, state }) => ({
    operations: order.map((index) => timeline.operations[index]!),
    state,
  }))
  if (partials.length > 0) return partials
  const partial = findOnePartial(prefix, stuck, model, limits)
  return partial && [partial]
}

/**
 * Fallback when the search for dead ends finds none: one linearization with `stuck` weakened, i.e.
 * treated as if its response had been lost.
 */
function findOnePartial<State, Input, Output>(
  prefix: readonly Operation<Input, Output>[],
  stuck: Operation<Input, Output>,
  model: Model<State, Input, Output>,
  limits: Limits,
): { operations: Operation<Input, Output>[]; state: State } | undefined {
  const weakenedPrefix = prefix.flatMap((operation) =>
    operation === stuck ? (weaken(stuck, model) ?? []) : operation,
  )
  const timeline = splitIntoTimelines(weakenedPrefix, model)[0]
  const operations: Operation<Input, Output>[] = []
  let state = model.initial()
  if (timeline === undefined) return { operations, state }
  const decision = decide(timeline, model, limits)
  if (decision.verdict !== 'linearizable') return undefined
  for (const index of decision.order()) {
    const operation = timeline.operations[index]!
    operations.push(operation)
    if (operation.outcome === 'failed') continue
    const next = model.step(
      state,
      operation.input,
      operation.outcome === 'ok' ? operation.output : undefined,
    )
    state = next as State
  }
  return { operations, state }
}
