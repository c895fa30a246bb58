// Shortens a failure that comes late in its run. The early faults and operations of such a run matter
// only because they set the timing of the later ones, so none of them can be removed alone. This search
// removes whole periods instead: it draws a cut, splices what followed it to what preceded it, and
// keeps the result if that shows the same failure in fewer events.

import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { runOverheads } from '../../search/runs/run-costs.ts'
import { getOriginalSeed } from '../../search/runs/run-name.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { getEventCost } from '../../simulator/simulation/scenario/event-cost.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { ControlCheck } from '../trials/control-check.ts'
import { attemptTrial, TrialRunner } from '../trials/trial-runner.ts'
import { drawCut } from './cut.ts'
import { type RecordedDecisions, recordDecisions } from './recorded-decisions.ts'
import { SplicedRun } from './spliced-run.ts'

interface CutterOptions {
  readonly control: ControlCheck
  readonly stop: () => boolean
  readonly onImproved: (plan: Plan) => void
}

/** The search ends after the work of this many runs of the best plan without progress. */
const patience = 400
/** A cut is progress if at most this fraction of the events remains. */
const progressFraction = 0.95
/** The most work in events, unless that is less than `runsMin` runs of the original plan. */
const workMax = 600_000
const runsMin = 50
/** The earliest failing end of a history is found to within this fraction of its time. */
const endPrecision = 1 / 200

export class TimeCutter {
  private spliceCount = 0
  private spliceCost = 0
  private readonly violation: Violation
  private readonly options: CutterOptions
  private readonly faultModel: FaultModel
  private readonly trials: TrialRunner

  /** @param scenario The variant for the plan, restricted to the violated property. */
  constructor(scenario: Scenario, violation: Violation, options: CutterOptions) {
    this.violation = violation
    this.options = options
    this.faultModel = new FaultModel(scenario)
    this.trials = new TrialRunner(scenario, violation)
  }

  get trialCount(): number {
    return this.spliceCount + this.trials.count
  }

  /** Returns a plan with the same failure in fewer events; `null` if no period can go. */
  shorten(plan: Plan, random: Random): Plan | null {
    const original = this.confirm(plan)
    if (original === null) return null
    const { scenario } = this.faultModel
    const budget = Math.max(workMax / getEventCost(scenario), runsMin * original.events)
    let best = original
    let progressCost = this.cost
    const hasWorkLeft = () => this.cost < Math.min(budget, progressCost + patience * best.events)
    while (best.at > 0 && hasWorkLeft() && !this.options.stop()) {
      const shorter = attemptTrial(() => this.tryCut(best, random))
      if (shorter === null) continue
      if (shorter.events <= progressFraction * best.events) progressCost = this.cost
      best = shorter
      this.options.onImproved(best.plan)
    }
    return best === original ? null : best.plan
  }

  private get cost(): number {
    return this.spliceCost + this.trials.cost
  }

  private tryCut(source: RecordedDecisions, random: Random): RecordedDecisions | null {
    const { faultModel } = this
    const { control } = this.options
    this.spliceCount++
    this.spliceCost += runOverheads.spliced
    const mayAddLosses = !control.silence.failsBySilence()
    const drawn = drawCut(random, source.at)
    // Losses before and after the cut could join to one silence.
    const cut = mayAddLosses ? drawn : { ...drawn, hasFreshStart: true }
    const isRedrawn = cut.hasFreshStart || cut.matching === 'none'
    const { seed: recordedSeed, faults } = source.plan
    const seed = isRedrawn ? `${getOriginalSeed(recordedSeed)}~${this.spliceCount}` : recordedSeed
    const spliced = new SplicedRun(faultModel, source, cut, { seed, mayAddLosses })
    const { excessFaults } = spliced
    if (excessFaults > 0 && excessFaults > faultModel.countExcessFaults(faults)) return null
    const run = spliced.execute()
    this.spliceCost += run.events
    if (run.violations[0]?.property !== this.violation.property) return null
    const shorter = this.confirm(spliced.toPlan(run))
    const isBetter = shorter !== null && shorter.events < source.events
    return isBetter && control.allows(source, shorter) ? shorter : null
  }

  /** Records the run of a plan, if it shows the failure. */
  private confirm(plan: Plan): RecordedDecisions | null {
    const violation = this.findViolation(plan)
    if (violation === null) return null
    const { node, at } = violation
    const ended = node === null ? { ...plan, until: this.findEarliestEnd(plan, at) } : plan
    return recordDecisions(this.faultModel.scenario, ended)
  }

  /** A history is checked at the end of its run, which may be long after it has become invalid. */
  private findEarliestEnd(plan: Plan, end: Micros): Micros {
    let [passing, failing] = [0, end]
    while (failing - passing > Math.max(1, endPrecision * failing) && !this.options.stop()) {
      const until = Math.floor((passing + failing) / 2)
      if (this.findViolation({ ...plan, until }) === null) passing = until
      else failing = until
    }
    return failing
  }

  private findViolation(plan: Plan): Violation | null {
    const [violation] = this.trials.run(plan)?.violations ?? []
    return violation && this.options.control.hasSameWording(violation) ? violation : null
  }
}
