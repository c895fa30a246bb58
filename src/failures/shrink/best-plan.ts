import type { FaultModel } from '../../search/fault-model/fault-model.ts'
import { indexLinkPins, mayEndFaults } from '../../search/fault-model/late-pins.ts'
import { breaksLinkRules } from '../../search/fault-model/pin-correction.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { extendsAnyFault, isRecovery } from '../../simulator/faults/recovery.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { ControlCheck, FailingPlan } from '../trials/control-check.ts'
import { attemptTrial, type TrialLog, type TrialRunner } from '../trials/trial-runner.ts'

/** What all attempts to shrink one plan share. */
export interface ShrinkContext {
  /** Restricted to the violated property. */
  readonly scenario: Scenario
  readonly faultModel: FaultModel
  readonly original: FailingPlan
  /** A candidate must fail within this many events. */
  readonly eventsMax: number
  /** Constant message latencies to try instead of the random network, in µs. */
  readonly fixedLatencies: readonly Micros[]
  readonly listShortcuts: Scenario['listShortcuts']
  readonly trials: TrialRunner
  readonly control: ControlCheck
  readonly trialLog: TrialLog
  readonly onImproved: (plan: Plan) => void
}

/**
 * The simplest failing plan so far. It always shows the original failure, and a candidate replaces
 * it only if it passes the `ControlCheck` (the removals alone do not cause the failure).
 */
export class BestPlan {
  plan: Plan
  /** When `plan` violates the property, in µs. */
  violationTime: Micros
  /** Whether the attempt was stopped before it finished. */
  isStopped = false
  private readonly context: ShrinkContext
  private readonly shouldStop: () => boolean

  constructor(context: ShrinkContext, shouldStop: () => boolean) {
    this.context = context
    this.shouldStop = shouldStop
    this.plan = context.original.plan
    this.violationTime = context.original.at
  }

  /** Removes the plan's own end time (`until`) if the violation occurs at the same time without it. */
  dropRedundantEndTime(): void {
    const { until, ...rest } = this.plan
    const getViolationTime = (plan: Plan) => this.context.trials.run(plan)?.violations[0]?.at
    if (until !== undefined && getViolationTime(rest) === getViolationTime(this.plan))
      this.plan = rest
  }

  /** Removes the pins of the scenario's own network, which a pinned network overrides. */
  dropOverriddenPins(): void {
    const { pins: _, ...rest } = this.plan
    if (rest.network) this.plan = rest
  }

  /** Checked before each trial, except while replaying the trial log. */
  stop(): boolean {
    if (!this.context.trialLog.hasCachedResult) this.isStopped ||= this.shouldStop()
    return this.isStopped
  }

  /** Adopts the plan if it still fails and passes the control check. */
  accept(plan: Plan): boolean {
    if (equal(plan, this.plan)) return true
    const at = this.stop() ? null : this.context.trialLog.replayOrCompute(() => this.check(plan))
    if (at === null) return false
    this.plan = plan
    this.violationTime = at
    return true
  }

  /** Whether a plan shows the failure. It is not adopted. */
  stillFails(plan: Plan): boolean {
    const { trialLog, trials } = this.context
    return !this.stop() && trialLog.replayOrCompute(() => trials.fails(plan))
  }

  /** Whether a plan delivers a message as its link never would. */
  breaksLinkRules(plan: Plan): boolean {
    const { scenario } = this.context
    return attemptTrial(() => breaksLinkRules(scenario, plan)) ?? true
  }

  /** Returns the time of a candidate's violation, or `null` if the candidate is unacceptable. */
  private check(plan: Plan): Micros | null {
    const [before, after] = [this.plan, plan].map((each) => this.listWorstCaseFaults(each))
    if (extendsAnyFault(before!, after!) && this.mustEndFaults()) return null
    const violation = this.context.trials.findViolation(plan)
    if (violation === null || !this.context.control.hasSameWording(violation)) return null
    if (violation.event > this.context.eventsMax) return null
    const { at } = violation
    if (!this.context.control.allows({ plan: this.plan, at: this.violationTime }, { plan, at }))
      return null
    if (this.addsDisallowedPins(plan, at)) return null
    // A saved or hand-written plan may already break them.
    if (this.breaksLinkRules(plan) && !this.breaksLinkRules(this.plan)) return null
    this.context.onImproved(plan)
    return at
  }

  /**
   * Pins count messages, so a removal may shift one past the end of the faults, or out of the
   * prescribed `degrade` whose place it has taken. Otherwise a pin may exceed what steering would
   * choose, because it may record the effect of any fault.
   */
  private addsDisallowedPins(candidate: Plan, violationTime: Micros): boolean {
    const { scenario, faultModel, trials } = this.context
    const isDegraded = scenario.faults.some((each) => 'at' in each && each.fault.type === 'degrade')
    if (!isDegraded && !mayEndFaults(scenario, violationTime)) return false
    const pins = [...indexLinkPins(candidate).values()]
    // The first pinned network repeats the run as it was.
    if (pins.length === 0 || (candidate.network && !this.plan.network)) return false
    if (!pins.some((pin) => faultModel.links.isDisturbance(pin) || pin.damage !== undefined))
      return false
    const countPins = (plan: Plan) => {
      const run = trials.simulate(plan, { recordSent: true })
      const disallowed = run === null ? [] : faultModel.listDisallowedPins(run)
      const late = disallowed.filter(({ isLate }) => isLate).length
      return { late, hasAny: isDegraded && disallowed.length > 0 }
    }
    const after = countPins(candidate)
    if (after.late === 0 && !after.hasAny) return false
    const before = countPins(this.plan)
    return after.late > before.late || (after.hasAny && !before.hasAny)
  }

  /** Whether a longer fault could cause the failure by itself. `healAt` ends faults in time. */
  mustEndFaults(): boolean {
    return this.context.control.isLiveness
      ? this.context.scenario.healAt === null
      : this.context.control.silence.failsBySilence()
  }

  /**
   * Lists all faults, assuming the worst for conditional ones: they start at time 0 and their
   * recoveries never fire.
   */
  private listWorstCaseFaults({ faults, conditions }: Plan): TimedFault[] {
    // `conditions` holds the indexes of the scenario's conditional faults that are enabled.
    const conditionalFaults = conditions.flatMap((index) => {
      const source = this.context.scenario.faults[index]!
      return 'when' in source ? [source.fault] : []
    })
    const worst = conditionalFaults.map((fault) => ({
      at: isRecovery(fault) ? Infinity : 0,
      fault,
    }))
    return [...faults, ...worst]
  }
}
