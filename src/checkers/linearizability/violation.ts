import type { Operation } from '../history.ts'
import { decide, type NotLinearizable } from './decide.ts'
import { describeViolation, type Violation } from './describe.ts'
import { forget, minimize } from './minimal.ts'
import type { Model } from './model.ts'
import { type Limits, type PartialLinearization, Search } from './search.ts'
import { type Timeline, timelinesOf } from './timeline.ts'

const MOST_PARTIALS = 8
const STEPS_FOR_PARTIALS = 500_000

/** However soon a check has to stop, a short history is still explained: so many operations may be looked through. */
const STEPS_OF_GRACE = 200_000

/** Explains why a timeline that was decided not to be linearizable is not; undefined where the limits end before it is known. */
export function explainViolation<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
  decision: NotLinearizable,
  { steps, stop }: Limits,
): Violation<State, Input, Output> | undefined {
  let grace = STEPS_OF_GRACE
  const isOver = () => (grace -= timeline.operations.length) < 0 && stop!()
  const limits: Limits = { steps: Math.max(steps, STEPS_OF_GRACE), stop: stop && isOver }
  // The operations are known to belong together; parts of them are not to be split again.
  const whole: Model<State, Input, Output> = Object.create(model, { key: { value: undefined } })
  const event = firstFailure(timeline, whole, decision.reached, limits)
  if (event === undefined) return undefined
  const stuck = timeline.operations[timeline.returns[event]!]!
  const prefix = prefixUntil(timeline, event, whole)
  const partials = longestPartials(prefix, stuck, whole, limits)
  if (partials === undefined) return undefined
  const suspects = decision.suspects?.map((place) => timeline.operations[place]!)
  const { operations: minimal, isMinimal } = minimize(prefix, stuck, suspects, whole, limits)
  const violation = { key: timeline.key, stuck, lastState: partials[0]!.state, partials, minimal, isMinimal }
  return { ...violation, explanation: describeViolation(violation, model) }
}

/** The history as it was right after a return: what was under way then is indeterminate, what came later is not there. */
function prefixUntil<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  event: number,
  model: Model<State, Input, Output>,
): Operation<Input, Output>[] {
  const { operations, returned, returns, invokedBefore } = timeline
  const end = returned[returns[event]!]!
  return operations
    .slice(0, invokedBefore[event])
    .flatMap((operation, i) =>
      returned[i]! <= end || operation.outcome === 'indeterminate'
        ? operation
        : (forget(operation, model) ?? []),
    )
}

/**
 * The first return after which the history is not linearizable any more, from the return `reached` on. Histories stay
 * so once they are, hence the binary search. Undefined where the limits do not suffice: a later return would be blamed for
 * what it has not done.
 */
function firstFailure<State, Input, Output>(
  timeline: Timeline<Input, Output>,
  model: Model<State, Input, Output>,
  reached: number,
  limits: Limits,
): number | undefined {
  const verdictAfter = (event: number) => {
    if (limits.stop?.()) return 'unknown'
    const [prefix] = timelinesOf(prefixUntil(timeline, event, model), model)
    return prefix === undefined ? 'linearizable' : decide(prefix, model, limits).verdict
  }
  let low = reached
  let high = timeline.returns.length - 1
  let middle = low
  while (low < high) {
    const verdict = verdictAfter(middle)
    if (verdict === 'unknown') return undefined
    if (verdict === 'not-linearizable') high = middle
    else low = middle + 1
    middle = (low + high) >>> 1
  }
  return high
}

/** Linearizations of all that returned before `stuck`, which is the last operation of the prefix to return. */
function longestPartials<State, Input, Output>(
  prefix: readonly Operation<Input, Output>[],
  stuck: Operation<Input, Output>,
  model: Model<State, Input, Output>,
  limits: Limits,
): { operations: Operation<Input, Output>[]; state: State }[] | undefined {
  const timeline = timelinesOf(prefix, model)[0]!
  const found: PartialLinearization<State>[] = []
  const share: Limits = { steps: Math.min(limits.steps, STEPS_FOR_PARTIALS), stop: limits.stop }
  new Search(timeline, model).run(share, { at: timeline.returns.length - 1, most: MOST_PARTIALS, found })
  const partials = found.map(({ order, state }) => ({
    operations: order.map((place) => timeline.operations[place]!),
    state,
  }))
  if (partials.length > 0) return partials
  const partial = partialByDecision(prefix, stuck, model, limits)
  return partial && [partial]
}

/** One linearization without `stuck`, where a search for them all did not come to an end. */
function partialByDecision<State, Input, Output>(
  prefix: readonly Operation<Input, Output>[],
  stuck: Operation<Input, Output>,
  model: Model<State, Input, Output>,
  limits: Limits,
): { operations: Operation<Input, Output>[]; state: State } | undefined {
  const before = prefix.flatMap((operation) =>
    operation === stuck ? (forget(stuck, model) ?? []) : operation,
  )
  const timeline = timelinesOf(before, model)[0]
  const operations: Operation<Input, Output>[] = []
  let state = model.initial()
  if (timeline === undefined) return { operations, state }
  const decision = decide(timeline, model, limits)
  if (decision.verdict !== 'linearizable') return undefined
  for (const place of decision.order()) {
    const operation = timeline.operations[place]!
    operations.push(operation)
    if (operation.outcome === 'failed') continue
    const next = model.step(state, operation.input, operation.outcome === 'ok' ? operation.output : undefined)
    state = next as State
  }
  return { operations, state }
}
