import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { slow, at as timed } from '../fault.ts'
import { drawLogUniform, type FaultGenerator, type Span } from '../generator.ts'
import { drawNodeWindows } from './fault-windows.ts'
import {
  isAimedAtTargets,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/** Options for {@link slowdowns}. */
export interface SlowdownOptions extends Targets {
  /** Typical interval between slowdowns, in µs. */
  readonly every: Micros
  /** Range of slowdown durations in µs. */
  readonly lastFor: Span
  /**
   * Range of the slowdown factor.
   * @defaultValue `[2, 100]`
   */
  readonly factor?: readonly [min: number, max: number]
}

const checkOptions = is.options<SlowdownOptions>(
  { ...targetsShape, ...timingShape, factor: is.range({ example: '[2, 100]' }) },
  ['every', 'lastFor'],
)

/** Generates gray failures: nodes that stay up but respond slowly. */
export function slowdowns(options: SlowdownOptions): FaultGenerator {
  checkOptions(options, 'slowdowns()')
  const factor: Span = options.factor ?? [2, 100]
  return {
    name: 'slowdowns',
    kinds: ['slow'],
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: options.lastFor, every: options.every }),
    canDraw: (fault, context) =>
      isAimedAtTargets(fault, options, context) &&
      fault.type === 'slow' &&
      fault.factor <= factor[1],
    generate(random, context) {
      const nodes = resolveTargets('slowdowns', options, context)
      return drawNodeWindows(random, options, nodes, context.until).map(({ at, node, lasts }) =>
        timed(at, slow(node, drawLogUniform(random, ...factor), { lasts })),
      )
    },
  }
}
