// A client whose heartbeats must be acknowledged in time once the faults have healed.

import { always, defineNode, ms, type Scenario, scenario, seconds } from 'lightcone'

const healAt = seconds(1)

const server = defineNode('server', {
  initial: () => ({}),
  on: { beat: (_state, { number }, ctx) => ctx.reply({ type: 'ack', number }) },
})

/** With the bug, the client stays suspicious after a missed heartbeat. The fix also beats less often. */
export function buildHeartbeats(faults: Scenario['faults'], hasBug: boolean): Scenario {
  const period = hasBug ? ms(100) : ms(400)
  const client = defineNode('client', {
    initial: () => ({ sent: 0, sentAt: 0, acked: 0, isSuspicious: false, isWrong: false }),
    boot: (_state, ctx) => ctx.after(period, 'beat'),
    on: {
      ack(state, { number }) {
        state.acked = Math.max(state.acked, number)
      },
    },
    timeout: {
      beat(state, ctx) {
        state.isSuspicious = state.acked < state.sent || (hasBug && state.isSuspicious)
        state.isWrong = state.isSuspicious && state.sentAt >= healAt
        state.sentAt = ctx.now
        ctx.send('s', { type: 'beat', number: ++state.sent })
        ctx.after(period, 'beat')
      },
    },
  })
  return scenario({
    title: 'Heartbeats',
    nodes: { c: client(), s: server() },
    faults,
    healAt,
    until: seconds(3),
    holds: [always('a healthy server is not suspected', client, ([{ isWrong }]) => !isWrong)],
  })
}
