import { mapPacked } from '../../kernel/map-packed.ts'
import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { PartitionShape } from '../../network/partition.ts'
import * as is from '../../options/checks.ts'
import { at as timed } from '../fault.ts'
import type { FaultGenerator, GeneratorContext, Span } from '../generator.ts'
import { partitionLabel } from '../label.ts'
import { defaultLocation, type LocationKind } from '../outage.ts'
import { drawWindows } from './fault-windows.ts'
import {
  checkKinds,
  checkLocationKind,
  isAimedAtTargets,
  type LocationScope,
  listLocations,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/**
 * Partition shapes: two `halves`; a `minority` and a majority; three or more `pieces`; a `oneWay`
 * cut; two sides with a `bridge` node; a `ring` of overlapping majorities; `isolate` for a single
 * node.
 */
export const partitionKinds = [
  'halves',
  'minority',
  'pieces',
  'oneWay',
  'bridge',
  'ring',
  'isolate',
] as const

/** One of {@link partitionKinds}. */
export type PartitionKind = (typeof partitionKinds)[number]

/** Options for {@link partitions}. */
export interface PartitionOptions extends Targets, LocationScope {
  /** Typical interval between partitions, in µs. */
  readonly every: Micros
  /** Range of partition durations in µs. */
  readonly lastFor: Span
  /**
   * The shapes to draw from. Shapes that need more nodes than exist (`bridge` 3, `ring` 4) are
   * skipped, and those two are not available with `by` (partitioning by machine, rack or site).
   * @defaultValue all
   */
  readonly shapes?: readonly PartitionKind[]
}

const checkOptions = is.options<PartitionOptions>(
  { ...targetsShape, ...timingShape, by: checkLocationKind, shapes: checkKinds(partitionKinds) },
  ['every', 'lastFor'],
)

/**
 * Generates network partitions. They may overlap: a link is cut while any partition cuts it.
 * @example
 * faults: [partitions({ every: seconds(2), lastFor: [ms(100), seconds(1)] })]
 */
export function partitions(options: PartitionOptions): FaultGenerator {
  checkOptions(options, 'partitions()')
  const { by } = options
  const shapes = options.shapes ?? (by === undefined ? partitionKinds : locationPartitionKinds)
  if (by !== undefined) checkKinds(locationPartitionKinds)(shapes, 'partitions({ shapes })')
  const toLabels = (kinds: readonly PartitionKind[]) => [
    ...new Set(
      kinds.map((kind) =>
        partitionLabel(toShape(by !== undefined && kind === 'isolate' ? 'pieces' : kind)),
      ),
    ),
  ]
  const listFeasibleShapes = (nodes: readonly string[]) =>
    shapes.filter((shape) => nodes.length >= nodesMinByShape[shape])
  const listPartitionTargets = (nodes: readonly string[], context: GeneratorContext) =>
    by === undefined ? nodes : listLocations('partitions', by, nodes, context)
  return {
    name: 'partitions',
    kinds: toLabels(shapes),
    // The kinds that can occur in this cluster.
    possible: (context) =>
      toLabels(listFeasibleShapes(listPartitionTargets(options.nodes ?? context.nodes, context))),
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: options.lastFor, every: options.every }),
    canDraw: (fault, context) => isAimedAtTargets(fault, options, context),
    generate(random, context) {
      const nodes = resolveTargets('partitions', options, context)
      const targets = listPartitionTargets(nodes, context)
      const possible = listFeasibleShapes(targets)
      if (possible.length === 0) return []
      // A window is a fault's start time and duration.
      return mapPacked(drawWindows(random, options, context.until), ({ at, lasts }) => {
        const drawn = drawPartition(random, random.pick(possible), random.shuffle(targets))
        const cut = by === undefined ? drawn : expandToNodes(drawn, by, nodes, context)
        return timed(at, { type: 'partition', cut, lasts })
      })
    },
  }
}

/** The shapes that can be applied to whole machines, racks or sites. */
export const locationPartitionKinds = ['halves', 'minority', 'pieces', 'oneWay', 'isolate'] as const

/** Converts a partition of locations into a partition of their nodes. */
function expandToNodes(
  cut: PartitionShape,
  by: LocationKind,
  nodes: readonly string[],
  { locate = defaultLocation }: GeneratorContext,
): PartitionShape {
  const nodesIn = (locations: readonly string[]) =>
    nodes.filter((node) => locations.includes(locate(node)[by] ?? ''))
  if (cut.shape === 'groups') return { shape: 'groups', groups: cut.groups.map(nodesIn) }
  if (cut.shape === 'oneWay')
    return { shape: 'oneWay', from: nodesIn(cut.from), to: nodesIn(cut.to) }
  if (cut.shape !== 'isolate') return cut
  const isolated = nodesIn([cut.node])
  return { shape: 'groups', groups: [isolated, nodes.filter((node) => !isolated.includes(node))] }
}

const nodesMinByShape: Readonly<Record<PartitionKind, number>> = {
  halves: 2,
  minority: 3,
  pieces: 3,
  oneWay: 2,
  bridge: 3,
  ring: 4,
  isolate: 2,
}

/** `nodes` must already be shuffled. */
function drawPartition(
  random: Random,
  kind: PartitionKind,
  nodes: readonly string[],
): PartitionShape {
  const [first, ...others] = nodes as [string, ...string[]]
  switch (kind) {
    case 'halves':
      return { shape: 'groups', groups: splitAt(nodes, [Math.floor(nodes.length / 2)]) }
    case 'minority':
      return {
        shape: 'groups',
        groups: splitAt(nodes, [random.int(1, Math.floor((nodes.length - 1) / 2))]),
      }
    case 'pieces': {
      const boundaries = mapPacked(nodes, (_, index) => index).slice(1)
      const chosen = random
        .sample(boundaries, random.int(2, boundaries.length))
        .sort((a, b) => a - b)
      return { shape: 'groups', groups: splitAt(nodes, chosen) }
    }
    case 'oneWay': {
      const [from, to] = splitAt(nodes, [random.int(1, nodes.length - 1)])
      return { shape: 'oneWay', from: from!, to: to! }
    }
    case 'bridge':
      return {
        shape: 'bridge',
        bridge: first,
        sides: splitAt(others, [Math.ceil(others.length / 2)]),
      }
    case 'ring':
      return { shape: 'ring', ring: nodes }
    case 'isolate':
      return { shape: 'isolate', node: first }
    default:
      return kind satisfies never
  }
}

function splitAt(nodes: readonly string[], boundaries: readonly number[]): string[][] {
  return mapPacked([0, ...boundaries], (from, index) =>
    nodes.slice(from, boundaries[index] ?? nodes.length),
  )
}

function toShape(kind: PartitionKind): PartitionShape['shape'] {
  return kind === 'halves' || kind === 'minority' || kind === 'pieces' ? 'groups' : kind
}
