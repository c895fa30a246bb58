// Decides which faults the systematic runs try, and in which order. Every call of the workload gets
// one fault, and every link gets every kind of fault, before any gets many.

import { increment, sortBy } from '../../simulator/data/collections.ts'
import { atCall, getActionSpan, isNodeAction } from '../../simulator/faults/call-fault.ts'
import type { CallFault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { type RankedMode, rareRank } from '../../simulator/simulation/calls/service-kinds.ts'
import type { CallFaultModel } from '../../simulator/simulation/calls/service-model.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import { listOverlappingCalls } from './call-overlaps.ts'
import {
  formatCall,
  formatSite,
  getLayer,
  groupBySite,
  identifyLink,
  identifySite,
  isDatabaseCall,
  isFromClient,
  isRead,
  listWorkload,
  spreadOverRun,
} from './call-sites.ts'
import { basicModes, failureModes, firstModes, lossModes, raceModes } from './failure-modes.ts'
import { TrialQueue } from './trial-queue.ts'

/** Why a call is failed, if it is not the workload's first of a site. `rank` multiplies the mode's. */
const stages = {
  /** The first call of a site that is not part of the workload. */
  startUp: { pool: 'startUp', rank: 1 },
  last: { pool: 'repeats', rank: 1 },
  /** The calls of a site between its first and its last. */
  middle: { pool: 'repeats', rank: 1.5 },
  /** A later call of a site, during which other calls are in flight than before. */
  overlap: { pool: 'overlaps', rank: 1 },
  /** A site that only a fault reveals. */
  recovery: { pool: 'pairs', rank: 1.5 },
  /** The first call of a node after its restart. */
  restart: { pool: 'pairs', rank: 2 },
  /** The same fault again, at the next call of the site. */
  retry: { pool: 'pairs', rank: 2.5 },
  /** A handshake that follows the loss of a connection. */
  reconnection: { pool: 'pairs', rank: 2.5 },
  /** Any other site that follows a lost request or reply. */
  following: { pool: 'pairs', rank: 5 },
} as const

export interface Trial {
  readonly stage: keyof typeof stages | 'workload'
  readonly mode: RankedMode
  readonly site: string
  /** The call, as the coverage lists it. */
  readonly label: string
  readonly fault: CallFault
  /** When the fault begins, in µs. */
  readonly at: Micros
  /** The first fault of a pair. */
  readonly parent: Trial | null
}

/** A site's further middle calls get few faults or none, unless they overlap others. */
const middleCallsMax = 2

const lateRequestModes = raceModes.filter(({ phase }) => phase === 'request')

/**
 * Each call to a service may have its own limit on retries, so this many on a link get an early long
 * outage. A database's client has one policy for all.
 */
const earlyOutagesMax = 4
/** So that every link has had one of them before any has two. */
const furtherOutageCost = 0.1

/** Puts a trial behind those that give a link a kind of fault that it has not had. */
const repeatedKindCost = 100

export class TrialPlanner {
  readonly queue = new TrialQueue<Trial>()
  /** The workload's sites to which some fault applies, with their texts. */
  readonly workloadSites = new Map<string, string>()
  /** The number of repeated calls, such as polls, for which no trial is planned. */
  omittedCount = 0
  /** The sites that have trials, so that a call of theirs is not taken for recovery. */
  knownSites = new Set<string>()
  private readonly scenario: Scenario
  private readonly models: readonly CallFaultModel[]
  /** Different modes, or calls that are sent together, may give the same run. */
  private readonly knownTrials = new Set<string>()

  constructor(scenario: Scenario, models: readonly CallFaultModel[]) {
    this.scenario = scenario
    this.models = models
  }

  /** @param calls Those of the run without faults. */
  addSingleFaults(calls: readonly Call[]): void {
    for (const model of this.models) for (const call of calls) model.observe?.(call)
    const workload = new Set(listWorkload(calls, this.scenario))
    const others = calls.filter((call) => !workload.has(call))
    const [workloadSites, otherSites] = [groupBySite([...workload]), groupBySite(others)]
    this.addWorkload(listFirstCalls(workloadSites))
    for (const [index, mode] of failureModes.entries())
      for (const call of spreadOverRun(listFirstCalls(otherSites), index))
        this.addTrials('startUp', call, [mode])
    const overlapping = new Set<Call>()
    for (const call of listOverlappingCalls([...workloadSites.values()]))
      if (this.addTrials('overlap', call, raceModes)) overlapping.add(call)
    const sites = sortBy(workloadSites, ([, [first]]) => Number(isRead(first!)))
    for (const [site, [, ...later]] of [...sites, ...otherSites]) {
      this.knownSites.add(site)
      if (later.length > 0) this.addTrials('last', later.at(-1)!, basicModes)
      for (const call of later.slice(0, -1).slice(0, middleCallsMax))
        this.addTrials('middle', call, basicModes)
    }
    for (const [site, [, ...later]] of sites)
      for (const call of later.slice(middleCallsMax, -1)) {
        const isPlanned = this.addRepeatedWrite(call) || overlapping.has(call)
        if (!isPlanned && this.workloadSites.has(site)) this.omittedCount++
      }
  }

  /**
   * @param calls Those of the passing run of `parent`.
   * @param pairsAllSites Whether a loss is also paired with each unrelated site that follows it.
   */
  addPairs(parent: Trial, calls: readonly Call[], pairsAllSites = true): void {
    const { stage, mode, at, fault } = parent
    if (stage !== 'workload' && stage !== 'startUp') return
    const later = calls.filter(({ request }) => request.at > at)
    if (fault.action.type === 'kill' && mode.target === 'from') {
      const first = later.find((call) => call.from === fault.from && getLayer(call) === 0)
      if (first !== undefined) this.addTrials('restart', first, [mode], parent)
    }
    const isLoss = mode.kind === 'drop' || mode.kind === 'close'
    for (const [site, [call]] of groupBySite(later)) {
      if (!this.knownSites.has(site)) {
        if (this.addTrials('recovery', call!, basicModes, parent)) this.knownSites.add(site)
      } else if (site === parent.site && basicModes.includes(mode))
        this.addTrials('retry', call!, [mode], parent)
      else if (isLoss && call!.isHandshake) this.addTrials('reconnection', call!, [mode], parent)
      else if (mode.kind === 'drop' && pairsAllSites)
        this.addTrials('following', call!, firstModes, parent)
    }
  }

  private addWorkload(calls: readonly Call[]): void {
    const { queue, workloadSites } = this
    const counts = new Map<string, number>()
    for (const [index, mode] of failureModes.entries())
      for (const call of spreadOverRun(calls, index))
        for (const trial of this.createTrials('workload', call, mode, null)) {
          const { kind, rank, isLongOutage } = mode
          const link = identifyLink(call)
          const nthOfMode = increment(counts, `${link} ${index}`)
          const nthOfKind = isLongOutage ? nthOfMode : increment(counts, `${link} ${kind}`)
          const isOfClient = isFromClient(call, this.scenario)
          const earlyMax = isLongOutage && !isDatabaseCall(call) ? earlyOutagesMax : 1
          if (!workloadSites.has(trial.site)) {
            workloadSites.set(trial.site, formatSite(call))
            // Links take turns, so that one with many calls does not hold up the others.
            queue.add('calls', isOfClient ? nthOfMode / 2 : nthOfMode, trial)
          } else if (nthOfKind <= earlyMax)
            queue.add('links', rank + (nthOfKind - 1) * furtherOutageCost, trial)
          else {
            const cost = rank * rank * (nthOfMode + 1) * (isRead(call) ? 2 : 1)
            queue.add(rank >= rareRank ? 'rare' : 'links', repeatedKindCost + cost, trial)
          }
        }
  }

  /**
   * A write gets a lost reply and a lost request. Where losses are not allowed, as under `races()`,
   * it is delayed, because a call that follows it soon may then overtake it.
   */
  private addRepeatedWrite(call: Call): boolean {
    if (!call.expectsReply || isRead(call)) return false
    return (
      this.addTrials('middle', call, lossModes) || this.addTrials('middle', call, lateRequestModes)
    )
  }

  /** Returns whether any mode applies. */
  private addTrials(
    stage: keyof typeof stages,
    call: Call,
    modes: readonly RankedMode[],
    parent: Trial | null = null,
  ): boolean {
    const { pool, rank } = stages[stage]
    const trials = modes.flatMap((mode) => this.createTrials(stage, call, mode, parent))
    for (const trial of trials) {
      const group = `${stage} ${failureModes.indexOf(trial.mode)}`
      this.queue.addToGroup(pool, group, rank * trial.mode.rank, trial)
    }
    return trials.length > 0
  }

  private createTrials(
    stage: Trial['stage'],
    call: Call,
    mode: RankedMode,
    parent: Trial | null,
  ): Trial[] {
    const phase = call.reply === null ? 'request' : mode.phase
    const at = call[phase]!.at + (mode.after ?? 0)
    return this.models.flatMap((model) => {
      const action = model.createAction(call, { ...mode, phase })
      if (action === null) return []
      const fault = {
        ...atCall(call, phase, action, mode.after).fault,
        ...(mode.before && { before: true }),
      }
      const key = JSON.stringify([parent?.fault, identifyEffect(fault, call, at)])
      if (this.knownTrials.has(key) || (parent && !mayFollow(parent, fault, at, model))) return []
      this.knownTrials.add(key)
      return { stage, mode, site: identifySite(call), label: formatCall(call), fault, at, parent }
    })
  }
}

function listFirstCalls(sites: ReadonlyMap<string, readonly Call[]>): Call[] {
  return [...sites.values()].map(([first]) => first!)
}

/** Calls that are sent together share a delay or silence, but their connection can end at each. */
function identifyEffect(fault: CallFault, { connection }: Call, at: Micros): unknown {
  const { action, phase } = fault
  if (isNodeAction(action) && !fault.before) return [at, action]
  const isShared =
    connection !== '' &&
    (action.type === 'hold' || (action.type === 'disconnect' && action.how === 'silence'))
  return isShared ? [at, connection, phase, action] : fault
}

/** At most one node is out of service at a time. */
function mayFollow(
  first: Trial,
  { action }: CallFault,
  at: Micros,
  { gap }: CallFaultModel,
): boolean {
  if (getActionSpan(first.fault.action) === 0 || getActionSpan(action) === 0) return true
  const mayOverlap = gap === null && !(isNodeAction(first.fault.action) && isNodeAction(action))
  return mayOverlap || at >= first.at + getActionSpan(first.fault.action) + (gap ?? 0)
}
