// <imports>
import { at, defineNode, defineProgram, isolate, ms } from 'lightcone'
// </imports>

export type Message = { type: 'attack at dawn?' } | { type: 'yes' } | { type: 'then we attack' }

/** Proposes the attack, attacks once she has his reply, and confirms. */
export const anna = defineProgram<{ attacks: boolean }, Message>('anna', {
  initial: () => ({ attacks: false }),
  *run(state, ctx) {
    const answer = yield* ctx.call('bert', { type: 'attack at dawn?' }, ms(20))
    if (answer === null) return
    state.attacks = true
    ctx.send('bert', { type: 'then we attack' })
  },
})

/** Agrees, but attacks only once he knows that she got his reply. */
export const bert = defineNode<{ attacks: boolean }, Message>('bert', {
  initial: () => ({ attacks: false }),
  on: {
    'attack at dawn?': (_state, _message, ctx) => ctx.reply({ type: 'yes' }),
    'then we attack'(state) {
      state.attacks = true
    },
  },
})

// <faults>
export default [at(ms(12), isolate('bert', { lasts: ms(5) }))]
// </faults>
