import type { Random } from '../../kernel/random.ts'
import { type Micros, ms } from '../../kernel/time.ts'
import { uniform } from '../../network/latency.ts'
import type { LinkOptions } from '../../network/link-behaviour.ts'
import * as is from '../../options/checks.ts'
import { degrade, at as timed } from '../fault.ts'
import { drawLogUniform, type FaultGenerator, type Span } from '../generator.ts'
import { drawLinkSet } from './clogs.ts'
import { drawWindows } from './fault-windows.ts'
import {
  checkKinds,
  isAimedAtTargets,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/**
 * Kinds of link degradation. `reordering` affects only non-FIFO links. Receivers detect
 * `corruption`, but not `silentCorruption`.
 */
export const degradationKinds = [
  'loss',
  'duplication',
  'delay',
  'reordering',
  'corruption',
  'silentCorruption',
] as const

/** One of {@link degradationKinds}. */
export type DegradationKind = (typeof degradationKinds)[number]

export const defaultDegradations = degradationKinds.filter((kind) => kind !== 'silentCorruption')

/** Options for {@link degradations}. */
export interface DegradationOptions extends Targets {
  /** Typical interval between bursts, in µs. */
  readonly every: Micros
  /** Range of burst durations in µs. */
  readonly lastFor: Span
  /**
   * The kinds of degradation.
   * @defaultValue all but `silentCorruption`, which few protocols tolerate
   */
  readonly changes?: readonly DegradationKind[]
  /**
   * Latency range of delayed messages in µs.
   * @defaultValue `[ms(5), ms(500)]`
   */
  readonly latency?: Span
}

const checkOptions = is.options<DegradationOptions>(
  {
    ...targetsShape,
    ...timingShape,
    changes: checkKinds(degradationKinds),
    latency: is.range({ example: '[ms(5), ms(500)]' }),
  },
  ['every', 'lastFor'],
)

/**
 * Generates bursts in which some or all links lose, duplicate, delay, reorder or corrupt messages.
 */
export function degradations(options: DegradationOptions): FaultGenerator {
  checkOptions(options, 'degradations()')
  const latency = options.latency ?? [ms(5), ms(500)]
  const kinds = options.changes ?? defaultDegradations
  return {
    name: 'degradations',
    kinds: ['degrade'],
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: options.lastFor, every: options.every }),
    canDraw: (fault, context) =>
      isAimedAtTargets(fault, options, context) &&
      fault.type === 'degrade' &&
      kinds.some((kind) => isOfKind(fault.change, kind)),
    generate(random, context) {
      const nodes = resolveTargets('degradations', options, context)
      if (nodes.length === 0) return []
      return drawWindows(random, options, context.until).map(({ at, lasts }) => {
        const change = drawChange(random, random.pick(kinds), latency)
        const everywhere = options.nodes === undefined && random.chance(1, 2)
        return timed(
          at,
          degrade(change, { ...(everywhere ? {} : drawEndpoints(random, nodes)), lasts }),
        )
      })
    },
  }
}

/**
 * Draws the affected links. With a single target node, these are all its outgoing or all its
 * incoming links.
 */
function drawEndpoints(
  random: Random,
  nodes: readonly string[],
): { from?: readonly string[]; to?: readonly string[] } {
  if (nodes.length === 1) return random.chance(1, 2) ? { from: nodes } : { to: nodes }
  const [from, to] = drawLinkSet(random, nodes)
  return { from, to }
}

function drawChange(random: Random, kind: DegradationKind, latency: Span): Partial<LinkOptions> {
  // Log-uniform from 1 % to 80 %.
  const probability = drawLogUniform(random, 10_000, 800_000)
  const delay = drawLogUniform(random, ...latency)
  switch (kind) {
    case 'loss':
      return { loss: probability }
    case 'duplication':
      return { duplication: probability }
    case 'delay':
      return { latency: uniform(delay, Math.ceil(delay * 1.25)) }
    case 'reordering':
      return { latency: uniform(0, delay) }
    case 'corruption':
      return { corruption: probability, corruptionIs: 'detected' }
    case 'silentCorruption':
      return { corruption: probability, corruptionIs: 'silent' }
    default:
      return kind satisfies never
  }
}

function isOfKind(change: Partial<LinkOptions>, kind: DegradationKind): boolean {
  if (kind === 'delay' || kind === 'reordering') return change.latency !== undefined
  if (change.corruptionIs === 'silent') return kind === 'silentCorruption'
  return kind in change
}
