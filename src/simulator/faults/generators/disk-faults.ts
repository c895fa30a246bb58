import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { type DiskFaultKind, diskFaultKinds } from '../../storage/disk.ts'
import { createBudgetFilter } from '../budget.ts'
import { crash, diskFault, restart, type TimedFault, at as timed } from '../fault.ts'
import { drawLogUniform, type FaultGenerator, type Span } from '../generator.ts'
import { drawNodeWindows } from './fault-windows.ts'
import {
  checkKinds,
  checkNodeCount,
  isAimedAtTargets,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/** Options for {@link diskFaults}. */
export interface DiskFaultOptions extends Targets {
  /** Typical interval between faults, in µs. */
  readonly every: Micros
  /** Range of fault durations in µs. */
  readonly lastFor: Span
  readonly kinds: readonly DiskFaultKind[]
  /**
   * If set, half of the faults that show only after a crash (`torn-write`, `fsync-lies`,
   * `reordered-writes`, and `lost-names`, which loses unsynced directory entries) also crash the
   * node for this long, in µs.
   */
  readonly crashFor?: Span
  /**
   * Maximum number of nodes stopped by disk faults at once.
   * @defaultValue a minority
   */
  readonly atMost?: number
}

const checkOptions = is.options<DiskFaultOptions>(
  {
    ...targetsShape,
    ...timingShape,
    kinds: checkKinds(diskFaultKinds),
    crashFor: timingShape.lastFor,
    atMost: checkNodeCount,
  },
  ['every', 'lastFor', 'kinds'],
)

/**
 * Generates disk faults. `full` and `fsync-fails` stop a node that has persistent fields, so the
 * node is restarted when the fault ends.
 */
export function diskFaults(options: DiskFaultOptions): FaultGenerator {
  checkOptions(options, 'diskFaults()')
  const { crashFor, kinds } = options
  const applyBudget = createBudgetFilter(options)
  return {
    name: 'diskFaults',
    kinds: [
      ...kinds,
      ...(kinds.some(stopsNode) ? ['restart'] : []),
      ...(crashFor && kinds.some(needsCrashToShow) ? ['crash'] : []),
    ],
    // Filters a schedule so that it respects the limit on nodes down at once.
    within: applyBudget,
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: ({ type }) => ({ lasts: type === 'crash' && crashFor ? crashFor : options.lastFor }),
    canDraw: (fault, context) => isAimedAtTargets(fault, options, context),
    generate(random, context) {
      const nodes = resolveTargets('diskFaults', options, context)
      // The time in µs by which all faults must have ended.
      const { until } = context
      const drawn: TimedFault[] = []
      // Leave 1 µs for the restart after the fault.
      for (const { at, node, lasts } of drawNodeWindows(random, options, nodes, until - 1)) {
        const kind = random.pick(kinds)
        const shouldCrash = random.chance(1, 2)
        const crashTime = at + random.int(0, lasts)
        drawn.push(timed(at, diskFault(node, kind, { lasts })))
        if (stopsNode(kind)) drawn.push(timed(at + lasts + 1, restart(node)))
        if (crashFor && shouldCrash && needsCrashToShow(kind))
          drawn.push(
            timed(
              crashTime,
              crash(node, {
                lasts: Math.min(drawLogUniform(random, ...crashFor), until - crashTime - 1),
              }),
            ),
          )
      }
      return applyBudget(drawn, context)
    },
  }
}

function stopsNode(kind: DiskFaultKind): boolean {
  return kind === 'full' || kind === 'fsync-fails'
}

function needsCrashToShow(kind: DiskFaultKind): boolean {
  return ['torn-write', 'fsync-lies', 'reordered-writes', 'lost-names'].includes(kind)
}
