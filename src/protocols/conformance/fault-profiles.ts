/** The fault profiles of the conformance suites, from no faults to all tolerated faults at once. */
import { at, degrade } from '../../simulator/faults/fault.ts'
import { clockSkews } from '../../simulator/faults/generators/clock-skews.ts'
import { crashes } from '../../simulator/faults/generators/crashes.ts'
import { lateMessages } from '../../simulator/faults/generators/late-messages.ts'
import { partitions } from '../../simulator/faults/generators/partitions.ts'
import { pauses } from '../../simulator/faults/generators/pauses.ts'
import {
  type PermanentFaultOptions,
  permanentFaults,
  permanentKinds,
} from '../../simulator/faults/generators/permanent-faults.ts'
import { percent } from '../../simulator/kernel/probability.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import * as is from '../../simulator/options/checks.ts'
import type { FaultSource } from '../../simulator/simulation/scenario/scenario.ts'
import {
  type AimedFaultKind,
  crashMinority,
  createAimedFaults,
  createTakeovers,
} from './aimed-faults.ts'
import { createComebacks } from './comebacks.ts'
import { createFaultSequences, toleratesSomeSequence } from './fault-sequences.ts'
import { replacePowerLoss } from './fault-sources.ts'
import { createSplitVotes } from './split-votes.ts'

/** The faults that a protocol is meant to survive. Each defaults to true, unless it says otherwise. */
export interface Tolerance {
  /** Messages are lost. */
  readonly loss?: boolean
  /** Messages arrive twice. */
  readonly duplicates?: boolean
  /** Messages arrive up to ten timeouts late. */
  readonly delays?: boolean
  /** Links are cut, in one direction or both. */
  readonly partitions?: boolean
  /** Nodes crash and restart. Disk writes take time, so a crash can interrupt one. */
  readonly crashes?: boolean
  /**
   * Any nodes crash, even all at once. If false, only a fixed minority ever does, which suits
   * protocols that keep no data on disk.
   */
  readonly majorityCrashes?: boolean
  /**
   * A crash is a loss of power, which may drop the writes that were not synced. If false, it only
   * kills the process.
   */
  readonly powerLoss?: boolean
  /** Nodes freeze, and later handle their backlog. */
  readonly pauses?: boolean
  /** Clocks run fast or slow: by up to this many parts per million, or 10% if true. */
  readonly clockDrift?: boolean | number
  /**
   * The kinds of `permanentFaults` despite which a healthy majority makes progress. Add `partition`
   * if leaders check their quorum, and `clockJump` if timers are `steady`.
   * @defaultValue `['crash']`
   */
  readonly permanent?: PermanentFaultOptions['kinds']
  /**
   * A change of membership is requested while another is still open. Only the key-value suite makes
   * such changes.
   */
  readonly overlappingChanges?: boolean
  /**
   * Whether a request may never settle. If false, every request to a healthy server must settle after
   * the faults. If unset, only a write with a visible effect must, in a run without faults. Only
   * `checkConformance` checks that.
   */
  readonly hangingRequests?: boolean
}

/** The longest delay of a message that `delays` allows, in timeouts. */
export const delayTimeoutsMax = 10

export const checkTolerance = is.options<Tolerance>({
  permanent: is.list(is.oneOf(permanentKinds)),
  loss: is.boolean(),
  duplicates: is.boolean(),
  delays: is.boolean(),
  partitions: is.boolean(),
  crashes: is.boolean(),
  majorityCrashes: is.boolean(),
  powerLoss: is.boolean(),
  pauses: is.boolean(),
  overlappingChanges: is.boolean(),
  hangingRequests: is.boolean(),
  clockDrift: is.either(
    (value) => typeof value === 'number',
    is.perMillion({ default: 1, min: 1 }),
    is.boolean(),
  ),
})

/** For each profile that mixes faults, the kinds that it injects if they are tolerated. */
const kindsByProfile = {
  lossy: ['loss', 'duplicates'],
  late: ['delays'],
  partitions: ['partitions'],
  crashes: ['crashes'],
  pauses: ['pauses', 'clockDrift'],
  all: ['loss', 'duplicates', 'delays', 'partitions', 'crashes', 'pauses', 'clockDrift'],
} as const

/**
 * A value of a suite's parameter `faults`. In `minority-down`, crashed nodes never restart. In
 * `sequences`, each fault is injected during the reaction to the previous one.
 */
type SeededProfile = 'none' | 'minority-down' | 'sequences' | keyof typeof kindsByProfile

/**
 * `liveness` is `all` plus faults that never end. In `comebacks` two leaders take turns, and in
 * `split-votes` two candidates compete.
 */
export type FaultProfile = SeededProfile | 'liveness' | 'comebacks' | 'split-votes'

/** The profiles, simplest first, with the relative number of seeds that each gets. */
const shares: Readonly<Record<SeededProfile, number>> = {
  none: 1,
  lossy: 1,
  late: 1,
  partitions: 3,
  crashes: 3,
  pauses: 1,
  'minority-down': 1,
  sequences: 8,
  all: 7,
}

/** Lists the profiles that apply to a protocol, each repeated according to its share. */
export function listProfiles(tolerates: Tolerance, survivesMinority: boolean): FaultProfile[] {
  const applies = (profile: SeededProfile) => {
    if (profile === 'none') return true
    if (profile === 'minority-down') return survivesMinority
    if (profile === 'sequences') return toleratesSomeSequence((kind) => tolerates[kind] !== false)
    return kindsByProfile[profile].some((kind) => tolerates[kind] !== false)
  }
  return (Object.keys(shares) as SeededProfile[])
    .filter(applies)
    .flatMap((profile) => new Array<FaultProfile>(shares[profile]).fill(profile))
}

/** Lists the further profiles that only guided runs draw. */
export function listGuidedProfiles(
  tolerates: Tolerance,
  survivesMinority: boolean,
  hasLeader = false,
): FaultProfile[] {
  const hasLiveness = listPermanentKinds(tolerates, survivesMinority).length > 0
  const hasComebacks = hasLeader && tolerates.partitions !== false && tolerates.delays !== false
  const { crashes, majorityCrashes, pauses } = tolerates
  const hasSplitVotes = hasComebacks && ![crashes, majorityCrashes, pauses].includes(false)
  return [
    ...new Array<FaultProfile>(hasLiveness ? 5 : 0).fill('liveness'),
    ...new Array<FaultProfile>(hasComebacks ? 25 : 0).fill('comebacks'),
    ...new Array<FaultProfile>(hasSplitVotes ? 8 : 0).fill('split-votes'),
  ]
}

/** The relative number of rough runs that each profile gets. Their links misbehave in any case. */
const roughShares: Readonly<Partial<Record<FaultProfile, number>>> = {
  lossy: 2,
  partitions: 3,
  crashes: 3,
  sequences: 2,
  all: 6,
  comebacks: 3,
  'split-votes': 2,
}

/** Lists the profiles of rough runs, out of those that apply to a protocol. */
export function listRoughProfiles(profiles: readonly FaultProfile[]): FaultProfile[] {
  const listed = [...new Set(profiles)].flatMap((profile) =>
    new Array<FaultProfile>(roughShares[profile] ?? 0).fill(profile),
  )
  return listed.length > 0 ? listed : ['none']
}

/** Whether a profile plays several turns, which need the whole period of faults. */
export function hasTurns(profile: FaultProfile): boolean {
  return profile === 'comebacks' || profile === 'split-votes'
}

/** Lists the kinds of fault that never end in the profile `liveness`. */
export function listPermanentKinds(
  { permanent = ['crash'] }: Tolerance,
  survivesMinority: boolean,
): NonNullable<Tolerance['permanent']> {
  return permanent.filter((kind) => survivesMinority || kind === 'clockJump')
}

/** What the faults of a profile are scaled to. Times are in µs. */
interface FaultSettings {
  /** The nodes under test. */
  readonly targets: readonly NodeId[]
  readonly timeout: Micros
  /** No fault begins after this time. */
  readonly stableAt: Micros
  readonly tolerates: Tolerance
  readonly survivesMinority: boolean
  /** Whether the run is rough, in which case `createRoughFaults` disturbs its links. */
  readonly isRough?: boolean
  /** Whether the targets are async code or programs, which report no outputs and may use sockets. */
  readonly isRealCode?: boolean
}

export const countMinority = (nodes: readonly NodeId[]): number => (nodes.length - 1) >> 1

/** Lists the nodes that may crash and restart. */
export function listCrashTargets(
  nodes: readonly NodeId[],
  tolerates: Tolerance,
): readonly string[] {
  return tolerates.majorityCrashes === false ? nodes.slice(0, countMinority(nodes)) : nodes
}

export function createFaults(profile: FaultProfile, settings: FaultSettings): FaultSource[] {
  const sources = listSources(profile, settings).map((source) =>
    settings.isRealCode && 'trigger' in source ? { ...source, isBuiltIn: true } : source,
  )
  return settings.tolerates.powerLoss === false ? sources.map(replacePowerLoss) : sources
}

function listSources(profile: FaultProfile, settings: FaultSettings): FaultSource[] {
  const { targets, timeout, stableAt, tolerates, isRough, isRealCode } = settings
  if (profile === 'none') return []
  if (profile === 'minority-down') return [crashMinority(targets, countMinority(targets), stableAt)]
  const crashTargets = listCrashTargets(targets, tolerates)
  if (profile === 'liveness') {
    // Without a disk, a restart is as bad as a permanent failure, so both hit the same minority.
    const nodes = crashTargets.length > 0 ? crashTargets : targets
    const kinds = listPermanentKinds(tolerates, settings.survivesMinority)
    const permanent = permanentFaults({ nodes, kinds, atMost: countMinority(targets) })
    return [...listSources('all', settings), permanent]
  }
  const isTolerated = (kind: keyof Tolerance) => tolerates[kind] !== false
  const drift = typeof tolerates.clockDrift === 'number' ? tolerates.clockDrift : percent(10)
  if (profile === 'split-votes')
    return targets.length < 3 ? [] : createSplitVotes(targets, timeout, isRealCode)
  if (profile === 'comebacks')
    return targets.length < 3
      ? []
      : [createComebacks({ targets, crashTargets, timeout, drift, isTolerated }, isRealCode)]
  if (profile === 'sequences') {
    if (targets.length === 1) return []
    return [createFaultSequences({ targets, crashTargets, timeout, drift, isTolerated })]
  }

  const kinds: readonly (keyof Tolerance)[] = kindsByProfile[profile]
  const has = (kind: keyof Tolerance) => kinds.includes(kind) && tolerates[kind] !== false
  const scale = (factor: number) => Math.ceil(factor * timeout)
  // With all kinds at once each must be rarer, or the protocol would never get to do anything.
  const every = scale(profile === 'all' ? 20 : 6)
  const lastFor = [scale(0.1), scale(5)] as const
  const rate = percent(profile === 'all' ? 4 : 20)
  const sources: FaultSource[] = []
  // The kinds that are also injected right after a node sends a message or outputs a result.
  const aimed: AimedFaultKind[] = []

  if (!isRough && (has('loss') || has('duplicates'))) {
    const change = { loss: has('loss') ? rate : 0, duplication: has('duplicates') ? rate : 0 }
    sources.push(at(0, degrade(change)))
  }
  if (has('delays')) {
    const duplicates = tolerates.duplicates !== false
    if (!isRough)
      sources.push(
        lateMessages({ every: scale(0.5), by: [scale(0.03), scale(delayTimeoutsMax)], duplicates }),
      )
    aimed.push('delay')
  }
  if (has('partitions') && targets.length > 1) {
    sources.push(partitions({ every, lastFor }))
    aimed.push('partition')
  }
  if (has('crashes') && crashTargets.length > 0) {
    const downFor = [scale(0.003), scale(3)] as const
    sources.push(crashes({ every, downFor, nodes: crashTargets, atMost: crashTargets.length }))
    aimed.push('crash')
  }
  if (has('pauses')) {
    sources.push(pauses({ every, lastFor, atMost: targets.length }))
    aimed.push('pause')
  }
  if (has('clockDrift')) sources.push(clockSkews({ every, lastFor, kinds: ['clockDrift'], drift }))
  const aim = { kinds: aimed, targets, crashTargets, timeout }
  if (aimed.length > 0) sources.push(...createAimedFaults(aim))
  if (isRough) sources.push(...createTakeovers(aim))
  return sources
}
