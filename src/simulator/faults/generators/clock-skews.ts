import type { Random } from '../../kernel/random.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { clockDrift, clockJump, type TimedFault, at as timed } from '../fault.ts'
import {
  deriveSubstream,
  drawLogUniform,
  type FaultGenerator,
  type Span,
  sortByTime,
} from '../generator.ts'
import { drawNodeWindows } from './fault-windows.ts'
import {
  checkKinds,
  isAimedAtTargets,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

const clockFaults = ['clockJump', 'clockDrift'] as const

/** Options for {@link clockSkews}. */
export interface ClockSkewOptions extends Targets {
  /** Typical interval between jumps, and between drifts, in µs. */
  readonly every: Micros
  /** How long a clock drifts, µs. */
  readonly lastFor: Span
  /**
   * The kinds of clock fault.
   * @defaultValue both
   */
  readonly kinds?: readonly ('clockJump' | 'clockDrift')[]
  /**
   * Maximum total offset that jumps may cause in either direction, in µs.
   * @defaultValue `ms(500)`
   */
  readonly offset?: Micros
  /**
   * Maximum drift in parts per million.
   * @defaultValue 100,000 (10 %)
   */
  readonly drift?: number
}

const checkOptions = is.options<ClockSkewOptions>(
  {
    ...targetsShape,
    ...timingShape,
    kinds: checkKinds(clockFaults),
    offset: is.time(),
    drift: is.satisfying<number>(
      'whole millionths, from 1 to 999999',
      (drift) => Number.isInteger(drift) && drift >= 1 && drift <= 999_999,
    ),
  },
  ['every', 'lastFor'],
)

/** Generates clock jumps and drift. The accumulated jumps of a clock never exceed `offset`. */
export function clockSkews(options: ClockSkewOptions): FaultGenerator {
  checkOptions(options, 'clockSkews()')
  const { offset = ms(500), drift = 100_000 } = options
  const kinds: readonly string[] = options.kinds ?? clockFaults
  return {
    name: 'clockSkews',
    kinds,
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: options.lastFor }),
    canDraw: (fault, context) => isAimedAtTargets(fault, options, context),
    generate(random, context) {
      const nodes = resolveTargets('clockSkews', options, context)
      const jumpStream = deriveSubstream(random, 'clockJump')
      const driftStream = deriveSubstream(random, 'clockDrift')
      return sortByTime([
        ...(kinds.includes('clockJump')
          ? drawJumps(jumpStream, options, nodes, context.until, offset)
          : []),
        ...(kinds.includes('clockDrift')
          ? drawDrifts(driftStream, options, nodes, context.until, drift)
          : []),
      ])
    },
  }
}

function drawJumps(
  random: Random,
  { every }: ClockSkewOptions,
  nodes: readonly string[],
  until: Micros,
  offsetMax: Micros,
): TimedFault[] {
  // Each clock's current offset. Jumps are instantaneous, so their windows last only 1 µs.
  const offsets = new Map<string, Micros>()
  return drawNodeWindows(random, { every, lastFor: [1, 1] }, nodes, until).flatMap(
    ({ at, node }) => {
      const offset = drawSigned(random, offsetMax)
      const by = offset - (offsets.get(node) ?? 0)
      offsets.set(node, offset)
      return by === 0 ? [] : [timed(at, clockJump(node, by))]
    },
  )
}

function drawDrifts(
  random: Random,
  timing: ClockSkewOptions,
  nodes: readonly string[],
  until: Micros,
  max: number,
): TimedFault[] {
  return drawNodeWindows(random, timing, nodes, until).map(({ at, node, lasts }) =>
    timed(at, clockDrift(node, drawSigned(random, max), { lasts })),
  )
}

function drawSigned(random: Random, max: number): number {
  const size = drawLogUniform(random, 1, max)
  return random.chance(1, 2) ? size : -size
}
