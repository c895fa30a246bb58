import { defineNode, ms } from 'lightcone'

export type Message =
  | { type: 'lend' }
  | { type: 'lent'; until: number; token: number }
  | { type: 'write'; line: string; token: number }

/** Grants 50 ms leases, each with an increasing fencing token: 1, 2, 3, … */
export const lock = defineNode<{ lentUntil: number; token: number }, Message>('lock', {
  initial: () => ({ lentUntil: 0, token: 0 }),
  on: {
    lend(state, _message, ctx) {
      if (ctx.now < state.lentUntil) return
      state.lentUntil = ctx.now + ms(50)
      state.token++
      ctx.reply({ type: 'lent', until: state.lentUntil, token: state.token })
    },
  },
})

export const file = defineNode<{ lines: string[]; token: number }, Message>('file', {
  initial: () => ({ lines: [], token: 0 }),
  on: {
    write(state, { line, token }) {
      // <fence>
      if (token < state.token) return
      state.token = token
      // </fence>
      state.lines.push(line)
    },
  },
})
