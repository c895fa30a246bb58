import { always, defineNode, lateMessages, ms, scenario, seconds } from 'lightcone'

type Message = { type: 'grant' | 'revoke' }

const server = defineNode<{ sent: number }, Message>('server', {
  initial: () => ({ sent: 0 }),
  boot: (_state, ctx) => ctx.after(ms(50), 'send'),
  timeout: {
    send(state, ctx) {
      ctx.send('holder', { type: ++state.sent < 5 ? 'grant' : 'revoke' })
      if (state.sent < 5) ctx.after(ms(50), 'send')
    },
  },
})

// It accepts a grant that the revocation has overtaken.
const holder = defineNode<{ holds: boolean; isRevoked: boolean }, Message>('holder', {
  initial: () => ({ holds: false, isRevoked: false }),
  on: {
    grant(state) {
      state.holds = true
    },
    revoke(state) {
      state.holds = false
      state.isRevoked = true
    },
  },
})

export default scenario({
  title: 'A revocation is final',
  nodes: { server: server(), holder: holder() },
  faults: [lateMessages()],
  until: seconds(2),
  holds: [always('no stale grant', holder, ([state]) => !(state!.holds && state!.isRevoked))],
})
