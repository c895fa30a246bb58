// Some violations are reviewed by repeating their run: a missed goal counts only if more time does
// not meet it, and any violation may be due to a handler that changed a shared message. A simulation
// owns its review, so the review gets the constructor of simulations as an argument.

import type { RunComponents } from './assemble.ts'
import { withMutationDiagnosis } from './isolation/message-mutation.ts'
import { extendForGoal, needsHangConfirmation } from './properties/hang-confirmation.ts'
import { omitLateGoals } from './properties/late-goals.ts'
import type { UnmetGoal } from './properties/property-checker.ts'
import type { Violation } from './properties/violation.ts'
import { createMessageRerun, runWithinHeap, type Start } from './reruns.ts'
import type { RunData } from './run-data.ts'
import { listPlanNodes, type Plan } from './scenario/plan.ts'
import type { Scenario } from './scenario/scenario.ts'
import type { SimulationOptions } from './simulation-options.ts'

type StartReviewed = (
  scenario: Scenario,
  options: SimulationOptions,
) => ReturnType<Start<RunData>> & { readonly review: ViolationReview }

export class ViolationReview {
  private readonly scenario: Scenario
  private readonly plan: Plan
  private readonly start: StartReviewed
  /** The options of the rerun that looks for changed messages; `null` if nodes share none. */
  private mutationOptions: SimulationOptions | null
  /** The options with which a run gets more time; `null` if its plan does not reproduce it. */
  private repetitionOptions: SimulationOptions | null
  /** Whether a longer run must confirm a hang. Otherwise it counts at once. */
  private needsConfirmation: boolean

  constructor(scenario: Scenario, plan: Plan, options: SimulationOptions, start: StartReviewed) {
    this.scenario = scenario
    this.plan = plan
    this.start = start
    const { messages = 'shared', freeze = false, deepHash = false, vitals } = options
    // Real code always gets a copy of a message.
    const nodes = listPlanNodes(scenario, plan)
    const hasHandlers = nodes.some((id) => !scenario.nodes[id]!.definition.isReal)
    this.mutationOptions =
      (messages === 'shared' || messages === 'checked') && !freeze && hasHandlers
        ? { deepHash, ...(vitals && { vitals }) }
        : null
    // With `fates`, the plan does not reproduce the run.
    this.repetitionOptions =
      options.fates === undefined ? { messages: 'trusted', ...(vitals && { vitals }) } : null
    this.needsConfirmation = needsHangConfirmation(scenario)
  }

  /** Whether unmet goals are to be passed to `confirmHangs`, and not reported at once. */
  get confirmsHangs(): boolean {
    return this.needsConfirmation && this.repetitionOptions !== null
  }

  /** For a run that has departed from its plan, and so cannot be repeated. */
  cancel(): void {
    this.mutationOptions = this.repetitionOptions = null
  }

  /** Reports those goals that a longer run does not meet either. */
  confirmHangs(unmetGoals: readonly UnmetGoal[], { checker, observer }: RunComponents): void {
    const { until: _, ...plan } = this.plan
    const startUnconfirmed = (scenario: Scenario, options: SimulationOptions) => {
      const simulation = this.start(scenario, options)
      simulation.review.needsConfirmation = false
      return simulation
    }
    for (const { property, report } of unmetGoals) {
      if (checker.stopped && !checker.isCompletedEarly) break
      const scenario = extendForGoal(this.scenario, property)
      const longer = runWithinHeap(startUnconfirmed, scenario, { ...this.repetitionOptions, plan })
      if (longer.verdict !== 'passed') report()
    }
    observer.recordViolations()
  }

  /** Divides the violations of an ended run into those that count, and the goals that are only late. */
  assess(
    { checker, clusterEvents, recorder, eventList }: RunComponents,
    hash: string,
  ): { readonly violations: readonly Violation[]; readonly late: readonly Violation[] } {
    const { scenario, plan, start, repetitionOptions, mutationOptions } = this
    const endedAt = eventList.now
    const all = clusterEvents.faultLog?.omitAccepted(checker.violations) ?? checker.violations
    const ended = { plan, events: recorder.events, endedAt, violations: all }
    const found =
      repetitionOptions === null
        ? all
        : omitLateGoals(scenario, ended, (longer, wholePlan) =>
            runWithinHeap(start, longer, { ...repetitionOptions, plan: wholePlan }),
          )
    const late = all.filter(({ property }) => !found.some((it) => it.property === property))
    if (mutationOptions === null) return { violations: found, late }
    const rerun = createMessageRerun(start, scenario, { ...mutationOptions, plan, until: endedAt })
    return { violations: withMutationDiagnosis(found, hash, rerun), late }
  }
}
