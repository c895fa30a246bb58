import type { Random } from '../../kernel/random.ts'
import { type Micros, ms, seconds } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { invalid } from '../../options/messages.ts'
import { type DiskFaultKind, diskFaultKinds } from '../../storage/disk.ts'
import { type Budget, countMinority, createBudgetFilter } from '../budget.ts'
import type { TimedFault } from '../fault.ts'
import {
  combineKinds,
  deriveSubstream,
  drawLogUniform,
  type FaultGenerator,
  type Span,
} from '../generator.ts'
import { faultTraits, getDuration } from '../traits.ts'
import { clockSkews } from './clock-skews.ts'
import { clogs } from './clogs.ts'
import { crashes } from './crashes.ts'
import { type DegradationKind, defaultDegradations, degradations } from './degradations.ts'
import { diskFaults } from './disk-faults.ts'
import type { FaultTiming } from './fault-windows.ts'
import { intrusionKinds, intrusions } from './intrusions.ts'
import {
  budgetShape,
  checkLocationKind,
  checkVersions,
  isAimedAtTargets,
  type LocationScope,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'
import {
  locationPartitionKinds,
  type PartitionKind,
  partitionKinds,
  partitions,
} from './partitions.ts'
import { pauses } from './pauses.ts'
import { slowdowns } from './slowdowns.ts'
import { upgrades } from './upgrades.ts'

/** Faults of the asynchronous crash-recovery model, under which every protocol must be safe. */
export const defaultFaults = ['crash', 'pause', 'slow', 'partition', 'clog', 'degrade'] as const

/**
 * Faults that only some protocols tolerate. For example, a node that forgets its vote breaks
 * consensus.
 */
const optionalFaults = [
  'wipe',
  'upgrade',
  'clockJump',
  'clockDrift',
  'silentCorruption',
  ...intrusionKinds,
  ...diskFaultKinds,
] as const

type DefaultFault = (typeof defaultFaults)[number]
type OptionalFault = (typeof optionalFaults)[number]
type ChaosFault = DefaultFault | OptionalFault

/** Options for {@link chaos}. */
export interface ChaosOptions extends Targets, Partial<Budget>, LocationScope {
  /**
   * Additional faults that the protocol is meant to tolerate: `wipe`, `upgrade` (with `upgradeTo`),
   * `clockJump`, `clockDrift`, `silentCorruption`, `replay`, `alter`, `forge`, `torn-write`,
   * `bit-rot`, `fsync-fails`, `fsync-lies`, `full`, `reordered-writes`, `lost-names` (unsynced
   * directory entries).
   * @defaultValue none
   */
  readonly include?: readonly OptionalFault[]
  /**
   * Default faults to disable: `crash`, `pause`, `slow`, `partition`, `clog` (links hold messages
   * back), `degrade` (links lose, duplicate, delay, reorder or corrupt messages).
   */
  readonly exclude?: readonly DefaultFault[]
  /**
   * Whether `degrade` may deliver a message twice. Turn it off for a protocol that assumes
   * at-most-once delivery.
   * @defaultValue true
   */
  readonly duplicates?: boolean
  /** The version, or versions, to which `upgrade` upgrades. */
  readonly upgradeTo?: string | readonly string[]
  /**
   * Typical interval between faults of one kind, in µs.
   * @defaultValue an eighth of the time during which faults are injected, at most 10 s
   */
  readonly every?: Micros
  /**
   * Range of fault durations in µs.
   * @defaultValue 1 ms to a quarter of the time during which faults are injected, at most 10 s
   */
  readonly lastFor?: Span
}

const checkOptions = is.options<ChaosOptions>({
  ...targetsShape,
  ...timingShape,
  ...budgetShape,
  by: checkLocationKind,
  include: is.list(is.oneOf(optionalFaults)),
  exclude: is.list(is.oneOf(defaultFaults)),
  duplicates: is.boolean(),
  upgradeTo: checkVersions,
})

/**
 * Generates a random mix of faults within a budget (by default, a minority of the nodes down at
 * once). Each seed enables a random subset of the fault kinds, because an ever-present fault can
 * mask others (Groce, Zhang, Eide, Chen & Regehr, "Swarm testing", ISSTA 2012). Each seed also
 * draws the rate of each kind and the target nodes, and moves some faults close to the start or end
 * of others.
 * @throws UsageError for an unknown option or an invalid value.
 * @example
 * faults: [chaos({ include: ['clockJump'], exclude: ['slow'], atMost: 1 })]
 */
export function chaos(options: ChaosOptions = {}): FaultGenerator {
  checkOptions(options, 'chaos()')
  validateSelection(options)
  const { include = [], exclude = [], duplicates = true } = options
  const degradationKinds = defaultDegradations.filter(
    (kind) => duplicates || kind !== 'duplication',
  )
  const enabled = defaultFaults.filter((kind) => !exclude.includes(kind))
  const kinds: readonly ChaosFault[] = [...new Set([...enabled, ...include])]
  // A placeholder profile with everything enabled, used only to list the fault kinds.
  const allFaultsProfile: SeedProfile = {
    timing: { every: 1, lastFor: [1, 1] },
    partitions: partitionKinds,
    degradations: degradationKinds,
    targetNodes: {},
  }
  const applyBudget = createBudgetFilter(options)
  const generators = kinds.map((kind) => createGenerator(kind, options, allFaultsProfile))
  return {
    name: 'chaos',
    ...combineKinds(generators),
    // Filters a schedule so that it respects the limit on nodes down at once.
    within: applyBudget,
    // The range within which a fault's duration stays when a failure is minimized.
    ranges(_fault, { until }) {
      const { lastFor, every } = resolveTiming(options, until)
      return { lasts: lastFor, every }
    },
    canDraw: (fault, context) =>
      isAimedAtTargets(fault, options, context) &&
      (duplicates || fault.type !== 'degrade' || !fault.change.duplication),
    generate(random, context) {
      const nodes = resolveTargets('chaos', options, context)
      if (nodes.length === 0) return []
      const { every, lastFor } = resolveTiming(options, context.until)
      // Draws this seed's subset of faults and targets (swarm testing).
      const swarmRandom = deriveSubstream(random, 'swarm')
      const targetNodes = swarmRandom.chance(1, 2)
        ? nodes
        : swarmRandom.sample(nodes, swarmRandom.int(1, nodes.length))
      const shapes = drawSubset(swarmRandom, partitionKinds)
      const changes = drawSubset(swarmRandom, degradationKinds)
      const selectedKinds = new Set(drawSubset(swarmRandom, kinds))
      const drawn = kinds.flatMap((kind) => {
        const stream = deriveSubstream(random, kind)
        if (!selectedKinds.has(kind)) return []
        const interval = drawLogUniform(stream, Math.ceil(every / 4), every * 4)
        const profile: SeedProfile = {
          timing: { every: interval, lastFor },
          partitions: shapes,
          degradations: changes,
          targetNodes: { nodes: targetNodes },
        }
        // The seed's subset of the targets needs no majority of its own.
        const by = kind === 'crash' || kind === 'wipe' ? options.by : undefined
        const atMost = options.atMost ?? countMinority(context.nodes, by, context.locate)
        return createGenerator(kind, { ...options, atMost }, profile).generate(stream, context)
      })
      const schedule = clusterInTime(
        deriveSubstream(random, 'together'),
        drawn,
        Math.ceil(every / 4),
        context.until,
      )
      return applyBudget(schedule, context)
    },
  }
}

/** The fault parameters drawn for one seed. */
interface SeedProfile {
  readonly timing: FaultTiming
  readonly partitions: readonly PartitionKind[]
  readonly degradations: readonly DegradationKind[]
  /** The targets of node faults. Network faults may affect any link. */
  readonly targetNodes: Targets
}

function createGenerator(
  kind: ChaosFault,
  options: ChaosOptions,
  profile: SeedProfile,
): FaultGenerator {
  const { timing, targetNodes } = profile
  const budget = options.atMost === undefined ? {} : { atMost: options.atMost }
  const targets = options.nodes ? { nodes: options.nodes } : {}
  const { every, lastFor: downFor } = timing
  const scope = options.by === undefined ? {} : { by: options.by }
  switch (kind) {
    case 'crash':
      return crashes({ every, downFor, ...targetNodes, ...budget, ...scope })
    case 'wipe':
      // A probability of 1, in parts per million.
      return crashes({ every, downFor, wipe: 1_000_000, ...targetNodes, ...budget, ...scope })
    case 'pause':
      return pauses({ ...timing, ...targetNodes, ...budget })
    case 'slow':
      return slowdowns({ ...timing, ...targetNodes })
    case 'upgrade':
      return upgrades({ every, downFor, to: options.upgradeTo ?? [], ...targetNodes, ...budget })
    case 'partition':
      return partitions({ ...timing, shapes: selectShapes(profile, options), ...targets, ...scope })
    case 'clog':
      return clogs({ ...timing, ...targets })
    case 'degrade':
      return degradations({ ...timing, changes: profile.degradations, ...targets })
    case 'silentCorruption':
      return degradations({ ...timing, changes: ['silentCorruption'], ...targets })
    case 'replay':
    case 'alter':
    case 'forge':
      return intrusions({ every, kinds: [kind], ...targets })
    case 'clockJump':
    case 'clockDrift':
      return clockSkews({ ...timing, kinds: [kind], ...targetNodes })
    default: {
      // Some disk faults show only after a crash. `crashFor` lets them bring one of that length.
      const crashFor = options.exclude?.includes('crash') ? {} : { crashFor: downFor }
      return diskFaults({
        ...timing,
        kinds: [kind satisfies DiskFaultKind],
        ...crashFor,
        ...targetNodes,
        ...budget,
      })
    }
  }
}

/**
 * Returns the partition shapes to use. With the option `by`, partitions separate machines, racks or
 * sites, which only some shapes support. If the seed selected none of those, all of them are used.
 */
function selectShapes(
  { partitions: shapes }: SeedProfile,
  { by }: ChaosOptions,
): readonly PartitionKind[] {
  if (by === undefined) return shapes
  const possible = locationPartitionKinds.filter((shape) => shapes.includes(shape))
  return possible.length > 0 ? possible : locationPartitionKinds
}

/** Applies the defaults. `until` is the time in µs by which all faults must have ended. */
function resolveTiming({ every, lastFor }: ChaosOptions, until: Micros): FaultTiming {
  const longest = Math.min(Math.floor(until / 4), seconds(10))
  return {
    every: every ?? Math.max(1, Math.min(Math.floor(until / 8), seconds(10))),
    lastFor: lastFor ?? [ms(1), Math.max(ms(1), longest)],
  }
}

/** Selects each item with probability 1/2, but at least one. */
function drawSubset<Item>(random: Random, items: readonly Item[]): Item[] {
  const fallbackIndex = random.int(0, items.length - 1)
  const isSelected = items.map(() => random.chance(1, 2))
  return items.filter(
    (_, index) => isSelected[index] || (index === fallbackIndex && !isSelected.includes(true)),
  )
}

/**
 * Moves a quarter of the faults to just after another fault's start or end, since coinciding faults
 * expose rare cases.
 */
function clusterInTime(
  random: Random,
  schedule: readonly TimedFault[],
  gapMax: Micros,
  until: Micros,
): TimedFault[] {
  const boundaries = schedule.flatMap(({ at, fault }) => [at, at + (getDuration(fault) ?? 0)])
  return schedule.map(({ at, fault }) => {
    const shouldMove = random.chance(1, 4) && faultTraits[fault.type].isClustered
    const newTime = random.pick(boundaries) + drawLogUniform(random, 1, gapMax)
    return { at: shouldMove && newTime + (getDuration(fault) ?? 0) < until ? newTime : at, fault }
  })
}

function validateSelection({
  include = [],
  exclude = [],
  upgradeTo,
  duplicates,
}: ChaosOptions): void {
  if (duplicates === false && include.includes('replay'))
    throw invalid(
      "Expected chaos({ duplicates: false }) without 'replay', which delivers a message again.",
    )
  if (defaultFaults.every((kind) => exclude.includes(kind)) && include.length === 0)
    throw invalid('Expected chaos({ exclude }) to leave some kind of fault, got all of them.')
  if (include.includes('upgrade') !== (upgradeTo !== undefined))
    throw invalid(
      "Expected chaos({ include: ['upgrade'], upgradeTo: 'v2' }), with a version of the scenario, got only one of the two.",
    )
}
