import type { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { type Endpoints, type Intrusion, at as timed } from '../fault.ts'
import { drawLogUniform, type FaultGenerator } from '../generator.ts'
import { drawWindows } from './fault-windows.ts'
import { checkKinds, resolveTargets, type Targets, targetsShape } from './options.ts'

/** The actions of a man-in-the-middle attacker. */
export const intrusionKinds = ['replay', 'alter', 'forge'] as const

/**
 * Options for {@link intrusions}. With `nodes`, only their messages are attacked; otherwise all
 * are, including clients'.
 */
export interface IntrusionOptions extends Targets {
  /** Typical interval between attacks, in µs. */
  readonly every: Micros
  /**
   * The kinds of attack.
   * @defaultValue all
   */
  readonly kinds?: readonly Intrusion['type'][]
}

const checkOptions = is.options<IntrusionOptions>(
  { ...targetsShape, every: is.time(), kinds: checkKinds(intrusionKinds) },
  ['every'],
)

/**
 * Generates man-in-the-middle attacks. The attacker sees every message but knows no keys. It
 * replays old messages, and alters or forges messages using fields that it has seen.
 */
export function intrusions(options: IntrusionOptions): FaultGenerator {
  checkOptions(options, 'intrusions()')
  const kinds = options.kinds ?? intrusionKinds
  return {
    name: 'intrusions',
    kinds,
    generate(random, context) {
      const nodes = resolveTargets('intrusions', options, context)
      if (nodes.length === 0) return []
      // Attacks are instantaneous, so their windows last only 1 µs.
      return drawWindows(random, { every: options.every, lastFor: [1, 1] }, context.until).map(
        ({ at }) => {
          const endpoints = options.nodes === undefined ? {} : drawEndpoint(random, nodes)
          return timed(at, { ...drawIntrusion(random, random.pick(kinds)), ...endpoints })
        },
      )
    },
  }
}

function drawEndpoint(random: Random, nodes: readonly string[]): Endpoints<string> {
  const node = random.pick(nodes)
  return random.chance(1, 2) ? { from: node } : { to: node }
}

function drawIntrusion(random: Random, type: Intrusion['type']): Intrusion {
  const contentSeed = random.int(0, 999_999)
  switch (type) {
    case 'replay': {
      // Older messages tend to do more harm, so sample ages at all scales.
      const back = drawLogUniform(random, 1, 256) - 1
      return { type, ...(back > 0 && { back }) }
    }
    case 'alter':
      return { type, change: contentSeed }
    case 'forge':
      return { type, message: contentSeed }
    default:
      return type satisfies never
  }
}
