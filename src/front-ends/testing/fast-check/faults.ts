import * as fc from 'fast-check'
import {
  clockDrift,
  clockJump,
  clog,
  crash,
  degrade,
  diskFault,
  type Fault,
  isolate,
  partition,
  partitionBridge,
  partitionOneWay,
  partitionRing,
  pause,
  slow,
  upgrade,
  wipe,
} from '../../../simulator/faults/fault.ts'
import {
  type ChaosOptions,
  chaos,
  defaultFaults,
} from '../../../simulator/faults/generators/chaos.ts'
import { type PerMillion, percent } from '../../../simulator/kernel/probability.ts'
import { type Micros, ms } from '../../../simulator/kernel/time.ts'
import { uniform } from '../../../simulator/network/latency.ts'
import type { LinkOptions } from '../../../simulator/network/link-behaviour.ts'
import * as is from '../../../simulator/options/checks.ts'
import { type DiskFaultKind, diskFaultKinds } from '../../../simulator/storage/disk.ts'
import { scaledIntegers } from './scaled-integers.ts'

/** Selects the kinds of fault, with the same options as the fault generator `chaos`. */
export interface FaultChoice<Id extends string = string> {
  /** The nodes that faults target; all by default. */
  readonly victims?: readonly Id[]
  /**
   * Additional faults, which the protocol's fault model must allow: `wipe`, `upgrade` (with
   * `upgradeTo`), `clockJump`, `clockDrift`, `silentCorruption`, `replay`, `alter`, `forge`,
   * `torn-write`, `bit-rot`, `fsync-fails`, `fsync-lies`, `full`, `reordered-writes`, `lost-names`.
   * None by default.
   */
  readonly include?: NonNullable<ChaosOptions['include']>
  /** Default faults to leave out: `crash`, `pause`, `slow`, `partition`, `clog`, `degrade`. */
  readonly exclude?: NonNullable<ChaosOptions['exclude']>
  /** The version, or versions, to which `upgrade` upgrades. */
  readonly upgradeTo?: string | readonly string[]
}

/** The kinds of fault that can be generated. A `clog` holds messages back without dropping them. */
export type FaultKind =
  NonNullable<ChaosOptions['include']>[number] | NonNullable<ChaosOptions['exclude']>[number]

/**
 * The selected fault kinds that are possible among `count` nodes.
 * @throws UsageError if the selection is invalid.
 */
export function selectFaultKinds(
  { include = [], exclude = [], upgradeTo }: FaultChoice,
  count: number,
): FaultKind[] {
  // Reuse the option validation of `chaos`.
  chaos({ include, exclude, ...(upgradeTo !== undefined && { upgradeTo }) })
  const kinds = [
    ...new Set([...defaultFaults.filter((kind) => !exclude.includes(kind)), ...include]),
  ]
  const possible = kinds.filter((kind) => count > 1 || (kind !== 'partition' && kind !== 'clog'))
  is.ensure(
    possible.length > 0,
    `Expected faultSchedules() to have a kind of fault for a single node, got only ${kinds.join(', ')}.`,
  )
  return possible
}

interface FaultContext<Id extends string> {
  readonly nodes: readonly Id[]
  readonly victims: readonly Id[]
  /** The duration of a fault, in µs. */
  readonly duration: fc.Arbitrary<Micros>
  readonly upgradeTo: readonly string[]
}

/**
 * Faults of one kind that end by themselves. They shrink to shorter and milder ones. `lasts` is a
 * fault's duration in µs.
 */
export function faultArbitrary<Id extends string>(
  kind: FaultKind,
  context: FaultContext<Id>,
): fc.Arbitrary<Fault<Id>> {
  const node = fc.constantFrom(...context.victims)
  const { duration } = context
  const onNode = (make: (node: Id, options: { lasts: Micros }) => Fault<Id>) =>
    fc.tuple(node, duration).map(([id, lasts]) => make(id, { lasts }))
  switch (kind) {
    case 'crash':
      return onNode(crash)
    case 'pause':
      return onNode(pause)
    case 'wipe':
      return onNode(wipe)
    case 'slow':
      return fc
        .tuple(node, scaledIntegers(2, 1_000), duration)
        .map(([id, factor, lasts]) => slow(id, factor, { lasts }))
    case 'upgrade':
      return fc
        .tuple(node, fc.constantFrom(...context.upgradeTo), duration)
        .map(([id, to, lasts]) => upgrade(id, to, { lasts }))
    case 'partition':
      return partitionArbitrary(context)
    case 'clog':
      return fc
        .tuple(twoGroups(context), duration)
        .map(([[from, to], lasts]) => clog(from, to, { lasts }))
    case 'degrade':
    case 'silentCorruption':
      return degradationArbitrary(kind, context)
    case 'replay':
      return scaledIntegers(1, 256).map((nth) => ({
        type: kind,
        ...(nth > 1 && { back: nth - 1 }),
      }))
    // For these two, the number is a seed that selects how a message is tampered with.
    case 'alter':
      return fc.nat(999_999).map((change) => ({ type: kind, change }))
    case 'forge':
      return fc.nat(999_999).map((message) => ({ type: kind, message }))
    case 'clockJump':
      return fc
        .tuple(node, fc.boolean(), scaledIntegers(1, ms(500)))
        .map(([id, isBackward, micros]) => clockJump(id, isBackward ? -micros : micros))
    case 'clockDrift':
      return fc
        .tuple(node, fc.boolean(), scaledIntegers(1, 100_000), duration)
        .map(([id, isSlow, ppm, lasts]) => clockDrift(id, isSlow ? -ppm : ppm, { lasts }))
    default:
      return isDiskFault(kind)
        ? onNode((id, options) => diskFault(id, kind, options))
        : (kind satisfies never)
  }
}

function isDiskFault(kind: FaultKind): kind is DiskFaultKind {
  return (diskFaultKinds as readonly string[]).includes(kind)
}

/** The name of a fault's kind in `include` and `exclude`. */
export function classifyFault(fault: Fault): string {
  if (fault.type === 'disk') return fault.fault
  return fault.type === 'degrade' && fault.change.corruptionIs === 'silent'
    ? 'silentCorruption'
    : fault.type
}

/** Splits the nodes into two non-empty groups. */
function twoGroups<Id extends string>({
  nodes,
  victims,
}: FaultContext<Id>): fc.Arbitrary<[Id[], Id[]]> {
  const group = fc.subarray([...victims], {
    minLength: 1,
    maxLength: Math.min(victims.length, nodes.length - 1),
  })
  return fc.tuple(group, fc.boolean()).map(([subset, isSwapped]) => {
    const others = nodes.filter((id) => !subset.includes(id))
    return isSwapped ? [others, subset] : [subset, others]
  })
}

function partitionArbitrary<Id extends string>(context: FaultContext<Id>): fc.Arbitrary<Fault<Id>> {
  const { nodes, victims } = context
  const duration = context.duration.map((lasts) => ({ lasts }))
  const bridges = fc.tuple(fc.constantFrom(...victims), duration).map(([bridge, options]) => {
    const others = nodes.filter((id) => id !== bridge)
    const half = Math.ceil(others.length / 2)
    return partitionBridge(bridge, [others.slice(0, half), others.slice(half)], options)
  })
  const rings = fc
    .tuple(fc.shuffledSubarray([...nodes], { minLength: nodes.length }), duration)
    .map(([ring, options]) => partitionRing(ring, options))
  return fc.oneof(
    fc.tuple(fc.constantFrom(...victims), duration).map(([id, options]) => isolate(id, options)),
    fc.tuple(twoGroups(context), duration).map(([groups, options]) => partition(groups, options)),
    fc
      .tuple(twoGroups(context), duration)
      .map(([[from, to], options]) => partitionOneWay(from, to, options)),
    ...(nodes.length >= 3 ? [bridges] : []),
    ...(nodes.length >= 4 ? [rings] : []),
  )
}

function degradationArbitrary<Id extends string>(
  kind: 'degrade' | 'silentCorruption',
  context: FaultContext<Id>,
): fc.Arbitrary<Fault<Id>> {
  const rate: fc.Arbitrary<PerMillion> = fc.integer({ min: 1, max: 80 }).map(percent)
  const delay = scaledIntegers(1, 500).map((count) => ms(count))
  const changes: fc.Arbitrary<Partial<LinkOptions>>[] =
    kind === 'silentCorruption'
      ? [rate.map((corruption) => ({ corruption, corruptionIs: 'silent' }))]
      : [
          rate.map((loss) => ({ loss })),
          rate.map((duplication) => ({ duplication })),
          rate.map((corruption) => ({ corruption, corruptionIs: 'detected' })),
          delay.map((latency) => ({ latency: uniform(latency, Math.ceil(latency * 1.25)) })),
          delay.map((latency) => ({ latency: uniform(0, latency) })),
        ]
  const links = fc.option(context.nodes.length > 1 ? twoGroups(context) : fc.constant(null), {
    nil: null,
  })
  return fc
    .tuple(fc.oneof(...changes), links, context.duration)
    .map(([change, endpoints, lasts]) => {
      const where = endpoints === null ? {} : { from: endpoints[0], to: endpoints[1] }
      return degrade(change, { ...where, lasts }) as Fault<Id>
    })
}
