import { always, defineProgram, ms, type NodeSpec, scenario, seconds } from 'lightcone'
import { type ExternalOptions, external } from 'lightcone/external'

export const createCounter = (options?: ExternalOptions) =>
  external([process.execPath, 'programs/counter.mjs'], options)

const client = defineProgram('client', {
  client: true,
  initial: () => ({ replies: [] }),
  *run(state, ctx) {
    for (let request = 0; request < 4; request++) {
      const reply = yield* ctx.call('n1', { type: 'next', ...ctx.options }, ms(50))
      if (reply !== null) state.replies.push(reply)
      yield* ctx.sleep(ms(100))
    }
  },
})

/** A client requests four ids from a server, 100 ms apart. */
export function createCounting(server: NodeSpec, { payload = '', ...fields } = {}) {
  return scenario({
    title: 'counting',
    nodes: { n1: server, c1: client({ payload }) },
    until: seconds(1),
    holds: [
      always(
        'unique ids',
        client,
        ([{ replies }]) => new Set(replies.map(({ id }) => id)).size === replies.length,
      ),
    ],
    ...fields,
  })
}
