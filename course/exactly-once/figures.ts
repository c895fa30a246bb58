import { always, defineNode, ms, type NodeSpec } from 'lightcone'
import { figure } from 'lightcone/course'
import { createCluster } from '../figure-scenario.ts'
import { drop } from '../figure-script.ts'

export type Message = { type: 'pay'; id: string; amount: number } | { type: 'paid' }
export type Payment = { shop: { isPaid: boolean }; bank: { booked: number } }

const rent = 25

const shop = defineNode<Payment['shop'], Message>('shop', {
  initial: () => ({ isPaid: false }),
  boot: (_state, ctx) => ctx.after(0, 'send'),
  on: {
    paid(state, _message, ctx) {
      state.isPaid = true
      ctx.cancel('send')
    },
  },
  timeout: {
    send(_state, ctx) {
      ctx.send('bank', { type: 'pay', id: '7', amount: rent })
      ctx.after(ms(30), 'send')
    },
  },
})

const forgetfulBank = defineNode<Payment['bank'], Message>('bank', {
  initial: () => ({ booked: 0 }),
  on: {
    pay(state, { amount }, ctx) {
      state.booked += amount
      ctx.reply({ type: 'paid' })
    },
  },
})

const bookedOnce = always(
  'no payment is booked twice',
  forgetfulBank,
  ([bank]) => bank!.booked <= rent || `the bank has paid €${bank!.booked}`,
)

export const createPayment = (bank: NodeSpec) => ({
  scenario: createCluster('A shop retries a payment', { shop: shop(), bank }, [bookedOnce]),
  layout: [['shop', 'bank']],
  describeNode: (state: Payment[keyof Payment]) =>
    'booked' in state
      ? { caption: `has paid €${state.booked}` }
      : { caption: state.isPaid ? 'is done' : 'waits' },
})

export const lostAcknowledgement = [
  {
    text: 'The shop asks the bank to pay €25.',
    script: [ms(5)],
    shows: ({ bank }: Payment) => bank.booked === 0,
  },
  {
    text: 'The bank pays, and acknowledges it.',
    script: [ms(10)],
    shows: ({ bank }: Payment) => bank.booked === rent,
  },
  {
    text: 'The acknowledgement is lost. After its timeout, the shop sends the request again.',
    script: [drop('bank'), ms(20)],
    shows: ({ shop }: Payment) => !shop.isPaid,
  },
]

export const paidTwice = figure<Payment, Message>({
  ...createPayment(forgetfulBank()),
  describeMessage: (message) => ({
    label: message.type === 'pay' ? `pay €${message.amount}` : 'paid',
  }),
  steps: [
    ...lostAcknowledgement,
    {
      text: 'The bank pays again. The shop gets one acknowledgement, and suspects nothing.',
      script: [ms(16)],
      shows: ({ shop, bank }) => shop.isPaid && bank.booked === 50,
      violates: [bookedOnce.name],
    },
  ],
})
