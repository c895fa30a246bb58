import type { Micros } from '../../../kernel/time.ts'
import { configured } from '../../../node/configured.ts'
import type { AnyMessage } from '../../../node/context.ts'
import { defineNode } from '../../../node/define-node.ts'
import type { NodeFactory } from '../../../node/definition.ts'
import * as is from '../../../options/checks.ts'
import type { Equilibrium } from './queueing.ts'

/** What a formula predicts, and under which name. */
export interface PredictionOptions {
  /** The queue: `mmc({ rate, work, servers })`. */
  readonly of: Equilibrium
  /** When it is written down, µs: not before the scenario's warm-up is over. */
  readonly at: Micros
  /** 'formula' unless told. */
  readonly measure?: string
}

const checked = is.settings({
  of: is.satisfying<Equilibrium>(
    'a queue, such as mmc({ rate: 50, work: ms(10) })',
    ({ percentile }) => typeof percentile === 'function',
  ),
  at: is.time(undefined, 0),
  measure: is.name('formula'),
})

function resolvePredictionOptions(options: PredictionOptions) {
  const { of, ...settings } = checked(options, 'prediction')
  const length = of.utilisation < 1 ? 999 : 0
  return { ...settings, quantiles: Array.from({ length }, (_, index) => of.percentile((index + 1) / 10)) }
}

/**
 * Writes a formula's latencies down as a measure, a value for each tenth of a percentile, so that tables and sweeps show
 * them beside those of the run. Of a queue without an equilibrium it writes nothing.
 */
export const prediction: NodeFactory<object, PredictionOptions> = configured(
  defineNode<object, AnyMessage, ReturnType<typeof resolvePredictionOptions>, 'predict'>('prediction', {
    client: true,
    initial: () => ({}),
    boot: (_state, ctx) => ctx.after(ctx.options.at, 'predict'),
    timeout: {
      predict(_state, ctx) {
        for (const latency of ctx.options.quantiles) ctx.measure(ctx.options.measure, latency, 'µs')
      },
    },
  }),
  resolvePredictionOptions,
)
