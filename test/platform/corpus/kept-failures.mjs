// One bug, as a scenario and as an inline test: a mirror applies a late update over a newer one, but
// only in UTC. `CHANGE` names what has happened to the code since the failure was found.

import { always, defineNode, lateMessages, ms, scenario, seconds } from 'lightcone'
import { simulated } from 'lightcone/inline'
import 'lightcone/vitest'
import { expect, test } from 'vitest'

const { CHANGE } = process.env
const hasBug = () => CHANGE !== 'fix' && new Date(0).getHours() === 0
const interval = CHANGE === 'edit' ? [ms(55), ms(165)] : [ms(50), ms(150)]
const title = CHANGE === 'rename' ? 'stays current' : 'never goes back'

function update(state, { version }) {
  if (hasBug() || version > state.version) state.version = version
  state.highest = Math.max(state.highest, version)
}

const primary = defineNode('primary', {
  initial: () => ({ version: 0 }),
  boot: (_state, ctx) => ctx.after(interval, 'write'),
  timeout: {
    write(state, ctx) {
      ctx.send('mirror', { type: 'update', version: ++state.version })
      ctx.after(interval, 'write')
    },
  },
})
const mirror = defineNode('mirror', { initial: () => ({ version: 0, highest: 0 }), on: { update } })

const mirroring = scenario({
  title,
  nodes: { primary: primary(), mirror: mirror() },
  faults: [lateMessages()],
  until: seconds(2),
  holds: [always('is current', mirror, (all) => all.every((it) => it.version === it.highest))],
  diagnostics: 'error',
})
export default mirroring

export function testScenario(options) {
  test(title, () => expect(mirroring).toUphold('is current', options))
}

export function testInline(options) {
  const shared = { faults: [lateMessages()], healAt: seconds(2), diagnostics: 'error' }
  test(title, () =>
    simulated({ ...shared, ...options }, async (sim) => {
      const state = { version: 0, highest: 0 }
      sim.node('mirror', (node) => node.onMessage((message) => update(state, message)))
      sim.node('primary', (node) => {
        let version = 0
        setInterval(() => node.send('mirror', { version: ++version }), interval[1] / ms(1))
      })
      sim.always(() => state.version === state.highest)
      await sim.sleep(seconds(3))
    }),
  )
}
