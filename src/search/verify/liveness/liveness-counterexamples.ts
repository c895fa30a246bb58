import { getOrCreate } from '../../../simulator/data/collections.ts'
import { warnOfAssumption } from '../../../simulator/properties/assumption-warnings.ts'
import { listOriginals } from '../../../simulator/properties/parts/part-properties.ts'
import type { VerifyBounds } from '../../../simulator/simulation/scenario/verify-bounds.ts'
import { type Counterexample, planViolates } from '../counterexample.ts'
import { type LassoPath, reconstructLasso } from '../path.ts'
import { createPlanForPath, type PathSetup } from '../path-plan.ts'
import type { Search } from '../search.ts'
import type { ExhaustedBound } from '../termination.ts'
import type { Assumption } from './assumptions.ts'
import type { BlockingBound } from './fair-components.ts'
import { checkLiveness } from './liveness.ts'
import type { StepGraph } from './step-graph.ts'

/** What qualifies the verdicts on liveness properties that have no counterexample. */
export interface LivenessLimits {
  /** The properties left undecided, each with the limit that caused that. */
  readonly unsettled: Record<string, ExhaustedBound | BlockingBound>
  /** The properties that need each assumption. */
  readonly assumed: ReadonlyMap<Assumption, ReadonlySet<string>>
}

/** Returns the liveness counterexamples of a finished search. `heartbeat` is called periodically. */
export function findLivenessViolations(
  setup: PathSetup,
  search: Search,
  heartbeat: () => void,
): LivenessLimits & { counterexamples: Counterexample[] } {
  const { scenario } = setup
  const { graph, exhausted, isComplete, model } = search
  const counterexamples: Counterexample[] = []
  const unsettled: Record<string, ExhaustedBound | BlockingBound> = {}
  const assumed = new Map<Assumption, Set<string>>()
  if (graph === null) return { counterexamples, unsettled, assumed }
  // Liveness is not checked if the search was cut short for another reason, such as a violation.
  const isBounded = exhausted === 'depth' || exhausted === 'states' || exhausted === 'walks'
  const results =
    isComplete || isBounded ? checkLiveness(graph, (scenario.healAt ?? 0) > 0, heartbeat) : []
  for (const { property, type, check, lasso, blockingBound, canRelapse, assumptions } of results) {
    if (counterexamples.some((found) => found.property === property.name)) continue
    if (lasso === null) {
      if (blockingBound !== null) unsettled[property.name] = blockingBound
      for (const assumption of assumptions)
        getOrCreate(assumed, assumption, () => new Set()).add(property.name)
      const declared = scenario.holds.find(({ name }) => name === property.name)
      if (canRelapse && declared)
        warnOfAssumption(
          listOriginals(declared)[0]!,
          'relapse',
          'holds initially and once more, but can then stay false for ever. If it must last, use eventuallyAlways.',
        )
      continue
    }
    delete unsettled[property.name]
    const moves = [...lasso.stem, ...lasso.cycle].map((step, index, all) =>
      graph.getMove(index === 0 ? lasso.initialState : graph.targets.items[all[index - 1]!]!, step),
    )
    const path = reconstructLasso(
      model,
      search.traceToState(lasso.initialState),
      moves.slice(0, lasso.stem.length),
      moves.slice(lasso.stem.length),
    )
    // `check` takes an encoded state (a vector) and returns `null` if the goal holds in it.
    // -1 tells `check` that any node may have changed.
    const reason = check(path.vector) ?? ''
    const hasHeld = path.vectors.some((vector) => check(vector) === null)
    // A `stay` goal must hold forever from some moment on, and a `progress` goal infinitely often.
    const summary =
      type === 'stay'
        ? 'does not stay true'
        : hasHeld || type === 'progress'
          ? 'never true again'
          : 'never true'
    const postponed = listPostponedTimers(graph, lasso.cycle)
    counterexamples.push(
      createLassoCounterexample(setup, property.name, { summary, reason, postponed }, path),
    )
  }
  const violated = new Set(counterexamples.map(({ property }) => property))
  if (exhausted !== null)
    for (const { property } of graph.goals)
      if (!violated.has(property.name)) unsettled[property.name] ??= exhausted
  return { counterexamples, unsettled, assumed }
}

interface PostponedTimer {
  readonly name: string
  readonly node: string
}

/** Lists the timers that are set throughout a cycle, but never fire. */
function listPostponedTimers(graph: StepGraph, cycle: readonly number[]): PostponedTimer[] {
  const { ids, timers } = graph.system.local
  const timeouts = new Set(cycle.flatMap((step) => graph.listTimersSet(step)))
  for (const step of cycle) timeouts.delete(graph.actions.items[step]!)
  const isAlwaysSet = (timeout: number) =>
    cycle.every((step) => graph.isEnabled(graph.targets.items[step]!, timeout))
  return [...timeouts].filter(isAlwaysSet).map((timeout) => {
    const { node, detail } = graph.actionsById[timeout]!
    return { name: timers.getName(detail), node: ids[node]! }
  })
}

/** The search ignores delays, so it also postpones a timer that would always fire in time. */
function adviseOnPostponement(
  postponed: readonly PostponedTimer[],
  { synchronous }: VerifyBounds,
  cycle: LassoPath['steps'],
): string {
  const names = [...new Set(postponed.map(({ name }) => `'${name}'`))].join(', ')
  const mayOrderTimers = !synchronous && cycle.some(({ type }) => type === 'timeout')
  const alternative = mayOrderTimers
    ? ', or synchronous: true, under which shorter timers fire first'
    : ''
  return `If a timer always expires before it is set again, add the bound stronglyFair: [${names}]${alternative}`
}

function createLassoCounterexample(
  setup: PathSetup,
  property: string,
  {
    summary,
    reason,
    postponed,
  }: { summary: string; reason: string; postponed: readonly PostponedTimer[] },
  { steps, cycle }: LassoPath,
): Counterexample {
  const cycleSteps = cycle === null ? [] : steps.slice(cycle)
  // The inputs of a simulator run that follows the path, and goes round the cycle three times.
  const plan = createPlanForPath(setup, [...steps, ...cycleSteps, ...cycleSteps], {
    isEndless: true,
  })
  const replays = planViolates(setup.scenario, plan, property)
  const depth = steps.filter(({ type }) => type !== 'begin').length
  const repetition =
    cycleSteps.length === 1
      ? 'the last step can be repeated'
      : `the last ${cycleSteps.length} steps can be repeated`
  const ending = cycle === null ? 'no further step is required' : `${repetition} for ever`
  const timers = new Set(postponed.map(({ name, node }) => `the timer '${name}' of ${node}`))
  const cause = timers.size > 0 ? `, postponing ${[...timers].join(' and ')} each time` : ''
  const advice =
    cause && `. ${adviseOnPostponement(postponed, setup.scenario.verify ?? {}, cycleSteps)}`
  return {
    property,
    message: `${summary}, as ${ending}${cause}${reason && `: ${reason}`}${advice}`,
    depth,
    steps,
    cycle,
    plan,
    replays,
  }
}
