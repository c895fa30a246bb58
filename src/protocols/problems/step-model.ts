import { ms } from '../../simulator/kernel/time.ts'
import type { Context } from '../../simulator/node/context.ts'
import { defineNode } from '../../simulator/node/define-node.ts'
import type { NodeFactory } from '../../simulator/node/definition.ts'

/** The enabled steps, by description. Each returns the state fields that it changes. */
export type Steps<State> = Map<string, () => Partial<State>>

/**
 * Defines a specification as a single node that sends no messages. Each enabled step is a timer, so
 * the model checker explores every order and a simulation picks a random one.
 */
export function defineStepModel<State extends object, Settings>(
  kind: string,
  initial: (settings: Settings) => State,
  getEnabledSteps: (state: State, settings: Settings) => Steps<State>,
): NodeFactory<State, Settings> {
  const scheduleEnabledSteps = (state: State, ctx: Context<never, Settings, 'step'>) => {
    for (const step of getEnabledSteps(state, ctx.options).keys())
      ctx.after([ms(1), ms(100)], 'step', step)
  }
  return defineNode<State, never, Settings, 'step'>(kind, {
    initial,
    boot: scheduleEnabledSteps,
    timeout: {
      step(state, ctx, chosenStep) {
        const steps = getEnabledSteps(state, ctx.options)
        for (const step of steps.keys()) ctx.cancel('step', step)
        Object.assign(state, steps.get(chosenStep)!())
        scheduleEnabledSteps(state, ctx)
      },
    },
  })
}
