import { ms } from '../kernel/time.ts'
import type { Context } from '../node/context.ts'
import { defineNode } from '../node/define-node.ts'
import type { NodeFactory } from '../node/definition.ts'

/** What can happen next, by its description, and what it changes. */
export type Steps<State> = Map<string, () => Partial<State>>

/**
 * A specification as one node without messages. Each step that is possible is a timer, so that a search takes them in every
 * order, and a run in any.
 */
export function stepModel<State extends object, Settings>(
  kind: string,
  initial: (settings: Settings) => State,
  stepsOf: (state: State, settings: Settings) => Steps<State>,
): NodeFactory<State, Settings> {
  const offer = (state: State, ctx: Context<never, Settings, 'step'>) => {
    for (const step of stepsOf(state, ctx.options).keys()) ctx.after([ms(1), ms(100)], 'step', step)
  }
  return defineNode<State, never, Settings, 'step'>(kind, {
    initial,
    boot: offer,
    timeout: {
      step(state, ctx, taken) {
        const steps = stepsOf(state, ctx.options)
        for (const step of steps.keys()) ctx.cancel('step', step)
        Object.assign(state, steps.get(taken)!())
        offer(state, ctx)
      },
    },
  })
}
