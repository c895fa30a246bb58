import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { createBudgetFilter } from '../budget.ts'
import { pause, at as timed } from '../fault.ts'
import type { FaultGenerator, Span } from '../generator.ts'
import { drawNodeWindows } from './fault-windows.ts'
import {
  checkNodeCount,
  isAimedAtTargets,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/** Options for {@link pauses}. */
export interface PauseOptions extends Targets {
  /** Typical interval between pauses, in µs. */
  readonly every: Micros
  /** Range of pause durations in µs. */
  readonly lastFor: Span
  /**
   * Maximum number of nodes paused at once.
   * @defaultValue a minority
   */
  readonly atMost?: number
}

const checkOptions = is.options<PauseOptions>(
  { ...targetsShape, ...timingShape, atMost: checkNodeCount },
  ['every', 'lastFor'],
)

/**
 * Generates process pauses, like long garbage collections, after which a node acts on stale state.
 */
export function pauses(options: PauseOptions): FaultGenerator {
  checkOptions(options, 'pauses()')
  const applyBudget = createBudgetFilter(options)
  return {
    name: 'pauses',
    kinds: ['pause'],
    // Filters a schedule so that it respects the limit on nodes down at once.
    within: applyBudget,
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: options.lastFor, every: options.every }),
    canDraw: (fault, context) => isAimedAtTargets(fault, options, context),
    generate(random, context) {
      const nodes = resolveTargets('pauses', options, context)
      const drawn = drawNodeWindows(random, options, nodes, context.until).map(
        ({ at, node, lasts }) => timed(at, pause(node, { lasts })),
      )
      return applyBudget(drawn, context)
    },
  }
}
