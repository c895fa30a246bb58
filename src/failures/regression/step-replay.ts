// Steers edited code by the steps of a saved failure. The runs go from the closest to the saved one to
// those that lose all unlisted messages. Each follows the list past steps that differ, and a failure
// counts only as an ordinary plan that the scenario allows now.

import { keepLinkRules } from '../../search/fault-model/pin-correction.ts'
import { ScenarioLimits } from '../../search/fault-model/scenario-limits.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { recordSteps } from '../steps/record-steps.ts'
import {
  decodeName,
  decodeStep,
  encodeName,
  encodeStep,
  type SavedSteps,
} from '../steps/saved-steps.ts'
import { sliceSteps } from '../steps/slice.ts'
import { SteeredRun, type SteeringOptions } from '../steps/steered-run.ts'
import { SteeringLimits } from '../steps/steering-limits.ts'
import { isExpressibleAsSteps, type StepList, type StepName } from '../steps/step.ts'
import { SilenceTest, supportsSteps } from '../trials/silence.ts'
import { findRenaming, measureProgress, type Progress } from './step-progress.ts'

/** A longer run is saved without its steps. */
const savedEventsMax = 1_500
/** The work for the slice of a saved list, in events. */
const sliceBudget = 20_000
/** How many latencies a step waits for its message, which may now take a detour. */
const detourLength = 8

/**
 * Returns the steps of a failing run; `undefined` unless steering by them reproduces its failure.
 * @param scenario The variant for the plan, restricted to the violated property.
 */
export function createSavedSteps(
  scenario: Scenario,
  { plan }: Pick<Run, 'plan'>,
): SavedSteps | undefined {
  const bounded = { ...scenario, events: Math.min(scenario.events, savedEventsMax + 1) }
  const recorded = supportsSteps(scenario) && recordSteps(bounded, plan)
  if (!recorded || recorded.run.events > savedEventsMax) return undefined
  const slice = sliceSteps(scenario, recorded, { budget: sliceBudget })
  if (!slice || slice.length === 0) return undefined
  const { run, steps, losses, names } = recorded
  const saved = {
    latency: plan.network?.latency ?? new ScenarioLimits(scenario).computeMedianLatency(run.sent!),
    taken: steps.map(encodeStep),
    losses: losses.map(encodeName),
    slice: slice.map(({ id }) => id),
    names,
  }
  const replay = new StepReplay(scenario, plan, run.violations[0]!.property, saved)
  return replay.findFailure() === null ? undefined : saved
}

export class StepReplay {
  /** How far the run got that came closest to the failure. */
  progress: Progress = { count: -1, isConclusive: false, reason: 'its steps cannot be followed' }
  /** Whether a failing run was rejected, because its added losses may make correct code fail too. */
  failsOnlyInSilence = false
  private readonly limits: SteeringLimits
  private readonly property: string
  private readonly slice: ReadonlySet<number>
  private readonly names: Set<string>
  private hasRenamings = false
  private list: StepList

  /** @param scenario The variant for the plan, restricted to the property. */
  constructor(scenario: Scenario, plan: Plan, property: string, saved: SavedSteps) {
    this.limits = new SteeringLimits(scenario)
    this.property = property
    this.slice = new Set(saved.slice)
    this.names = new Set(saved.names)
    const { declared } = this.limits
    this.list = {
      plan: { ...plan, network: declared.createNetwork(declared.clampLatency(saved.latency)) },
      steps: saved.taken.map(decodeStep),
      losses: saved.losses.map(decodeName),
    }
  }

  /** Returns an ordinary run with the failure, if steering finds one. */
  findFailure(): Run | null {
    const { plan, steps } = this.list
    const nodes = listPlanNodes(this.limits.scenario, plan)
    const gone = steps.flatMap(({ node, from }) => [node, from]).find((id) => !nodes.includes(id))
    if (gone !== undefined) {
      this.progress = { ...this.progress, reason: `the node ${gone} has gone` }
      return null
    }
    const faults = plan.faults.filter(
      (timed) => !isExpressibleAsSteps(timed.fault) || this.limits.declared.isScripted(timed),
    )
    const plans = faults.length < plan.faults.length ? [{ ...plan, faults }, plan] : [plan]
    for (const patience of [0, detourLength * plan.network!.latency])
      for (const disturbs of ['saved', 'known', 'all'] as const)
        for (const timing of ['recorded', 'earliest'] as const)
          for (const each of plans) {
            const run = this.follow(each, disturbs, { timing, patience })
            if (run !== null) return run
          }
    return null
  }

  /** @param disturbs The messages that may be lost or late: as saved, of known names, or all. */
  private follow(
    plan: Plan,
    disturbs: 'saved' | 'known' | 'all',
    options: Pick<SteeringOptions, 'timing' | 'patience'>,
  ): Run | null {
    const { limits, list, names } = this
    const saved = limits.listDisturbed(list)
    const steered = new SteeredRun(
      limits,
      { ...list, plan },
      {
        ...options,
        mayDisturb: ({ key, name }) =>
          disturbs === 'saved' ? saved.has(key) : disturbs === 'all' || names.has(name),
        eventsMax: this.eventsMax,
      },
    )
    if (this.fails(steered.execute())) return this.confirm(steered.toPlan(), disturbs !== 'saved')
    const renaming = findRenaming(list, steered.tracker, names)
    if (renaming !== undefined) {
      this.rename(...renaming)
      return this.follow(plan, disturbs, options)
    }
    const progress = measureProgress(list.steps, this.slice, steered, this.hasRenamings)
    if (progress.count > this.progress.count) this.progress = progress
    return null
  }

  private confirm(plan: Plan, hasAddedLosses: boolean): Run | null {
    const { limits, eventsMax } = this
    const { scenario } = limits
    const options = { recordSent: true }
    const steered = simulate(scenario, { ...options, plan })
    const isAllowed =
      limits.allowsPins(steered) &&
      limits.countExcessFaults(plan.faults) <= limits.countExcessFaults(this.list.plan.faults)
    if (!isAllowed) return null
    const corrected = keepLinkRules(scenario, plan)
    const run = corrected === plan ? steered : simulate(scenario, { ...options, plan: corrected })
    if (!this.fails(run)) {
      const reason = 'its steps still fail, but no plan was found that repeats their order'
      this.progress = { count: Infinity, isConclusive: false, reason }
      return null
    }
    const bounds = { eventLimit: eventsMax }
    const silence = new SilenceTest(scenario, corrected, run.violations[0]!, bounds)
    if (!hasAddedLosses || !silence.failsBySilence()) return run
    if (silence.allowsLosses() && new SteeringLimits(scenario, true).allowsPins(run)) return run
    this.failsOnlyInSilence = true
    return null
  }

  private get eventsMax(): number {
    return 10 * this.list.steps.length + 1_000
  }

  /** Sending to a node that shrinking has removed is not the saved bug. */
  private fails({ violations: [first] }: Run): boolean {
    return first?.property === this.property && first.unknownNode === undefined
  }

  private rename(old: StepName, name: string): void {
    const { plan, steps, losses } = this.list
    const apply = <Named extends StepName>(each: Named) =>
      each.kind === old.kind && each.name === old.name ? { ...each, name } : each
    this.list = { plan, steps: steps.map(apply), losses: losses.map(apply) }
    this.names.add(name)
    this.hasRenamings = true
  }
}
