import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import type { Run } from '../../simulation/simulation.ts'
import { selectVariant } from '../../simulation/swarm.ts'
import { Answers } from './answers.ts'
import { Control } from './control.ts'
import { type PlanSize, sizeOf } from './plan-size.ts'
import { calmLatencies, Shrinker } from './shrinker.ts'
import { Trials } from './trials.ts'

/** A failing plan with all taken away that the failure does not need. */
export interface Shrunk {
  readonly property: string
  /** What it was shrunk from: the plan that was given, or another of which less is left. */
  readonly from: Plan
  readonly plan: Plan
  /** The run of the plan, recorded. */
  readonly run: Run
  readonly before: PlanSize
  readonly after: PlanSize
  /** How many plans were tried. */
  readonly trials: number
  /** Whether every fault, operation, node and pin that is left was found to be necessary; false when stopped before. */
  readonly minimal: boolean
}

/** When to stop shrinking, whom to tell how far it is, and what else to begin with. */
export interface ShrinkOptions {
  /** Asked before each trial; true ends the shrinking with the best so far. */
  readonly stop?: () => boolean
  /** Where another thread can see that the runs go on (see `SimulationOptions`). */
  readonly vitals?: Int32Array
  /** Told after each success. */
  readonly progress?: (size: PlanSize, trials: number) => void
  /**
   * Further plans that violate the property, such as those of other seeds. They are asked for when much is left of the
   * first, and of all, the one that shrinks best is taken. It is told who says when to stop.
   */
  readonly others?: (stop: () => boolean) => readonly Plan[]
}

/** The shrinking of one plan. It can be interrupted, and comes to the same as in one go. */
export class Shrinking {
  /** Whether nothing more can go. */
  isDone = false
  private readonly scenario: Scenario
  private readonly whole: Plan
  private readonly property: string
  private readonly options: ShrinkOptions
  private readonly trials: Trials
  /** Of plans in which nothing goes wrong. */
  private readonly checks: Trials
  private readonly answers = new Answers()
  private readonly calm: readonly Micros[]
  /** How many messages are sent in the run of the whole plan. */
  private readonly messages: number
  private shrinker: Shrinker

  /** @throws UsageError when the plan does not violate the property. */
  constructor(scenario: Scenario, plan: Plan, property: string, options: ShrinkOptions) {
    const { vitals } = options
    scenario = selectVariant(scenario, plan)
    const first = new Trials(scenario, property, vitals).run(plan, { recordSent: true })
    if (first === null)
      throw new UsageError(
        `Expected a plan that violates '${property}', but in its run it holds; has the code changed since?`,
      )
    const { sent = [] } = first
    this.scenario = scenario
    this.whole = plan
    this.property = property
    this.options = options
    this.trials = new Trials(scenario, property, vitals)
    this.checks = new Trials(scenario, property, vitals, false)
    this.calm = calmLatencies(sent)
    this.messages = sent.length
    this.shrinker = this.begun(() => true)
  }

  /** How many plans were tried. */
  get count(): number {
    return this.trials.count
  }

  /** How much of the plan is left to read, a line for each thing. */
  get length(): number {
    const { faults, operations, pins } = this.sizeOf(this.shrinker.plan)
    return faults + operations + pins + (this.shrinker.plan.timers?.length ?? 0)
  }

  /** Goes on until nothing more can go, it is told to stop, or it has cost so much in all, in events. */
  goOn(most = Number.POSITIVE_INFINITY): void {
    const { trials, checks, answers, options } = this
    const { stop = () => false } = options
    if (this.isDone || trials.cost + checks.cost >= most) return
    answers.rewind()
    this.shrinker = this.begun(() => trials.cost + checks.cost >= most || stop())
    this.shrinker.shrink()
    this.isDone = !this.shrinker.isStopped && !stop()
  }

  outcome(): Shrunk {
    const { whole, property, trials, shrinker, isDone } = this
    shrinker.untoldEnd()
    const { plan } = shrinker
    return {
      property,
      from: whole,
      plan,
      run: trials.run(plan, { record: true })!,
      before: this.sizeOf(whole),
      after: this.sizeOf(plan),
      trials: trials.count,
      minimal: isDone,
    }
  }

  private begun(isToStop: () => boolean): Shrinker {
    const { scenario, whole, calm, trials, checks, answers, options } = this
    const control = new Control(whole, calm[0]!, checks)
    return new Shrinker(scenario, whole, calm, trials, control, answers, isToStop, (better) =>
      options.progress?.(this.sizeOf(better), trials.count),
    )
  }

  private sizeOf(plan: Plan): PlanSize {
    return sizeOf(this.scenario, plan, this.messages)
  }
}
