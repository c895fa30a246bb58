import { defineNode } from '../../../src/simulator/node/define-node.ts'

/** The recorder node's messages. */
export type Message =
  /** Is logged. */
  | { readonly type: 'note'; readonly number: number }
  /** Is answered with a note of the same number. */
  | { readonly type: 'ask'; readonly number: number }

/** A node that logs its events and their times, in both volatile and persistent fields. */
export interface Recorder {
  /** The events of this incarnation, as `<local time> <event>`. */
  log: string[]
  /** The numbers of all notes, across restarts. */
  readonly kept: number[]
  boots: number
}

/** The recorder's actions at boot. */
export interface RecorderOptions {
  /** Sends notes of these numbers to a node as it boots. */
  readonly sends?: readonly { readonly to: string; readonly numbers: readonly number[] }[]
  /** Timers set as it boots, µs. */
  readonly timers?: readonly number[]
  /** Sends a note to this node at each time-out. */
  readonly reportsTo?: string
}

export const recorder = defineNode<Recorder, Message, RecorderOptions, 'alarm'>('recorder', {
  initial: () => ({ log: [], kept: [], boots: 0 }),
  persistent: ['kept', 'boots'],
  boot(state, ctx) {
    state.boots++
    state.log.push(`${ctx.now} boot`)
    for (const { to, numbers } of ctx.options.sends ?? [])
      for (const number of numbers) ctx.send(to, { type: 'note', number })
    for (const delay of ctx.options.timers ?? []) ctx.after(delay, 'alarm', `${delay}`)
  },
  on: {
    note(state, { number }, ctx) {
      state.log.push(`${ctx.now} ${ctx.from}: ${number}`)
      state.kept.push(number)
    },
    ask: (_state, { number }, ctx) => ctx.reply({ type: 'note', number }),
  },
  timeout: {
    alarm(state, ctx, key) {
      state.log.push(`${ctx.now} alarm ${key}`)
      if (ctx.options.reportsTo)
        ctx.send(ctx.options.reportsTo, { type: 'note', number: Number(key) })
    },
  },
  corrupted: (state, ctx) => {
    state.log.push(`${ctx.now} noise from ${ctx.from}`)
  },
})

/** The state of a recorder at the end of a run or of a step. */
export function recorded(states: Readonly<Record<string, unknown>>, node: string): Recorder {
  return states[node] as Recorder
}
