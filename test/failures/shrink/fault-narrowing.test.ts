import { at, chaos, lateMessages, ms, shrink } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { calmPlan, createAccount, lostAckPlan } from '../regression/account.ts'

const link = { from: ['bank'], to: ['payer'] }
const cut = { type: 'partition', cut: { shape: 'oneWay', ...link }, lasts: ms(300) }
const delay = { type: 'delay', ...link, by: ms(200), lasts: ms(300) }
const thirdAck = { type: 'call', from: 'bank', to: 'payer', name: 'ack', nth: 3 }

/** The deposits are sent every 100 ms, and the fault starts before the third. */
function shrinkFaults(fault, faults) {
  const timers = [1, 2, 3, 4].map((nth) => ({ node: 'payer', timer: 'send', nth, after: ms(100) }))
  const plan = { ...calmPlan, timers, faults: [{ at: ms(250), fault }] }
  return shrink(createAccount({}, { faults }), plan, 'once').plan.faults
}

describe('shrinking', () => {
  it.each([
    ['drop', cut],
    ['hold', delay],
  ])('replaces a generated fault by a %s of the message that it had to hit', (type, fault) => {
    const generator = { ...chaos(), kinds: ['partition-oneWay'] }
    expect(shrinkFaults(fault, [generator, lateMessages()])).toMatchObject([
      { at: 0, fault: { ...thirdAck, action: { type } } },
    ])
  })

  it('keeps a fault that the scenario prescribes', () => {
    expect(shrinkFaults(cut, [at(ms(250), cut)])).toEqual([{ at: ms(250), fault: cut }])
  })

  it('keeps no pins that its pinned network overrides', () => {
    const { plan } = shrink(createAccount(), lostAckPlan, 'once')
    expect(plan.network.pins).toEqual(lostAckPlan.pins)
    expect(plan).not.toHaveProperty('pins')
  })
})
