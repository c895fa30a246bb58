import { equal } from '../../simulator/data/equal.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import {
  findShrinks,
  followFirstShrinks,
  listShrinks,
  type Operations,
  type ShrinkGoal,
} from '../plans/generated-operations.ts'
import { keepStartTimes, type TimedOperation, timeOperations } from '../plans/idle-operations.ts'
import { minimize } from '../plans/minimize.ts'
import { fewEntriesMax } from '../plans/plan-size.ts'
import type { BestPlan, ShrinkContext } from './best-plan.ts'
import { FaultAligner } from './fault-alignment.ts'

/** The most shrinks between two runs. Only runs use the budget, and shrinks may be endless. */
const strideMax = 128

/** Shrinks the clients' operations, and keeps each fault on the call that it hit. */
export class OperationShrinker {
  private readonly context: ShrinkContext
  private readonly best: BestPlan
  private readonly aligner: FaultAligner
  /** How many operations each client had after `removeIdle`. */
  private readonly busyCounts = new Map<string, number>()

  constructor(context: ShrinkContext, best: BestPlan) {
    this.context = context
    this.best = best
    this.aligner = new FaultAligner(context)
  }

  /**
   * Removes the operations that were needed only to bring a call to its fault. Returns whether
   * there were any.
   */
  removeBeforeFaults(): boolean {
    const { best } = this
    const { plan } = best
    const stop = () => !this.aligner.canAlign(best.plan) || best.stop()
    for (const [client, operations] of Object.entries(plan.operations))
      if (operations.length > 0 && findShrinks(operations) === undefined && !stop())
        minimize(operations, (subset) => this.accept(client, subset), stop)
    return best.plan !== plan
  }

  /** Removes the many operations that only pass the time, and lets their client wait instead. */
  removeIdle(): void {
    const { best, busyCounts } = this
    const { control, trialLog, trials } = this.context
    for (const [client, all] of Object.entries(best.plan.operations)) {
      const isNew = all.length <= (busyCounts.get(client) ?? Infinity) / 2
      if (!isNew || all.length <= fewEntriesMax || findShrinks(all) || best.stop()) continue
      const { plan } = best
      const timed = trialLog.replayOrCompute(() => {
        const run = trials.run(plan)
        const found = run && timeOperations(all, client, run.history)
        return found?.length && control.silence.allowsWaiting() ? found : null
      })
      // Idle operations come in long stretches, so a series of rejections ends the search.
      let rejections = 0
      const accept = (kept: readonly TimedOperation[]) => {
        const operations = { ...plan.operations, [client]: keepStartTimes(kept) }
        rejections = best.accept({ ...plan, operations }) ? 0 : rejections + 1
        return rejections === 0
      }
      if (timed !== null)
        minimize(timed, accept, () => rejections > 2 * fewEntriesMax || best.stop())
      busyCounts.set(client, best.plan.operations[client]!.length)
    }
  }

  /**
   * Fewer operations can make a longer run, as when a suite's closing check has to make the read
   * that fails. So this comes last, and goes by the events of the run.
   */
  takeShortcuts(): void {
    const { best } = this
    const { listShortcuts, trials, trialLog } = this.context
    if (listShortcuts === undefined) return
    const countEvents = (plan: Plan) =>
      best.stop() ? null : trialLog.replayOrCompute(() => trials.findViolation(plan)?.event ?? null)
    const acceptFirst = (client: string, candidates: readonly Operations[], savingMin: number) => {
      const eventsMax = (countEvents(best.plan) ?? 0) - savingMin
      return candidates.some((operations) => {
        const plan = { ...best.plan, operations: { ...best.plan.operations, [client]: operations } }
        return (countEvents(plan) ?? Infinity) <= eventsMax && best.accept(plan)
      })
    }
    for (const client of Object.keys(best.plan.operations)) {
      const getOperations = () => best.plan.operations[client]!
      const listRemovals = () => getOperations().map((_, index, all) => all.toSpliced(index, 1))
      while (getOperations().length > 0 && acceptFirst(client, listShortcuts(getOperations()), 1))
        while (acceptFirst(client, listRemovals(), 0));
    }
  }

  /** Follows the shrinks of arbitraries: either those that shorten a list, or the others. */
  shrinkGenerated(goal: ShrinkGoal): void {
    for (const client of Object.keys(this.best.plan.operations)) {
      let wasFirst = false
      for (;;) {
        const index = this.acceptFirstShrink(client, goal)
        if (index === null) break
        if (goal === 'values' && index === 0 && wasFirst) this.skipAhead(client)
        wasFirst = index === 0
      }
    }
  }

  /** Returns the index of the shrink that was accepted. */
  private acceptFirstShrink(client: string, goal: ShrinkGoal): number | null {
    let index = 0
    for (const smaller of listShrinks(this.best.plan.operations[client]!, goal)) {
      if (this.best.isStopped) break
      if (this.accept(client, smaller.create())) return index
      index++
    }
    return null
  }

  /**
   * An arbitrary simplifies one value at a time, and most values of a long list do not matter. So
   * its first shrink is taken 2, 4, 8… times before the next run. No later shrink may be taken
   * untried, because the arbitrary would conclude that those before it pass.
   */
  private skipAhead(client: string): void {
    const { best } = this
    for (let stride = 2; !best.stop(); stride = Math.min(2 * stride, strideMax)) {
      const { plan } = best
      const smaller = followFirstShrinks(plan.operations[client]!, stride)
      const candidate = { ...plan, operations: { ...plan.operations, [client]: smaller } }
      if (equal(candidate, plan) || !best.accept(candidate)) return
    }
  }

  private accept(client: string, operations: Operations): boolean {
    const { best, aligner } = this
    const { plan } = best
    const candidate = { ...plan, operations: { ...plan.operations, [client]: operations } }
    // A mapped arbitrary may shrink to an equal list, which has other shrinks.
    if (equal(candidate, plan)) best.plan = candidate
    if (best.accept(candidate)) return true
    const isIdle = Object.values(candidate.operations).every(({ length }) => length === 0)
    if (isIdle || !aligner.canAlign(plan) || best.stop()) return false
    return aligner.listAligned(plan, candidate, client).some((aligned) => best.accept(aligned))
  }
}
