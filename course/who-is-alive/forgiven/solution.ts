// <imports>
import { defineNode, eventually, ms } from 'lightcone'
// </imports>

export type Message = { type: 'beat' }

/** Each member sends a heartbeat every 10 ms, and suspects a peer after 30 ms of silence. */
export const member = defineNode<{ suspects: string[] }, Message>('member', {
  initial: () => ({ suspects: [] }),
  boot(_state, ctx) {
    ctx.after(ms(10), 'beat')
    for (const peer of ctx.peers) ctx.after(ms(30), 'silence', peer)
  },
  on: {
    beat(state, _message, ctx) {
      state.suspects = state.suspects.filter((name) => name !== ctx.from)
      ctx.after(ms(30), 'silence', ctx.from)
    },
  },
  timeout: {
    beat(_state, ctx) {
      ctx.broadcast({ type: 'beat' })
      ctx.after(ms(10), 'beat')
    },
    silence(state, _ctx, peer) {
      state.suspects.push(peer)
    },
  },
})

// <property>
export default eventually('all are trusted again', member, (members) =>
  members.every(({ suspects }) => suspects.length === 0),
)
// </property>
