import { always, at, crash, defineNode, ms, scenario, writeBack } from 'lightcone'

interface Ledger {
  /** The number of entries in the log. `counted` is the number that the count file records. */
  entries: number
  counted: number
}

const ledger = defineNode<Ledger, never, Record<never, never>, 'enter'>('ledger', {
  initial: () => ({ entries: 0, counted: 0 }),
  boot(state, ctx) {
    state.entries = ctx.disk.read('log').length
    state.counted = ctx.disk.read('count')[0] ?? 0
    ctx.after(ms(10), 'enter')
  },
  timeout: {
    enter(state, ctx) {
      ctx.disk.append('log', Uint8Array.of(1))
      // The bug: this write may reach the disk before the log append. The log must be fsynced
      // first.
      ctx.disk.write('count', 0, Uint8Array.of(state.counted + 1))
      state.entries++
      state.counted++
      ctx.after(ms(10), 'enter')
    },
  },
})

export default scenario({
  title: 'After a crash, the second of two file writes is on disk and the first is not',
  nodes: { n1: ledger() },
  faults: [at(ms(64), writeBack('n1', 'count')), at(ms(65), crash('n1', { lasts: ms(10) }))],
  until: ms(100),
  violates: [
    always('every counted entry is there', ledger, ([state]) => state!.counted <= state!.entries),
  ],
  verify: { crashes: 1, timeouts: 2 },
})
