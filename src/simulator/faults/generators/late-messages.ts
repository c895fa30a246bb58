import { type Micros, ms, seconds } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import type { Delay } from '../delay.ts'
import { at as timed } from '../fault.ts'
import { drawLogUniform, type FaultGenerator, type Span } from '../generator.ts'
import { drawWindows } from './fault-windows.ts'
import { isAimedAtTargets, resolveTargets, type Targets } from './options.ts'

/** Options for {@link lateMessages}. */
export interface LateMessageOptions extends Targets {
  /** The mean time between two faults in µs. @defaultValue `ms(200)` */
  readonly every?: Micros
  /** The range of the extra delay in µs. @defaultValue `[ms(10), seconds(2)]` */
  readonly by?: Span
  /** Whether half of the faults replay messages instead of holding them back. @defaultValue true */
  readonly duplicates?: boolean
}

const checkOptions = is.options<LateMessageOptions>({
  nodes: is.names(),
  every: is.time(),
  by: is.range({ example: '[ms(10), seconds(2)]' }),
  duplicates: is.boolean(),
})

/**
 * Makes a few messages arrive very late, when their sender or receiver may have another role, term
 * or incarnation. Each fault picks a node, and delays the next message of each type that it sends
 * or receives on each link, so rare types are delayed as often as common ones. It also allows
 * guided runs (in which a search picks faults as the run proceeds) to deliver messages late.
 * @throws UsageError for an unknown option or an invalid value.
 */
export function lateMessages(options: LateMessageOptions = {}): FaultGenerator {
  checkOptions(options, 'lateMessages()')
  const { every = ms(200), by = [ms(10), seconds(2)], duplicates = true } = options
  const lastFor: Span = [Math.ceil(every / 4), 2 * every]
  return {
    name: 'lateMessages',
    kinds: ['delay'],
    // The ranges within which a fault's duration and delay stay when a failure is minimized.
    ranges: () => ({ lasts: lastFor, by, every }),
    canDraw: (fault, context) =>
      isAimedAtTargets(fault, options, context) &&
      fault.type === 'delay' &&
      (duplicates || !fault.duplicate),
    generate(random, context) {
      const nodes = resolveTargets('lateMessages', options, context)
      if (nodes.length === 0) return []
      return drawWindows(random, { every, lastFor }, context.until).map(({ at, lasts }) => {
        const node = [random.pick(nodes)]
        const fault: Delay = {
          type: 'delay',
          ...(random.chance(1, 2) ? { from: node } : { to: node }),
          by: drawLogUniform(random, ...by),
          count: 1,
          ...(random.chance(1, 2) && duplicates && { duplicate: true }),
          lasts,
        }
        return timed(at, fault)
      })
    },
  }
}
