import { isNoFurtherOut } from '../../search/fault-model/fault-model.ts'
import type { TimedFault } from '../../simulator/faults/fault.ts'
import { getEndTime } from '../../simulator/faults/recovery.ts'
import {
  getNodeLocations,
  listPlanNodes,
  type Plan,
} from '../../simulator/simulation/scenario/plan.ts'
import type { Pin } from '../../simulator/simulation/transport/pinned-network.ts'
import { findShrinks } from '../plans/generated-operations.ts'
import { fewEntriesMax } from '../plans/plan-size.ts'
import {
  listFaultVariants,
  listSimplerOperations,
  listSimplerPins,
  listSimplerTimers,
} from '../plans/simplifications.ts'
import type { BestPlan, ShrinkContext } from './best-plan.ts'
import { TimerRanges } from './timer-ranges.ts'

/** Simplifies the values in a plan's entries, within the `FaultModel`. */
export class ValueSimplifier {
  private readonly context: ShrinkContext
  private readonly best: BestPlan

  constructor(context: ShrinkContext, best: BestPlan) {
    this.context = context
    this.best = best
  }

  /** Rounds times, shortens faults and simplifies pins. */
  simplifyValues(): void {
    const listFew = (entries: readonly unknown[]) =>
      entries.length > fewEntriesMax ? [] : entries.keys()
    for (const index of listFew(this.best.plan.faults))
      this.simplify(
        () => this.listSimplerFaults(index),
        (fault) => ({ ...this.best.plan, faults: this.best.plan.faults.with(index, fault) }),
      )
    for (const [node, operations] of Object.entries(this.best.plan.operations))
      for (const index of findShrinks(operations) ? [] : listFew(operations))
        this.simplify(
          () =>
            listSimplerOperations(this.best.plan.operations[node]![index]).filter((variant) =>
              this.context.faultModel.workload.allowsOperation(node, variant),
            ),
          (operation) => ({
            ...this.best.plan,
            operations: {
              ...this.best.plan.operations,
              [node]: this.best.plan.operations[node]!.with(index, operation),
            },
          }),
        )
    const pins = this.best.plan.network?.pins ?? []
    for (const index of pins.keys())
      this.simplify(
        () => {
          const pin = this.best.plan.network!.pins[index]!
          // Among many pins, rounding is not worth its trials. A needless copy would count as a fault.
          const isWorthTrying = ({ arrivals }: Pin) =>
            pins.length <= fewEntriesMax || arrivals.length < pin.arrivals.length
          return listSimplerPins(pin).filter(
            (variant) =>
              isWorthTrying(variant) && this.context.faultModel.allowsPinChange(pin, variant),
          )
        },
        (pin) => ({
          ...this.best.plan,
          network: {
            ...this.best.plan.network!,
            pins: this.best.plan.network!.pins.with(index, pin),
          },
        }),
      )
    this.simplifyTimers()
  }

  /** Excludes variants that end later than the original if faults must end. */
  private listSimplerFaults(index: number): TimedFault[] {
    const { faults } = this.best.plan
    const timed = faults[index]!
    const end = getEndTime(timed)
    const locations = getNodeLocations(this.context.scenario)
    return listFaultVariants(
      timed,
      listPlanNodes(this.context.scenario, this.best.plan),
      locations,
    ).filter(
      (variant) =>
        this.context.faultModel.allowsFaultChange(faults, index, variant) &&
        (getEndTime(variant) <= end || !this.best.mustEndFaults()),
    )
  }

  /** Rounds each fixed timer delay (`after`) within the range that its node asked for. */
  private simplifyTimers(): void {
    const { timers = [] } = this.best.plan
    const nodes = listPlanNodes(this.context.scenario, this.best.plan)
    if (timers.length === 0 || this.best.stop()) return
    const ranges = this.context.trialLog.replayOrCompute(() => {
      const recorder = new TimerRanges(timers, nodes)
      this.context.trials.run(this.best.plan, { timers: recorder })
      return timers.map((pin) => recorder.find(pin))
    })
    for (const [index, range] of ranges.entries())
      this.simplify(
        () => {
          const pin = this.best.plan.timers![index]!
          return listSimplerTimers(pin).filter(
            ({ after }) => range === undefined || isNoFurtherOut(after, pin.after, range),
          )
        },
        (timer) => ({ ...this.best.plan, timers: this.best.plan.timers!.with(index, timer) }),
      )
  }

  private simplify<Part>(simpler: () => readonly Part[], withPart: (part: Part) => Plan): void {
    while (!this.best.isStopped && simpler().some((part) => this.best.accept(withPart(part))));
  }
}
