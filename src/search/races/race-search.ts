// Finds races that need several delays, by changing one thing in a run that it has seen: it reverses
// two conflicting calls, delays a message for long, or drops one. A passing run is kept for further
// changes if a task saw new results, or conflicting requests came in a new order.
//
// The runs depend only on the search's number, which is in their seed labels. A budget merely ends
// the sequence, so the label alone finds a failure again.

import { groupBy, partitionPoint } from '../../simulator/data/collections.ts'
import { isServiceFaults } from '../../simulator/faults/service-faults.ts'
import { Random } from '../../simulator/kernel/random.ts'
import { ServiceModel } from '../../simulator/simulation/calls/service-model.ts'
import { hasAcceptedViolation } from '../../simulator/simulation/faults/fault-log.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import { addCallFaults, createBasePlan, throttleLoops } from '../runs/base-plan.ts'
import { formatRaceSeed } from '../runs/run-kinds.ts'
import { ChangeQueue, hashChange } from './change-queue.ts'
import { applyChange, type Change, findCorrection, listChanges } from './changes.ts'
import { listEarlyTimerPlans } from './early-timers.ts'
import { FaultSet, type PlacedFault } from './fault-set.ts'
import { LateBodies } from './late-bodies.ts'
import { listTransfers, type Transfer } from './transfers.ts'

/** Runs are planned this far ahead, whatever the number of jobs, so that jobs can share them. */
const lookahead = 4
/** One in this many runs has no faults and a new seed, for other latencies and random values. */
const newSeedInterval = 12
/** A run with a late body follows each `interval` others, and `atEnd` more follow the last. */
const lateBodyRuns = { interval: 12, atEnd: 4 }
/** A search ends if this many seeds have offered no change. */
const firstSeedsMax = 8
/** These bound the memory of a search, and the time to repeat it. */
const runsMax = 500
const keptTransfersMax = 200_000
/** A run with this many more calls than those without faults has polled for long, and is not kept. */
const callGrowthMax = { factor: 4, calls: 20 }

interface Trial {
  readonly plan: Plan
  readonly base: Plan
  readonly models: readonly ServiceModel[]
  readonly placed: readonly PlacedFault[]
  readonly depth: number
  /** The change to correct if it falls short. A correction has none. */
  readonly change?: Change
}

export class RaceSearch {
  private readonly scenario: Scenario
  private readonly number: number
  private readonly random: Random
  private readonly queue: ChangeQueue
  private readonly lateBodies = new LateBodies()
  private readonly upcoming: Trial[] = []
  private readonly knownPlans = new Set<string>()
  private readonly knownBehaviours = new Set<number>()
  /** The runs with early timers or a late body. They come next, and are not changed further. */
  private readonly leafPlans: Plan[] = []
  private seedCount = 0
  private runCount = 0
  private keptTransfers = 0
  private baselineCallsMax = 0

  constructor(scenario: Scenario, number: number) {
    this.scenario = scenario
    this.number = number
    this.random = new Random(`${formatRaceSeed(number)}/changes`)
    this.queue = new ChangeQueue(this.random)
    this.planNewSeed()
  }

  get isFinished(): boolean {
    return this.queue.isEmpty && this.upcomingPlans.length === 0
  }

  /** A finished search may have tried only a sample of the late bodies. */
  get hasUntriedChanges(): boolean {
    return !this.isFinished || !this.lateBodies.isEmpty
  }

  /** The plans of the next runs. The search has ended if there are none. */
  get upcomingPlans(): Plan[] {
    return [...this.leafPlans, ...this.upcoming.map(({ plan }) => plan)]
  }

  /** @param execute Runs a plan with `recordCalls: 'with-causes'`. */
  runNext(execute: (plan: Plan) => Run): Run {
    if (this.leafPlans.length > 0) return execute(this.leafPlans.shift()!)
    const trial = this.upcoming.shift()!
    const run = execute(trial.plan)
    this.runCount++
    if (run.verdict === 'passed' && !hasAcceptedViolation(run.acceptedFailures))
      this.observe(trial, run)
    this.planAhead()
    if (this.runCount === 1)
      this.leafPlans.push(...listEarlyTimerPlans(this.scenario, this.number, trial.models, run))
    const { interval, atEnd } = lateBodyRuns
    const count = this.upcoming.length === 0 ? atEnd : Number(this.runCount % interval === 0)
    this.leafPlans.push(...this.lateBodies.take(count))
    return run
  }

  private observe({ base, models, placed, depth, change }: Trial, run: Run): void {
    const calls = run.calls!.filter(({ protocol }) => protocol !== 'timer')
    if (depth === 0) this.baselineCallsMax = Math.max(this.baselineCallsMax, calls.length)
    if (calls.length > callGrowthMax.factor * this.baselineCallsMax + callGrowthMax.calls) return
    const { sent, arrived } = listTransfers(calls)
    const effective = placed
      .filter(({ fault }) => run.callFaults!.includes(fault))
      .map((each) => ({
        ...each,
        target: sent.find((transfer) => transfer.isTargetOf(each.fault))!,
      }))
    const parent = {
      base: depth === 0 ? throttleLoops(this.scenario, base, run) : base,
      faults: new FaultSet(models, effective),
      arrived,
      depth,
    }
    const changes = listChanges(parent)
    const correction = change && findCorrection(change, changes)
    if (correction) this.planChange(correction, 'correction')
    const behaviour = hashBehaviour(sent, changes) ^ hashOvertakenWork(sent, run.calls!)
    if (this.knownBehaviours.has(behaviour)) return
    this.knownBehaviours.add(behaviour)
    this.keptTransfers += sent.length
    this.queue.add(changes, sent)
    this.lateBodies.add(parent)
  }

  private planAhead(): void {
    const { upcoming, queue } = this
    // The first seeds may have no calls, or end in a known failure.
    if (queue.isEmpty && this.knownPlans.size === 0 && this.seedCount < firstSeedsMax)
      this.planNewSeed()
    while (upcoming.length < lookahead && !queue.isEmpty) {
      const position = this.runCount + upcoming.length
      if (position >= runsMax || (position > lookahead && this.keptTransfers > keptTransfersMax))
        return
      if (position % newSeedInterval === 0) this.planNewSeed()
      else this.planChange(...queue.take())
    }
  }

  private planNewSeed(): void {
    const base = createBasePlan(this.scenario, formatRaceSeed(this.number, this.seedCount++))
    const variant = selectVariant(this.scenario, base)
    const models = variant.faults
      .filter(isServiceFaults)
      .map(({ service }) => new ServiceModel(variant, service))
    this.upcoming.push({ plan: base, base, models, placed: [], depth: 0 })
  }

  private planChange(change: Change, attempt: 'first' | 'later' | 'correction'): void {
    const changed = applyChange(change, attempt === 'first', this.random)
    if (changed === null) return
    const { models, placed } = changed
    const { base, depth } = change.parent
    const faults = placed.map(({ fault }) => fault)
    const key = JSON.stringify([base.seed, faults])
    if (this.knownPlans.has(key)) return
    this.knownPlans.add(key)
    this.upcoming.push({
      plan: addCallFaults(base, faults),
      base,
      models,
      placed,
      ...(attempt === 'correction' ? { depth } : { depth: depth + 1, change }),
    })
  }
}

/** Equal for runs in which each task sees the same, and conflicting requests have the same order. */
function hashBehaviour(transfers: readonly Transfer[], changes: readonly Change[]): number {
  const hashes = new Set(transfers.map(({ history }) => history))
  for (const change of changes)
    if (change.kind === 'conflict' || change.kind === 'ordered')
      hashes.add(hashChange(change, 'history'))
  return [...hashes].reduce((sum, hash) => (sum + hash) | 0, 0)
}

/** A process's own work shares memory with its timers, so it matters which work they overtake. */
function hashOvertakenWork(transfers: readonly Transfer[], calls: readonly Call[]): number {
  // Calls are in the order of sending, so the timers of each node are sorted by time.
  const timersByNode = groupBy(
    calls.filter(({ protocol }) => protocol === 'timer'),
    ({ from }) => from,
  )
  const isOvertaken = ({ call, part, arrivedAt }: Transfer) => {
    if (part.heldFor === undefined) return false
    const timers = timersByNode.get(call.from) ?? []
    const next = timers[partitionPoint(timers, ({ request }) => request.at <= part.at)]
    return next !== undefined && next.request.at < arrivedAt
  }
  return transfers.filter(isOvertaken).reduce((sum, { history }) => (sum + history) | 0, 0)
}
