import {
  always,
  cluster,
  defineNode,
  defineProgram,
  ms,
  percent,
  scenario,
  seconds,
} from 'lightcone'

/**
 * Clients count visitors on a server by reading the counter and writing it back plus one, retrying
 * on a timeout. If two clients write the same number, a visitor is lost; an unnecessary retry
 * counts one twice.
 */
type Message =
  | { type: 'read' }
  | { type: 'write'; count: number }
  | { type: 'count'; id: string }
  | { type: 'done'; count: number }

const server = defineNode<{ count: number; counted: string[] }, Message>('server', {
  initial: () => ({ count: 0, counted: [] }),
  on: {
    read: ({ count }, _message, ctx) => ctx.reply({ type: 'done', count }),
    write(state, { count }, ctx) {
      state.count = count
      ctx.reply({ type: 'done', count })
    },
    // <fix>
    // The server increments atomically, and deduplicates retries by their id.
    count(state, { id }, ctx) {
      if (!state.counted.includes(id)) {
        state.counted.push(id)
        state.count++
      }
      ctx.reply({ type: 'done', count: state.count })
    },
    // </fix>
  },
})

const client = defineProgram<{ visitors: number }, Message, { isFixed: boolean }>('client', {
  initial: () => ({ visitors: 0 }),
  *run(state, ctx) {
    for (let visitor = 1; visitor <= 10; visitor++) {
      yield* ctx.sleep(ctx.random.int(0, ms(50)))
      for (let isCounted = false; !isCounted;) {
        if (ctx.options.isFixed) {
          const id = `${ctx.self}.${visitor}`
          isCounted = (yield* ctx.call('server', { type: 'count', id }, ms(20))) !== null
        } else {
          const before = yield* ctx.call('server', { type: 'read' }, ms(20))
          if (before?.type !== 'done') continue
          const count = before.count + 1
          isCounted = (yield* ctx.call('server', { type: 'write', count }, ms(20))) !== null
        }
      }
      state.visitors++
    }
  },
})

const world = (isFixed: boolean) => ({
  nodes: { server: server(), ...cluster(3, client({ isFixed }), 'c') },
  network: { loss: percent(5) },
  until: seconds(2),
})

const noVisitorLost = always('every visitor is counted', { server, client }, (all) => {
  const visitors = all.client.reduce((sum, one) => sum + one.visitors, 0)
  const { count } = all.server[0]!
  return count >= visitors || `${visitors} visitors came, and ${count} are counted`
})

const noVisitorCountedTwice = always('no visitor is counted twice', { server, client }, (all) => {
  // Each client may have one request in flight.
  const visitors = all.client.reduce((sum, one) => sum + Math.min(10, one.visitors + 1), 0)
  const { count } = all.server[0]!
  return count <= visitors || `${visitors} visitors came at most, and ${count} are counted`
})

export default scenario({
  title: 'A counter that clients read and write back loses visitors',
  ...world(false),
  violates: [noVisitorLost],
})

export const mended = scenario({
  title: 'A counter with atomic, deduplicated increments is correct despite retries',
  ...world(true),
  holds: [noVisitorLost, noVisitorCountedTwice],
})
