import {
  always,
  cluster,
  defineNode,
  each,
  eventually,
  ms,
  scenario,
  seconds,
  summed,
  uniform,
} from 'lightcone'

/**
 * On first hearing a rumour, a member forwards it to three random peers and then stops. Some
 * members never hear it, regardless of group size (Demers et al., "Epidemic algorithms for
 * replicated database maintenance", 1987, §1.4).
 */
const member = defineNode<{ heard: number }, { type: 'rumour' }>('member', {
  initial: () => ({ heard: 0 }),
  boot(_state, ctx) {
    if (ctx.self === 'n1') ctx.send('n2', { type: 'rumour' })
  },
  on: {
    rumour(state, _message, ctx) {
      state.heard++
      if (state.heard > 1) return
      for (let sent = 0; sent < 3; sent++) ctx.send(ctx.randomPeer(), { type: 'rumour' })
    },
  },
})

export default scenario({
  title: 'A rumour that everybody passes on once does not reach everybody',
  nodes: cluster(60, member()),
  network: { latency: uniform(ms(1), ms(10)) },
  until: seconds(1),
  holds: [
    // Each informed member sends three messages, and n1 sent the first.
    always(
      'nobody makes up a rumour',
      member,
      summed(
        ({ heard }) => ({ heard, tellers: heard > 0 ? 1 : 0 }),
        ({ heard, tellers }) => heard <= 1 + 3 * tellers,
      ),
    ),
  ],
  violates: [
    eventually(
      'everybody knows',
      member,
      each(({ heard }, { id }) => heard > 0 || `${id} does not`),
    ),
  ],
})
