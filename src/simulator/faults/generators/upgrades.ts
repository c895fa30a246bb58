import { type Micros, ms } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { createBudgetFilter } from '../budget.ts'
import { type TimedFault, at as timed, upgrade } from '../fault.ts'
import { drawLogUniform, type FaultGenerator, type Span } from '../generator.ts'
import {
  checkNodeCount,
  checkVersions,
  isAimedAtTargets,
  resolveTargets,
  type Targets,
  targetsShape,
  timingShape,
} from './options.ts'

/** Options for {@link upgrades}. */
export interface UpgradeOptions extends Targets {
  /**
   * A key of the scenario's `versions`. Several are rolled out in sequence, for example to test a
   * rollback.
   */
  readonly to: string | readonly string[]
  /** Typical interval between the upgrades of two nodes, in µs. */
  readonly every: Micros
  /**
   * Range of a node's downtime in µs.
   * @defaultValue `[ms(1), ms(500)]`
   */
  readonly downFor?: Span
  /**
   * Maximum number of nodes down at once.
   * @defaultValue a minority
   */
  readonly atMost?: number
}

const checkOptions = is.options<UpgradeOptions>(
  {
    ...targetsShape,
    to: checkVersions,
    every: is.time(),
    downFor: timingShape.lastFor,
    atMost: checkNodeCount,
  },
  ['to', 'every'],
)

/**
 * Generates a rolling upgrade that starts at a random time and visits the nodes in random order. If
 * time runs out, the cluster stays on mixed versions.
 */
export function upgrades(options: UpgradeOptions): FaultGenerator {
  checkOptions(options, 'upgrades()')
  const lastFor = options.downFor ?? [ms(1), ms(500)]
  const versions = typeof options.to === 'string' ? [options.to] : options.to
  const applyBudget = createBudgetFilter(options)
  return {
    name: 'upgrades',
    kinds: ['upgrade'],
    // Filters a schedule so that it respects the limit on nodes down at once.
    within: applyBudget,
    // The range within which a fault's duration stays when a failure is minimized.
    ranges: () => ({ lasts: lastFor }),
    canDraw: (fault, context) => isAimedAtTargets(fault, options, context),
    generate(random, context) {
      const nodes = resolveTargets('upgrades', options, context)
      const drawn: TimedFault[] = []
      let at = random.int(0, Math.max(0, context.until - 2))
      for (const version of versions)
        for (const node of random.shuffle(nodes)) {
          if (at >= context.until - 1) break
          const lasts = Math.min(drawLogUniform(random, ...lastFor), context.until - at - 1)
          drawn.push(timed(at, upgrade(node, version, { lasts })))
          at += random.int(1, options.every * 2)
        }
      return applyBudget(drawn, context)
    },
  }
}
