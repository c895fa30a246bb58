// The second half of shrinking. The first leaves a plan with few faults, whose run may still have
// hundreds of steps. This half removes steps, by losing or holding back the messages that the failure
// does not need. It then removes the pins that make no difference, and separates the disturbances that
// the bug needs from those that only shorten the run.

import { FaultModel } from '../../search/fault-model/fault-model.ts'
import { getSteeredEventCost } from '../../search/runs/run-costs.ts'
import { sumBy } from '../../simulator/data/collections.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { type Pin, toPin } from '../../simulator/simulation/transport/pinned-network.ts'
import { findShrinks } from '../plans/generated-operations.ts'
import { minimize } from '../plans/minimize.ts'
import { SilenceTest, supportsSteps } from '../trials/silence.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import { type RecordedSteps, recordSteps } from './record-steps.ts'
import {
  listLikelyRemovals,
  type Reduction,
  removeChunks,
  removeWithMessages,
} from './reduce-steps.ts'
import { removeReplaceableEntries } from './replaceable-entries.ts'
import { ShortestRun, type StepWork } from './shortest-run.ts'
import { sliceSteps } from './slice.ts'
import {
  listEarlierStarts,
  listFaultRemovals,
  listLaterStarts,
  listOperationRemovals,
  listShorterFaults,
  listShorterPauses,
  listSmallerSizes,
} from './smaller-inputs.ts'
import { type Steering, toSteering } from './steering.ts'
import { isExpressibleAsSteps, type Step, type StepList } from './step.ts'

interface MinimizerOptions {
  /** The work in events that may be done without removing any step. */
  readonly budget: number
  /** See `supportsSteps`. */
  readonly violation?: Violation
  readonly stop: () => boolean
}

/** A run of this many steps is easily read whole, so no pin is added to shorten it. */
const readableLength = 24
/** The same holds for a longer run with a slice and a number of pins up to these. */
const readableSliceLength = 16
const readablePinCount = 3
/** The work for that slice, in events. */
const sliceBudget = 30_000
/** Another round follows only if less than this fraction of the steps remains. */
const progressFraction = 0.95
/** Each removed step adds to the budget, so that work goes where it has an effect. In events. */
const budgetPerStep = 1_000
const budgetMax = 400_000
/** The fractions of the budget by which the removal of steps, and then that of pins, must end. */
const shorteningShare = 0.85
const tidyingShare = 1

interface SteeredPlan {
  readonly plan: Plan
  readonly steering: Steering
}

/** Plans with the same failure. Each is absent if it would be no shorter than the given one. */
interface MinimizedSteps {
  /** The shortest run, which may have further faults and pins. */
  readonly shortest?: SteeredPlan
  /** The given plan with its operations at other times. */
  readonly retimed?: SteeredPlan
  readonly trials: number
}

/** Returns no plan if the run does not consist of steps. */
export function minimizeSteps(
  declared: Scenario,
  plan: Plan,
  property: string,
  options: MinimizerOptions,
): MinimizedSteps {
  const scenario = restrictToProperty(selectVariant(declared, plan), property)
  if (!supportsSteps(scenario, options.violation) || options.stop()) return { trials: 0 }
  const start = recordSteps(scenario, pinNetwork(scenario, plan))
  if (start === null || start.run.violations.length === 0) return { trials: 0 }
  const silence = new SilenceTest(scenario, start.plan, start.run.violations[0]!, {
    ...options,
    eventLimit: 10 * start.run.events + 1_000,
  })
  const hasShortSlice = () => {
    if (start.plan.network!.pins.length > readablePinCount) return false
    const slice = sliceSteps(scenario, start, { ...options, silence, budget: sliceBudget })
    return countSteps(slice ?? start.steps) <= readableSliceLength
  }
  const isLong = start.steps.length > readableLength && !hasShortSlice()
  if (!isLong && countOperations(plan) <= 1 && plan.parameters === undefined) return { trials: 0 }
  const minimizer = new StepMinimizer(declared, property, start, isLong, silence, options)
  const retimed = minimizer.retimeOperations()
  const givenVariant = minimizer.best
  const shortest = minimizer.shorten()
  const hasSmallerInputs =
    countOperations(shortest.plan) < countOperations(plan) ||
    shortest.plan.parameters !== plan.parameters
  const isShorter = hasSmallerInputs || (isLong && shortest !== retimed)
  return {
    ...(isShorter && { shortest: minimizer.finish(minimizer.best, shortest) }),
    ...(isLong && retimed !== start && { retimed: minimizer.finish(givenVariant, retimed) }),
    trials: minimizer.work.trials,
  }
}

/** The first half keeps a random network if hardly any of its pins could be removed. */
function pinNetwork(scenario: Scenario, plan: Plan): Plan {
  if (plan.network !== undefined) return plan
  const { sent = [] } = simulate(scenario, { plan, recordSent: true })
  const { links } = new FaultModel(scenario)
  return {
    ...plan,
    network: links.createNetwork(links.computeMedianLatency(sent), sent.map(toPin)),
  }
}

function countSteps(steps: readonly Step[]): number {
  return steps.filter(({ kind }) => kind !== 'boot').length
}

function countOperations({ operations }: Plan): number {
  return sumBy(Object.values(operations), ({ length }) => length)
}

function isOnlyPartition({ faults }: Plan, index: number): boolean {
  return faults.every(({ fault }, other) => (fault.type === 'partition') === (other === index))
}

const isTimeout = ({ kind }: Step) => kind === 'timeout'
const isRemoteDelivery = ({ from, node }: Step) => from !== node

class StepMinimizer {
  readonly work: StepWork
  private readonly declared: Scenario
  private readonly property: string
  private readonly options: MinimizerOptions
  /** Whether the plan with the fewest faults loses, delays or duplicates any message. */
  private readonly needsDisturbance: boolean
  /** If not, only the inputs are reduced, and no loss is added. */
  private readonly isLong: boolean
  /** Only the arbitrary that generated their operations knows which lists are valid. */
  private readonly generatedClients: readonly string[]
  private readonly silence: SilenceTest
  private readonly startLength: number
  best: ShortestRun

  constructor(
    declared: Scenario,
    property: string,
    start: RecordedSteps,
    isLong: boolean,
    silence: SilenceTest,
    options: MinimizerOptions,
  ) {
    const { plan } = start
    this.declared = declared
    this.property = property
    this.isLong = isLong
    this.silence = silence
    this.startLength = start.steps.length
    this.generatedClients = Object.keys(plan.operations).filter((id) =>
      findShrinks(plan.operations[id]!),
    )
    this.options = options
    this.work = { cost: 0, trials: 0 }
    this.best = this.createShortestRun(start, plan, silence)
    this.needsDisturbance =
      plan.faults.some(({ fault }) => isExpressibleAsSteps(fault)) ||
      plan.network!.pins.some((pin) => this.best.faultModel.links.isDisturbance(pin))
  }

  /** Changes when operations start. That adds no pin, so even a small gain is worth keeping. */
  retimeOperations(): RecordedSteps {
    this.startOperationsEarlier()
    this.skipRetries()
    return this.best.current
  }

  shorten(): RecordedSteps {
    while (!this.isSpent(shorteningShare) && this.best.canSteer()) {
      const { length } = this.best.current.steps
      const hasProgressed = () => this.best.current.steps.length < progressFraction * length
      this.reduceFaults()
      this.reduceSize()
      this.removeExchanges()
      this.reduceOperations()
      if (!hasProgressed()) this.removeDetours()
      if (!hasProgressed()) break
    }
    this.reduceSize()
    return this.best.current
  }

  /** Tidies the plan of a run in one variant, and finds out which of its entries the bug needs. */
  finish(variant: ShortestRun, recorded: RecordedSteps): SteeredPlan {
    variant.current = recorded
    this.removePins(variant)
    const steering = toSteering(removeReplaceableEntries(variant, this.options))
    return { plan: variant.current.plan, steering }
  }

  /** Removes the pins and the network faults without which the run is no longer. */
  private removePins(best: ShortestRun): void {
    const stop = () => this.isSpent(tidyingShare)
    const { length } = best.current.steps
    const accept = (plan: Plan) => best.tryPlan(plan, ({ steps }) => steps.length <= length)
    // A partition may have lost its effect, now that fewer messages are sent.
    for (const timed of best.current.plan.faults) {
      const { plan } = best.current
      if (isExpressibleAsSteps(timed.fault) && !stop())
        accept({ ...plan, faults: plan.faults.filter((other) => other !== timed) })
    }
    const { until: _, ...endless } = best.current.plan
    if (best.current.run.violations[0]!.node !== null) accept(endless)
    const { draws, ...undrawn } = best.current.plan
    if (draws !== undefined) accept(undrawn)
    const { timers = [], ...untimed } = best.current.plan
    minimize(
      timers,
      (kept) => accept(kept.length > 0 ? { ...untimed, timers: kept } : untimed),
      stop,
    )
    const { plan } = best.current
    const withPins = (kept: readonly Pin[]) => ({
      ...plan,
      network: { ...plan.network!, pins: kept },
    })
    const { pins } = plan.network!
    // Without a loss there is usually another step, so the other pins are tried first.
    const fixed = pins.filter((pin) => best.faultModel.links.isDisturbance(pin))
    minimize(
      pins.filter((pin) => !fixed.includes(pin)),
      (kept) => accept(withPins(pins.filter((pin) => fixed.includes(pin) || kept.includes(pin)))),
      stop,
    )
    if (length <= readableLength)
      minimize(best.current.plan.network!.pins, (kept) => accept(withPins(kept)), stop, 1)
  }

  /** A timeout goes with the exchange that it starts, and what follows may then occur sooner. */
  private removeExchanges(): void {
    const { best } = this
    const without = (removed: readonly Step[]) => ({
      steps: removeWithMessages(best.current.steps, removed),
    })
    if (best.mayAddLosses) this.tryEach(listLikelyRemovals(best.current.steps).map(without))
    this.removeSteps(isTimeout, (removed) => best.tryList(without(removed)))
    this.removeSteps(isRemoteDelivery, (removed) => best.tryList(without(removed), ['recorded']))
  }

  /** Removes steps but not their successors, which other messages may then cause. */
  private removeDetours(): void {
    const { best } = this
    const tryWithout = (removed: readonly Step[]) => {
      const steps = best.current.steps.filter((step) => !removed.includes(step))
      return best.tryList({ steps }, ['hurried'])
    }
    // Steps that can only go together are often adjacent at their node, or else in the run.
    const isChosen = (step: Step) => isTimeout(step) || isRemoteDelivery(step)
    for (const node of new Set(best.current.steps.map((step) => step.node)))
      this.removeSteps((step) => step.node === node && isChosen(step), tryWithout)
    if (best.current.steps.length > readableLength) this.removeSteps(isChosen, tryWithout)
  }

  private removeSteps(select: (step: Step) => boolean, tryWithout: Reduction['tryWithout']): void {
    const { best } = this
    if (!best.mayAddLosses) return
    const list = () => best.current.steps.filter(select)
    removeChunks({ list, tryWithout, stop: () => this.isSpent(shorteningShare) })
  }

  private reduceFaults(): void {
    const { best } = this
    const { plan } = best.current
    // One partition explains more than the many losses that would replace it.
    const faults = plan.faults.filter(
      ({ fault }) => fault.type === 'partition' || !isExpressibleAsSteps(fault),
    )
    this.tryEach([{ plan: { ...plan, faults } }])
    for (let count = Infinity; count > 0; count--) {
      count = Math.min(count, best.current.plan.faults.length)
      if (count === 0) return
      // Otherwise losses could take the place of a crash, which explains more.
      const mayGo = this.needsDisturbance && !isOnlyPartition(best.current.plan, count - 1)
      if (mayGo && this.tryEach(listFaultRemovals(best.current, count - 1))) continue
      this.tryEach(listShorterFaults(best.current, count - 1, best.faultModel))
    }
  }

  /** Losses in an idle period would cause timeouts that have nothing to do with the bug. */
  private startOperationsEarlier(): void {
    const { best } = this
    const isShorter = ({ steps }: RecordedSteps) => steps.length < best.current.steps.length
    for (const client of Object.keys(best.current.plan.operations))
      if (!this.generatedClients.includes(client))
        for (const plan of listEarlierStarts(best.faultModel, best.current.plan, client))
          if (this.options.stop() || best.tryPlan(plan, isShorter)) break
  }

  /** A client that starts before there is a leader asks one server after another until there is. */
  private skipRetries(): void {
    const { best } = this
    const isShorter = ({ steps }: RecordedSteps) => steps.length < best.current.steps.length
    for (const [client, { length }] of Object.entries(best.current.plan.operations))
      if (this.isLong && !this.generatedClients.includes(client))
        for (let index = length - 1; index >= 0; index--)
          for (const plan of listLaterStarts(best.current, client, index)) {
            if (!this.silence.allowsWaiting() || this.isSpent(shorteningShare)) return
            if (best.tryPlan(plan, isShorter)) break
          }
  }

  private reduceOperations(): void {
    const { best } = this
    for (const [client, { length }] of Object.entries(best.current.plan.operations))
      if (!this.generatedClients.includes(client))
        for (let index = length - 1; index >= 0; index--)
          if (!this.tryEach(listOperationRemovals(best.current, client, index)))
            this.tryEach(listShorterPauses(best.current, client, index, best.faultModel))
  }

  private reduceSize(): void {
    const { current } = this.best
    if (this.generatedClients.length > 0) return
    for (const list of listSmallerSizes(this.declared, this.property, current)) {
      if (this.options.stop()) return
      const smaller = this.createShortestRun(current, list.plan)
      const hasValidFaults = list.plan.faults.every(
        (timed) => smaller.faultModel.judgeFault(timed, list.plan.seed) === 'allowed',
      )
      if (!hasValidFaults || !smaller.tryList(list)) continue
      this.best = smaller
      return
    }
  }

  private createShortestRun(start: RecordedSteps, plan: Plan, silence?: SilenceTest): ShortestRun {
    const scenario = restrictToProperty(selectVariant(this.declared, plan), this.property)
    return new ShortestRun(scenario, start, plan, this.work, this.isLong, silence)
  }

  /** Adopts the first of the changes that gives a smaller run. */
  private tryEach(changes: Iterable<Partial<StepList>>): boolean {
    for (const change of changes) {
      if (this.isSpent(shorteningShare)) return false
      if (this.best.tryList(change)) return true
    }
    return false
  }

  private get spentShare(): number {
    const removed = this.startLength - this.best.current.steps.length
    const budget = Math.min(budgetMax, this.options.budget + budgetPerStep * removed)
    return (this.work.cost * getSteeredEventCost(this.declared)) / budget
  }

  private isSpent(share: number): boolean {
    return this.spentShare >= share || this.options.stop()
  }
}
