import { always, defineNode, hmac, ms, percent, scenario, seconds } from 'lightcone'

type Message = { type: 'transfer'; to: string; amount: number; mac: string }

const key = 'known to alice and her bank'

const customer = defineNode<{ sent: number }, Message, Record<never, never>, 'next'>('customer', {
  initial: () => ({ sent: 0 }),
  boot: (_state, ctx) => ctx.after(ms(10), 'next'),
  timeout: {
    next(state, ctx) {
      state.sent++
      const transfer = { to: 'bob', amount: 10 }
      // The bug: the MAC does not cover the payee, so a change to it goes undetected.
      ctx.send('bank', { type: 'transfer', ...transfer, mac: hmac(key, transfer.amount) })
      ctx.after(ms(10), 'next')
    },
  },
})

const bank = defineNode<{ paid: Record<string, number>; refused: number }, Message>('bank', {
  initial: () => ({ paid: {}, refused: 0 }),
  on: {
    transfer(state, { to, amount, mac }) {
      if (mac === hmac(key, amount)) state.paid[to] = (state.paid[to] ?? 0) + amount
      else state.refused++
    },
  },
})

export default scenario({
  title: 'A bank pays the wrong account because the MAC does not cover the payee',
  nodes: { alice: customer(), bank: bank() },
  network: { corruption: percent(5), corruptionIs: 'silent' },
  until: seconds(1),
  holds: [
    always('only whole tens are paid', bank, (banks) =>
      banks.every(({ paid }) => Object.values(paid).every((sum) => sum % 10 === 0)),
    ),
  ],
  violates: [
    always('only bob is paid', bank, (banks) =>
      banks.every(({ paid }) => Object.keys(paid).every((name) => name === 'bob')),
    ),
  ],
})
