// <imports>
import { at, defineNode, defineProgram, ms, pause } from 'lightcone'
// </imports>

export type Message =
  { type: 'lend' } | { type: 'lent'; until: number } | { type: 'write'; line: string }

/** Grants one writer at a time a 50 ms lease. Requests during a lease get no reply. */
export const lock = defineNode<{ lentUntil: number }, Message>('lock', {
  initial: () => ({ lentUntil: 0 }),
  on: {
    lend(state, _message, ctx) {
      if (ctx.now < state.lentUntil) return
      state.lentUntil = ctx.now + ms(50)
      ctx.reply({ type: 'lent', until: state.lentUntil })
    },
  },
})

/** Writes three lines to the file, as long as its lease is valid. */
export const writer = defineProgram<object, Message>('writer', {
  initial: () => ({}),
  *run(_state, ctx) {
    let answer: Message | null = null
    while (answer === null) answer = yield* ctx.call('lock', { type: 'lend' }, ms(10))
    const until = answer.type === 'lent' ? answer.until : 0
    for (const number of [1, 2, 3])
      if (ctx.now < until) {
        // Composing a line takes time.
        yield* ctx.sleep(ms(5))
        ctx.send('file', { type: 'write', line: `${ctx.self} ${number}` })
      }
  },
})

export const file = defineNode<{ lines: string[] }, Message>('file', {
  initial: () => ({ lines: [] }),
  on: {
    write(state, { line }) {
      state.lines.push(line)
    },
  },
})

// <faults>
export default [at(ms(6), pause('ann', { lasts: ms(60) }))]
// </faults>
