import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { keepLinkRules } from '../../search/fault-model/pin-correction.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { TimeCutter } from '../cuts/time-cutter.ts'
import { measurePlan, type PlanSize } from '../plans/plan-size.ts'
import { addSteeringNote, readSteeringNote, type Steering } from '../steps/steering.ts'
import { minimizeSteps } from '../steps/step-minimizer.ts'
import { ControlCheck } from '../trials/control-check.ts'
import { listFaultEntries } from '../trials/necessity.ts'
import type { SilenceTest } from '../trials/silence.ts'
import {
  createRecurrenceError,
  restrictToProperty,
  TrialLog,
  TrialRunner,
} from '../trials/trial-runner.ts'
import { BestPlan, type ShrinkContext } from './best-plan.ts'
import { CalmSearch, isAimedRun } from './calm-search.ts'
import type { RunCache } from './run-cache.ts'
import { Shrinker } from './shrinker.ts'

/**
 * The result of shrinking: a failing plan (the inputs of a run) with everything unnecessary
 * removed.
 */
export interface Shrunk {
  readonly property: string
  /** The starting plan: the given one, or one from `others` that was smaller at one stage. */
  readonly from: Plan
  readonly plan: Plan
  /** The run of the plan, recorded. */
  readonly run: Run
  readonly before: PlanSize
  readonly after: PlanSize
  /** How many plans were tried. */
  readonly trials: number
  /**
   * Whether every remaining fault, operation, node and pin (fixed message delay) is necessary,
   * for the failure or to keep its run short; false if shrinking stopped early.
   */
  readonly minimal: boolean
  /** @internal Present if the plan was steered to a shorter run. */
  readonly steering?: Steering
}

/** Options for {@link shrink}. */
export interface ShrinkOptions {
  /** Called before each trial. Returning true ends shrinking with the best plan so far. */
  readonly stop?: () => boolean
  /** @internal Replaces `stop` while the steps of the run are minimized. */
  readonly stopSteering?: () => boolean
  /** @internal Replaces `stop` while periods are cut out of the run. */
  readonly stopCutting?: () => boolean
  /** @internal The plan comes from the model checker: fewer pins must not make its run longer. */
  readonly mustNotLengthen?: boolean | undefined
  /** @internal The plan is the result of shrinking, and is returned as it is. */
  readonly isShrunk?: boolean | undefined
  /** Progress counters shared with a watchdog thread (see `SimulationOptions`). */
  readonly vitals?: Int32Array
  /** @internal Shares the runs of real code with the caller. */
  readonly cache?: RunCache | undefined
  /** Called whenever a simpler failing plan is accepted. */
  readonly progress?: (size: PlanSize, trials: number, plan: Plan) => void
  /**
   * Supplies more plans that violate the property, such as those of other seeds. Called only if the
   * first plan does not shrink to a few lines; the plan that shrinks furthest wins. Plans that
   * throw a different error are ignored. Receives the `stop` callback.
   */
  readonly others?: (stop: () => boolean) => readonly Plan[]
}

export interface SessionOptions extends ShrinkOptions {
  /** Leaves out the scenario's `listShortcuts`. */
  readonly skipsShortcuts?: boolean
}

/** Steering may do this fraction of the work that preceded it, and at least `min` events. */
const steeringBudget = { fraction: 0.1, min: 30_000 }

/** Resumable shrinking of one plan. Interruptions do not change the result. */
export class ShrinkSession {
  /** Whether the plan is minimal. */
  isDone = false
  /** Identifies the failure that every candidate must reproduce. */
  readonly identity: string
  /** Whether the original plan is that of an aimed run, which has a calm network already. */
  readonly isAimed: boolean
  private readonly declared: Scenario
  /** Removing the pins of a steered plan would only make its run longer again. */
  private readonly isAlreadyShrunk: boolean
  private steeringTrials = 0
  private cuttingTrials = 0
  private calmTrials = 0
  private cutRandom: Random | undefined
  private readonly violation: Violation
  private readonly options: SessionOptions
  private readonly context: ShrinkContext
  /** Only the count is retained, since the messages may be large. */
  private readonly messageCount: number
  readonly originalSize: PlanSize
  private best: BestPlan

  /**
   * @param silence The test of the plan that this one was cut from.
   * @throws UsageError when the plan does not violate the property.
   */
  constructor(
    declared: Scenario,
    plan: Plan,
    property: string,
    options: SessionOptions,
    silence?: SilenceTest,
  ) {
    const { stop, cache } = options
    // Rebuild the scenario with the parameter values that the plan (the run's inputs) records.
    const scenario = selectVariant(declared, plan)
    const initialRun = new TrialRunner(scenario, property)
      .useCache(cache)
      .run(plan, { recordSent: true })
    if (initialRun === null) throw createRecurrenceError(property)
    const { sent = [], triggered = [], violations } = initialRun
    const violation = violations.find((candidate) => candidate.property === property)!
    const faultModel = new FaultModel(scenario)
    const fixedLatencies = faultModel.links.listFixedLatencies(sent)
    const network = faultModel.links.createNetwork(fixedLatencies[0]!)
    // Without its faults a run may be much busier, or may never settle.
    const eventLimit = 10 * initialRun.events + 10_000
    this.declared = declared
    this.options = options
    this.identity = identifyFailure(violation)
    this.violation = violation
    this.messageCount = sent.length
    const size = this.measure(plan)
    // One trigger, such as `serviceFaults()`, may inject many faults.
    const faults = Math.max(size.faults, plan.faults.length + triggered.length)
    this.originalSize = { ...size, faults }
    this.context = {
      scenario: restrictToProperty(scenario, property),
      faultModel,
      original: { plan, at: violation.at },
      eventsMax: options.mustNotLengthen ? violation.event : Infinity,
      fixedLatencies,
      listShortcuts: options.skipsShortcuts ? undefined : scenario.listShortcuts,
      trials: new TrialRunner(scenario, violation).useCache(cache),
      control: new ControlCheck(scenario, plan, violation, {
        network,
        eventLimit,
        silence,
        stop,
      }),
      trialLog: new TrialLog(),
      onImproved: (better) => options.progress?.(this.measure(better), this.trialCount, better),
    }
    this.best = new BestPlan(this.context, () => true)
    this.isAimed = isAimedRun(this.context, initialRun)
    this.isAlreadyShrunk =
      options.isShrunk || (readSteeringNote(initialRun) !== undefined && plan.steering!.isMinimal)
    this.isDone = this.isAlreadyShrunk
  }

  /** The smallest failing plan so far. */
  get plan(): Plan {
    return this.best.plan
  }

  get trialCount(): number {
    return this.context.trials.count + this.steeringTrials + this.cuttingTrials + this.calmTrials
  }

  /** Number of faults in the current plan, which include lost, late and duplicated messages. */
  get faultCount(): number {
    return listFaultEntries(this.context.scenario, this.best.plan).length
  }

  /** Number of faults, operations, and fixed message and timer delays in the current plan. */
  get scriptLength(): number {
    const { plan } = this.best
    const { faults, operations, pins } = this.measure(plan)
    return faults + operations + pins + (plan.timers?.length ?? 0)
  }

  /**
   * Continues until the plan is minimal, `stop` returns true, or the total cost reaches `budget`
   * events.
   */
  resume(budget = Infinity): void {
    const { stop = () => false } = this.options
    const { trials, control, trialLog } = this.context
    const isSpent = () => trials.cost + control.getCost() >= budget
    if (this.isDone || isSpent()) return
    trialLog.rewind()
    this.best = new BestPlan(this.context, () => isSpent() || stop())
    new Shrinker(this.context, this.best).shrink()
    this.isDone = !this.best.isStopped && !stop()
  }

  /** The number of events up to the violation, with the original and with the current plan. */
  get events(): { readonly original: number; readonly current: number } {
    const { plan } = this.best
    const { trials, original } = this.context
    const current = plan === original.plan ? null : trials.findViolation(plan)
    return { original: this.violation.event, current: (current ?? this.violation).event }
  }

  /**
   * Returns a session for the current plan with periods cut out of its run; `null` if none can go.
   * Each call tries other cuts.
   */
  cutTime(): ShrinkSession | null {
    const { scenario, control, onImproved } = this.context
    const { stop = () => false, stopCutting = stop, mustNotLengthen } = this.options
    if (this.isAlreadyShrunk || mustNotLengthen || stopCutting()) return null
    // A cut may lengthen a client's pause. This also excludes liveness and real code.
    if (!control.silence.allowsWaiting()) return null
    const options = { control, stop: stopCutting, onImproved }
    const cutter = new TimeCutter(scenario, this.violation, options)
    this.cutRandom ??= new Random(`${this.best.plan.seed}/cuts`)
    const cut = cutter.shorten(this.best.plan, this.cutRandom)
    this.cuttingTrials += cutter.trialCount
    const plan = cut && keepLinkRules(scenario, cut)
    if (plan && plan !== cut && !this.context.trials.fails(plan)) return null
    // It uses the budget of cutting first, so that enough is left to shrink the uncut plan too.
    const inherited = { ...this.options, stop: () => stopCutting() && stop() }
    return (
      plan &&
      new ShrinkSession(this.declared, plan, this.violation.property, inherited, control.silence)
    )
  }

  /**
   * Returns a session for another plan with this failure, in which one of the current faults is
   * aimed at a calm run; `null` if none is found.
   */
  restartCalmly(): ShrinkSession | null {
    const { stop = () => false, mustNotLengthen } = this.options
    if (this.isAlreadyShrunk || mustNotLengthen) return null
    const search = new CalmSearch(this.declared, this.context, this.best, stop)
    const plan = search.findFailure()
    this.calmTrials += search.trialCount
    return plan && new ShrinkSession(this.declared, plan, this.violation.property, this.options)
  }

  /** Returns the steered result, if there is one, and then the plain one. See `selectClearest`. */
  listResults({ steers = true } = {}): Shrunk[] {
    const plans = this.isAlreadyShrunk ? [this.context.original.plan] : this.finishPlan(steers)
    return plans.map((plan) => this.createResult(plan))
  }

  private createResult(plan: Plan): Shrunk {
    const { trials, original } = this.context
    const run = this.createRunner(plan).record(plan)
    const steering = readSteeringNote(run)
    return {
      property: trials.property,
      from: original.plan,
      plan,
      run,
      before: this.originalSize,
      after: this.measure(plan),
      trials: this.trialCount,
      minimal: this.isDone && !(this.isAlreadyShrunk && plan.steering?.isMinimal === false),
      ...(steering && { steering }),
    }
  }

  /** Minimizes the steps of the best plan's run. */
  private finishPlan(steers: boolean): Plan[] {
    this.best.dropRedundantEndTime()
    this.best.dropOverriddenPins()
    // Pins would hold in place the faults that shrinking had no time to remove.
    if (!steers || !this.isDone) return [this.best.plan]
    const { trials } = this.context
    const { stop = () => false, stopSteering = stop } = this.options
    const { fraction, min } = steeringBudget
    const budget = Math.max(min, fraction * trials.cost)
    const options = { budget, violation: this.violation, stop: stopSteering }
    const minimized = minimizeSteps(this.declared, this.best.plan, trials.property, options)
    this.steeringTrials = minimized.trials
    const [shortest, retimed] = [minimized.shortest, minimized.retimed].map((steered) => {
      // Steering copies messages, which a node that mutates them would notice.
      const run = steered && this.createRunner(steered.plan).run(steered.plan)
      return run && addSteeringNote(run, steered.steering)
    })
    return [...(shortest ? [shortest] : []), retimed ?? this.best.plan]
  }

  /** A steered plan may have other parameters than the original. */
  private createRunner(plan: Plan): TrialRunner {
    const { property } = this.context.trials
    const { cache } = this.options
    return new TrialRunner(selectVariant(this.declared, plan), property).useCache(cache)
  }

  private measure(plan: Plan): PlanSize {
    return measurePlan(selectVariant(this.declared, plan), plan, this.messageCount)
  }
}
