import { cluster, convergent, defineNode, ms, scenario, seconds } from 'lightcone'

interface Write {
  readonly type: 'write'
  readonly at: number
  readonly by: string
}

interface Register {
  seen: string[]
  latest: { at: number; by: string }
}

/** A last-writer-wins register, with timestamps from a clock that ticks every 10 ms. */
const replica = defineNode<Register, Write, Record<never, never>, 'write'>('replica', {
  initial: () => ({ seen: [], latest: { at: -1, by: 'nobody' } }),
  boot: (_state, ctx) => ctx.after([ms(1), ms(100)], 'write'),
  timeout: {
    write(state, ctx) {
      const write = { type: 'write', at: Math.trunc(ctx.now / ms(10)), by: ctx.self } as const
      applyWrite(state, write)
      ctx.broadcast(write)
    },
  },
  on: { write: applyWrite },
})

function applyWrite(state: Register, { at, by }: Write): void {
  state.seen.push(by)
  // The bug: on a tie, the first write to arrive wins. `|| (at === state.latest.at && by >
  // state.latest.by)` fixes it.
  if (at > state.latest.at) state.latest = { at, by }
}

export default scenario({
  title: 'Replicas keep different values after two writes with the same timestamp',
  nodes: cluster(3, replica()),
  until: seconds(1),
  violates: [
    convergent('the same writes leave the same value', replica, {
      updates: ({ seen }) => seen,
      state: ({ latest }) => latest,
    }),
  ],
})
