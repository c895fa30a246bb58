import { defineNode, each, eventually, ms, scenario, seconds, verify } from 'lightcone'
import { describe, expect, it } from 'vitest'

/** Verifies a node that makes two requests in turn, and serves `capacity` of them. */
function verifyServer(capacity: number, goal) {
  const server = defineNode('server', {
    initial: () => ({ pending: 0, served: 0 }),
    boot: (_state, ctx) => ctx.after(ms(5), 'request'),
    timeout: {
      request(state, ctx) {
        state.pending++
        ctx.send(ctx.self, { type: 'serve' })
      },
    },
    on: {
      serve(state, _message, ctx) {
        if (state.served === capacity) return
        state.pending--
        if (++state.served < 2) ctx.after(ms(5), 'request')
      },
    },
  })
  const { verdict, warnings } = verify(
    scenario({
      title: 'Server',
      nodes: { n1: server() },
      until: seconds(1),
      holds: [eventually('goal', server, each(goal))],
      verify: {},
    }),
  )
  return { verdict, warnings }
}

describe('a goal of eventually', () => {
  const isIdle = ({ pending }) => pending === 0

  it('is undecided if it holds initially, recovers and is then lost for ever', () => {
    expect(verifyServer(1, isIdle)).toEqual({
      verdict: 'undecided',
      warnings: [expect.stringContaining('eventuallyAlways')],
    })
  })

  it('gets no warning if it recovers every time', () => {
    expect(verifyServer(2, isIdle)).toEqual({ verdict: 'verified' })
  })

  it('gets no warning if it is false initially and holds only briefly', () => {
    expect(verifyServer(2, ({ served }) => served === 1)).toEqual({ verdict: 'verified' })
  })
})
