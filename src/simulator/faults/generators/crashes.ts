import { mapPacked } from '../../kernel/map-packed.ts'
import type { PerMillion } from '../../kernel/probability.ts'
import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { createBudgetFilter } from '../budget.ts'
import { crash, type Place, at as timed, wipe } from '../fault.ts'
import type { FaultGenerator, Span } from '../generator.ts'
import { outageLabel } from '../label.ts'
import { drawNodeWindows } from './fault-windows.ts'
import {
  checkLocationKind,
  checkNodeCount,
  isAimedAtTargets,
  type LocationScope,
  listLocations,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/** Options for {@link crashes}. */
export interface CrashOptions extends Targets, LocationScope {
  /** Typical interval between crashes, in µs. */
  readonly every: Micros
  /** How long a node stays down, µs. */
  readonly downFor: Span
  /**
   * Maximum number of nodes down at once.
   * @defaultValue a minority of the nodes or, with `by` (machine, rack or site), the nodes of a
   *   minority of those locations
   */
  readonly atMost?: number
  /**
   * Probability that a crash also erases the disk, in parts per million. Consensus protocols do not
   * tolerate this.
   * @defaultValue 0
   */
  readonly wipe?: PerMillion
}

const checkOptions = is.options<CrashOptions>(
  {
    ...targetsShape,
    every: is.time(),
    downFor: timingShape.lastFor,
    atMost: checkNodeCount,
    by: checkLocationKind,
    wipe: is.perMillion(),
  },
  ['every', 'downFor'],
)

/**
 * Generates crashes and restarts, including overlapping crashes and repeated crashes right after a
 * restart.
 * @example
 * faults: [crashes({ every: seconds(1), downFor: [ms(10), ms(500)] })]
 */
export function crashes(options: CrashOptions): FaultGenerator {
  checkOptions(options, 'crashes()')
  const timing = { every: options.every, lastFor: options.downFor }
  const wipeProbability = options.wipe ?? 0
  const applyBudget = createBudgetFilter(options)
  // If set, whole machines, racks or sites crash instead of single nodes.
  const { by } = options
  const kinds = [
    ...(wipeProbability < 1_000_000 ? ['crash' as const] : []),
    ...(wipeProbability > 0 ? ['wipe' as const] : []),
  ]
  return {
    name: 'crashes',
    kinds: by === undefined ? kinds : kinds.map((kind) => outageLabel(by, kind)),
    // Filters a schedule so that it respects the limit on nodes down at once.
    within: applyBudget,
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: options.downFor, every: options.every }),
    canDraw: (fault, context) => isAimedAtTargets(fault, options, context),
    generate(random, context) {
      const nodes = resolveTargets('crashes', options, context)
      const targets = by === undefined ? nodes : listLocations('crashes', by, nodes, context)
      // With `by`, `node` is the name of a machine, rack or site.
      const drawn = mapPacked(
        drawNodeWindows(random, timing, targets, context.until),
        ({ at, node, lasts }) => {
          const createFault = random.chance(wipeProbability) ? wipe : crash
          return timed(
            at,
            by === undefined
              ? createFault(node, { lasts })
              : createFault({ [by]: node } as Place, { lasts }),
          )
        },
      )
      return applyBudget(drawn, context)
    },
  }
}
