/** The source of the README's bank, which applies a deposit twice if its reply is lost. */
export function createBankSource({ isCorrect = false, statement = '' } = {}): string {
  return `import { always, defineNode, ms, percent, scenario, seconds } from 'lightcone'

const bank = defineNode('bank', {
  initial: () => ({ balance: 0 }),
  on: {
    deposit(state, _message, ctx) {
      state.balance ${isCorrect ? '=' : '+='} 10
      ${statement}
      ctx.reply({ type: 'done' })
    },
  },
})

const client = defineNode('client', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(1), 'attempt'),
  on: { done: (_state, _message, ctx) => ctx.cancel('attempt') },
  timeout: {
    attempt(_state, ctx) {
      ctx.send('bank', { type: 'deposit' })
      ctx.after(ms(50), 'attempt')
    },
  },
})

export default scenario({
  title: 'One deposit',
  nodes: { client: client(), bank: bank() },
  network: { loss: percent(10) },
  until: seconds(1),
  holds: [always('paid once', bank, (banks) => banks.every(({ balance }) => balance <= 10))],
})
`
}
