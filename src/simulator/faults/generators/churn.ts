import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { invalid } from '../../options/messages.ts'
import { addNode, removeNode, type TimedFault, at as timed } from '../fault.ts'
import { drawLogUniform, type FaultGenerator, type GeneratorContext } from '../generator.ts'
import { checkFaultCount } from './fault-windows.ts'
import { checkNodeCount, resolveTargets, type Targets, targetsShape } from './options.ts'

/** Options for {@link churn}. */
export interface ChurnOptions extends Targets {
  /** Typical interval between membership changes, in µs. */
  readonly every: Micros
  /**
   * Minimum cluster size.
   * @defaultValue the initial size
   */
  readonly atLeast?: number
  /**
   * Whether nodes join in the listed order in guided runs too, for a system that relies on it.
   * @defaultValue false
   */
  readonly inOrder?: boolean
}

const checkOptions = is.options<ChurnOptions>(
  { ...targetsShape, every: is.time(), atLeast: checkNodeCount, inOrder: is.boolean() },
  ['every'],
)

/**
 * Generates membership changes. Nodes declared with `later()`, which are absent at the start, join
 * in order, and any present node may be removed along with its disk. Each node joins and leaves at
 * most once. Guided runs also shuffle the order of joining, and some group the changes into bursts.
 */
export function churn(options: ChurnOptions): FaultGenerator {
  checkOptions(options, 'churn()')
  const getInitialMembership = (context: GeneratorContext) => {
    const nodes = resolveTargets('churn', options, context)
    // The nodes that are absent at the start.
    const { later = [] } = context
    const pending = nodes.filter((node) => later.includes(node))
    const present = nodes.filter((node) => !later.includes(node))
    return { pending, present, atLeast: options.atLeast ?? present.length }
  }
  return {
    name: 'churn',
    kinds: ['add', 'remove'],
    // The kinds that can occur in this cluster.
    possible(context) {
      const { pending, present, atLeast } = getInitialMembership(context)
      const canRemove = present.length + pending.length > atLeast
      return [...(pending.length > 0 ? ['add'] : []), ...(canRemove ? ['remove'] : [])]
    },
    generate(random, context) {
      const { pending, present, atLeast } = getInitialMembership(context)
      if (pending.length === 0 && present.length <= atLeast)
        throw invalid(
          `Expected churn(…) to find nodes that can join, such as nodes: { …, n4: later(…) }, or that can leave, such as churn({ atLeast: ${Math.max(0, present.length - 1)} }), got neither.`,
        )
      const joiners = context.isGuided && !options.inOrder ? random.shuffle(pending) : pending
      const drawInterval =
        context.isGuided && random.chance(1, 4) ? drawBurstyInterval : drawUniformInterval
      const drawn: TimedFault[] = []
      let at = random.int(0, options.every)
      while (at < context.until - 1) {
        checkFaultCount(drawn.length, options.every)
        const canRemove = present.length > atLeast
        if (joiners.length === 0 && !canRemove) break
        const shouldAdd = joiners.length > 0 && (random.chance(1, 2) || !canRemove)
        if (shouldAdd) {
          const node = joiners.shift()!
          present.push(node)
          drawn.push(timed(at, addNode(node)))
        } else {
          const [node] = present.splice(random.int(0, present.length - 1), 1)
          drawn.push(timed(at, removeNode(node!)))
        }
        at += drawInterval(random, options.every)
      }
      return drawn
    },
  }
}

function drawUniformInterval(random: Random, every: Micros): Micros {
  return random.int(1, every * 2)
}

/** Has the same range and mean, but is mostly near one end of the range. */
function drawBurstyInterval(random: Random, every: Micros): Micros {
  const short = drawLogUniform(random, Math.ceil(every / 100), every)
  return random.chance(1, 2) ? short : every * 2 + 1 - short
}
