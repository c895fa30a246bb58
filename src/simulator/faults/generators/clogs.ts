import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { clog, at as timed } from '../fault.ts'
import type { FaultGenerator, Span } from '../generator.ts'
import { drawWindows } from './fault-windows.ts'
import {
  isAimedAtTargets,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/** Options for {@link clogs}. */
export interface ClogOptions extends Targets {
  /** Typical interval between clogs, in µs. */
  readonly every: Micros
  /** Range of clog durations in µs. */
  readonly lastFor: Span
}

const checkOptions = is.options<ClogOptions>({ ...targetsShape, ...timingShape }, [
  'every',
  'lastFor',
])

/**
 * Generates clogs, which hold messages and deliver them all at once when the clog ends. A clog
 * affects one direction of a single link, of all of a node's links, or of all links between two
 * groups.
 */
export function clogs(options: ClogOptions): FaultGenerator {
  checkOptions(options, 'clogs()')
  return {
    name: 'clogs',
    kinds: ['clog'],
    // The kinds that can occur in this cluster.
    possible: ({ nodes }) => ((options.nodes ?? nodes).length < 2 ? [] : ['clog']),
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: options.lastFor, every: options.every }),
    canDraw: (fault, context) => isAimedAtTargets(fault, options, context),
    generate(random, context) {
      const nodes = resolveTargets('clogs', options, context)
      if (nodes.length < 2) return []
      return drawWindows(random, options, context.until).map(({ at, lasts }) =>
        timed(at, clog(...drawLinkSet(random, nodes), { lasts })),
      )
    },
  }
}

/** Draws disjoint sets of senders and receivers; often one of them is a single node. */
export function drawLinkSet(
  random: Random,
  nodes: readonly string[],
): [from: readonly string[], to: readonly string[]] {
  const [first, ...others] = random.shuffle(nodes) as [string, ...string[]]
  switch (random.int(0, 3)) {
    case 0:
      return [[first], others.slice(0, 1)]
    case 1:
      return [[first], others]
    case 2:
      return [others, [first]]
    default: {
      const size = random.int(0, others.length - 1)
      return [[first, ...others.slice(0, size)], others.slice(size)]
    }
  }
}
