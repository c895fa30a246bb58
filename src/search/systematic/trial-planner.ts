// Decides which faults the systematic runs try, and in which order. Every call of the workload gets
// one fault, and every link gets every kind of fault, before any gets many.

import { increment, sortBy } from '../../simulator/data/collections.ts'
import { getActionSpan, isNodeAction } from '../../simulator/faults/call-fault.ts'
import type { CallFault } from '../../simulator/faults/fault.ts'
import { isServiceFaults } from '../../simulator/faults/service-faults.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import {
  canTear,
  findBodyStart,
  type RankedMode,
  rareRank,
  stalledRequestMode,
  tearModes,
} from '../../simulator/simulation/calls/service-kinds.ts'
import type { CallFaultModel } from '../../simulator/simulation/calls/service-model.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { type Call, isLocal } from '../../simulator/trace/calls/call.ts'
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
  listCallsAroundWrites,
  listLaterWrites,
  listWorkload,
  spreadOverRun,
} from './call-sites.ts'
import {
  afterEffectModes,
  basicModes,
  diskModes,
  failureModes,
  firstModes,
  frozenCallerModes,
  getLaterWriteRank,
  lossModes,
  outageModes,
  raceModes,
  recoveryModes,
} from './failure-modes.ts'
import {
  countPossibleFaults,
  type FaultTotals,
  listPossibleFaults,
  type PossibleFault,
} from './possible-faults.ts'
import { findRecovery, isAfterFault } from './recovery.ts'
import { poolRules, type Tier, TrialQueue } from './trial-queue.ts'

/** Why a call is failed, if it is not the workload's first of a site. `rank` multiplies the mode's. */
const stages = {
  /** The first call of a site that is not part of the workload. */
  startUp: { pool: 'startUp', rank: 1 },
  last: { pool: 'repeats', rank: 1 },
  /** The calls of a site between its first and its last. */
  middle: { pool: 'repeats', rank: 1.5 },
  /** A later call of a site, during which other calls are in flight than before. */
  overlap: { pool: 'overlaps', rank: 1 },
  /** A later write of a site, once it has taken effect. */
  laterWrite: { pool: 'writes', rank: 1 },
  /** The first disk change of a site. */
  diskChange: { pool: 'links', rank: 1 },
  /** A disk write, of which only a part is stored. */
  tear: { pool: 'tears', rank: 1 },
  /** The first request of a site that has a body, which arrives long after its headers. */
  stall: { pool: 'stalls', rank: 1 },
  /** A pause of the caller at a site's first write, or at the call before it. */
  pause: { pool: 'pauses', rank: 1 },
  /** A wake-up for a timer. */
  wakeUp: { pool: 'overlaps', rank: 1 },
  /** A site that only a fault reveals. */
  recovery: { pool: 'pairs', rank: 1.5 },
  /** A new site, or any disk change, that follows a torn write. */
  repair: { pool: 'repairs', rank: 1 },
  /** The first call of a node after its restart. */
  restart: { pool: 'pairs', rank: 2 },
  /** The same fault again, at the next call of the site. */
  retry: { pool: 'pairs', rank: 2.5 },
  /** A handshake that follows the loss of a connection. */
  reconnection: { pool: 'pairs', rank: 2.5 },
  /** Any other site that follows a lost request or reply. */
  following: { pool: 'pairs', rank: 5 },
  /** The same fault again, at the call that would have completed the recovery. */
  duringRecovery: { pool: 'outages', rank: 2 },
  /** The same fault again, at the first call after the recovery. */
  afterRecovery: { pool: 'outages', rank: 1 },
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

/** Timers with random durations would otherwise each take a run. */
const wakeUpsMax = 16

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
  /** The sites that have trials, so that a call of theirs is not taken for recovery. */
  knownSites = new Set<string>()
  /** The calls that faults have revealed in some run to which no further fault could be added. */
  revealedCalls = new Set<string>()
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
    this.addCalls(calls.filter(({ protocol }) => protocol !== 'timer' && protocol !== 'disk'))
    this.addWakeUps(calls.filter(({ protocol }) => protocol === 'timer'))
    this.addDiskChanges(calls.filter(({ protocol }) => protocol === 'disk'))
  }

  private addDiskChanges(calls: readonly Call[]): void {
    const sites = groupBySite(calls)
    for (const [site, [first]] of sites) {
      this.knownSites.add(site)
      this.addTrials('diskChange', first!, basicModes)
    }
    for (const call of listLaterWrites(sites)) this.addFaultsAfterEffect(call)
    for (const mode of tearModes) {
      const tearable = groupBySite(calls.filter((call) => canTear(mode, call)))
      const repeated = mode.tears === 'middle' ? listLaterWrites(tearable) : []
      for (const call of [...listFirstCalls(tearable), ...repeated])
        this.addTrials('tear', call, [mode])
    }
  }

  /** A wake-up has a variant if another timer is due soon after it. Of the others, one is enough. */
  private addWakeUps(calls: readonly Call[]): void {
    const entries = [...groupBySite(calls).values()].flatMap((site) =>
      [...site.entries()].filter(([turn, { variant }]) => turn === 0 || variant !== ''),
    )
    let count = 0
    for (const [, call] of sortBy(entries, ([turn]) => turn))
      if (count < wakeUpsMax && this.addTrials('wakeUp', call, lateRequestModes)) count++
  }

  private addCalls(calls: readonly Call[]): void {
    for (const model of this.models) for (const call of calls) model.observe?.(call)
    const workload = new Set(listWorkload(calls, this.scenario))
    const others = calls.filter((call) => !workload.has(call))
    const [workloadSites, otherSites] = [groupBySite([...workload]), groupBySite(others)]
    const firstCalls = listFirstCalls(workloadSites)
    // Under `chaos()`, a pause is too short to outlast a lease.
    const hasLongPauses = this.scenario.faults.some(isServiceFaults)
    const pausedCalls = new Set(hasLongPauses ? listCallsAroundWrites(firstCalls, calls) : [])
    this.addWorkload(firstCalls, pausedCalls)
    for (const call of pausedCalls) this.addTrials('pause', call, frozenCallerModes)
    for (const [index, mode] of failureModes.entries())
      for (const call of spreadOverRun(listFirstCalls(otherSites), index))
        this.addTrials('startUp', call, [mode])
    for (const call of listOverlappingCalls([...workloadSites.values()]))
      this.addTrials('overlap', call, raceModes)
    const sites = sortBy(workloadSites, ([, [first]]) => Number(isRead(first!)))
    for (const [site, [, ...later]] of [...sites, ...otherSites]) {
      this.knownSites.add(site)
      if (later.length > 0) this.addTrials('last', later.at(-1)!, basicModes)
      for (const call of later.slice(0, -1).slice(0, middleCallsMax))
        this.addTrials('middle', call, basicModes)
    }
    for (const [, [, ...later]] of sites)
      for (const call of later.slice(middleCallsMax, -1)) this.addRepeatedWrite(call)
    for (const call of [workloadSites, otherSites].flatMap(listLaterWrites))
      this.addFaultsAfterEffect(call)
    const withBodies = [...workload, ...others].filter((call) => findBodyStart(call, 'request'))
    for (const call of listFirstCalls(groupBySite(withBodies)))
      this.addTrials('stall', call, [stalledRequestMode])
  }

  /** @param calls Those that `addSingleFaults` was given. */
  countFaults(calls: readonly Call[]): FaultTotals {
    return countPossibleFaults(this.models, calls, this.knownTrials)
  }

  /**
   * @param calls Those of the passing run of `parent`.
   * @param isThorough Whether a fault is also paired with calls after the recovery from it.
   */
  addPairs(parent: Trial, calls: readonly Call[], isThorough = true): void {
    const { stage, mode } = parent
    const isFirstOfSite = stage === 'workload' || stage === 'startUp' || stage === 'pause'
    const later = calls.filter((call) => call.protocol !== 'timer' && isAfterFault(call, parent.at))
    if (isFirstOfSite) this.addPairsBySite(parent, later, isThorough)
    else if (stage === 'tear') this.addRepairs(parent, later)
    else
      for (const [site, [call]] of groupBySite(later))
        if (!this.knownSites.has(site)) this.addRevealedCall(site, call!, parent)
    if (isThorough && (isFirstOfSite || stage === 'middle') && outageModes.includes(mode))
      this.addSecondOutage(parent, calls)
  }

  private addPairsBySite(parent: Trial, later: readonly Call[], pairsAllSites: boolean): void {
    const { mode, fault } = parent
    if (fault.action.type === 'kill' && mode.target === 'from') {
      const first = later.find(
        (call) => call.from === fault.from && !isLocal(call) && getLayer(call) === 0,
      )
      if (first !== undefined) this.addTrials('restart', first, [mode], parent)
    }
    // After a short write, the rest is usually refused.
    const retryModes = mode.error === 'short-write' ? diskModes : [mode]
    const isLoss = mode.kind === 'drop' || mode.kind === 'close'
    for (const [site, [call]] of groupBySite(later)) {
      if (!this.knownSites.has(site)) this.addRevealedCall(site, call!, parent)
      else if (site === parent.site && basicModes.includes(mode))
        this.addTrials('retry', call!, retryModes, parent)
      else if (isLoss && call!.isHandshake) this.addTrials('reconnection', call!, [mode], parent)
      else if (mode.kind === 'drop' && pairsAllSites && call!.protocol !== 'disk')
        this.addTrials('following', call!, firstModes, parent)
    }
  }

  private addRevealedCall(site: string, call: Call, parent: Trial): void {
    // Pairs are paid from the budget, of which a stall must take nothing.
    const mayPair = parent.parent === null && parent.stage !== 'stall'
    if (mayPair && this.addTrials('recovery', call, recoveryModes, parent))
      this.knownSites.add(site)
    else this.addOmittedCall(call)
  }

  /** A repair often changes a file as the workload does, so known disk changes count too. */
  private addRepairs(parent: Trial, later: readonly Call[]): void {
    for (const [site, [call]] of groupBySite(later)) {
      const isKnown = this.knownSites.has(site)
      // The site itself stays unknown, for the other faults that reveal it.
      const key = `${site} after a torn ${parent.site}`
      if (this.knownSites.has(key) || (isKnown && call!.protocol !== 'disk')) continue
      if (this.addTrials('repair', call!, recoveryModes, parent)) this.knownSites.add(key)
      else if (!isKnown) this.addOmittedCall(call!)
    }
  }

  private addOmittedCall(call: Call): void {
    if (failureModes.some((mode) => listPossibleFaults(this.models, call, mode).length > 0))
      this.revealedCalls.add(formatCall(call))
  }

  /** A recovery may leave a wrong state, such as a stale position, that only the next one uses. */
  private addSecondOutage(parent: Trial, calls: readonly Call[]): void {
    const recovery = findRecovery(parent, calls)
    if (recovery === null) return
    this.addTrials('duringRecovery', recovery.firstSuccess, [parent.mode], parent)
    // The scenario may require a gap between two faults.
    for (const call of recovery.laterCalls)
      if (this.addTrials('afterRecovery', call, [parent.mode], parent)) return
  }

  private addWorkload(calls: readonly Call[], pausedCalls: ReadonlySet<Call>): void {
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
          else if (frozenCallerModes.includes(mode) && pausedCalls.has(call))
            queue.add('pauses', 0, { ...trial, stage: 'pause' })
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
  private addRepeatedWrite(call: Call): void {
    if (!(call.expectsReply || isLocal(call)) || isRead(call)) return
    this.addTrials('middle', call, diskModes)
    if (!this.addTrials('middle', call, lossModes)) this.addTrials('middle', call, lateRequestModes)
  }

  private addFaultsAfterEffect(call: Call): void {
    const isAllowed = (mode: RankedMode) => listPossibleFaults(this.models, call, mode).length > 0
    const modes = afterEffectModes.flatMap((alternatives) => alternatives.find(isAllowed) ?? [])
    this.addTrials('laterWrite', call, modes)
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
      const modeRank = stage === 'laterWrite' ? getLaterWriteRank(trial.mode) : trial.mode.rank
      this.queue.addToGroup(pool, group, rank * modeRank, trial)
    }
    return trials.length > 0
  }

  private createTrials(
    stage: Trial['stage'],
    call: Call,
    mode: RankedMode,
    parent: Trial | null,
  ): Trial[] {
    return listPossibleFaults(this.models, call, mode).flatMap((possible) => {
      const { fault, at, effect } = possible
      const key = parent ? `${JSON.stringify(parent.fault)} ${effect}` : effect
      if (this.knownTrials.has(key) || (parent && !mayFollow(parent, possible, possible.model.gap)))
        return []
      this.knownTrials.add(key)
      return { stage, mode, site: identifySite(call), label: formatCall(call), fault, at, parent }
    })
  }
}

export function getTrialTier({ stage }: Trial): Tier {
  return stage === 'workload' ? 'main' : poolRules[stages[stage].pool].tier
}

function listFirstCalls(sites: ReadonlyMap<string, readonly Call[]>): Call[] {
  return [...sites.values()].map(([first]) => first!)
}

/** At most one node is out of service at a time. For `gap`, see `CallFaultModel`. */
export function mayFollow(
  first: Pick<PossibleFault, 'fault' | 'at'>,
  { fault: { action }, at }: Pick<PossibleFault, 'fault' | 'at'>,
  gap: Micros | null,
): boolean {
  if (getActionSpan(first.fault.action) === 0 || getActionSpan(action) === 0) return true
  const mayOverlap = gap === null && !(isNodeAction(first.fault.action) && isNodeAction(action))
  return mayOverlap || at >= first.at + getActionSpan(first.fault.action) + (gap ?? 0)
}
