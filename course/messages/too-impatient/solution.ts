import { defineNode, defineProgram, ms } from 'lightcone'

export type Message = { type: 'are you there?' } | { type: 'yes' }

/** How long the client waits for a reply. */
// <patience>
const patience = ms(25)
// </patience>

export const client = defineProgram<{ givenUp: boolean }, Message>('client', {
  initial: () => ({ givenUp: false }),
  *run(state, ctx) {
    while (!state.givenUp) {
      const answer = yield* ctx.call('server', { type: 'are you there?' }, patience)
      state.givenUp = answer === null
      yield* ctx.sleep(ms(10))
    }
  },
})

export const server = defineNode<object, Message>('server', {
  initial: () => ({}),
  on: {
    'are you there?': (_state, _message, ctx) => ctx.reply({ type: 'yes' }),
  },
})
