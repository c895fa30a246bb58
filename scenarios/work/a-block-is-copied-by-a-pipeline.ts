import { defineNode, eventually, gigabits, megabytes, ms, scenario } from 'lightcone'

/**
 * One 1 MB packet of a 64 MB block. `path` lists the nodes that it still has to be forwarded to.
 */
type Message = { type: 'packet'; path: readonly string[] }

/** Stores and forwards packets. A node with `paths` also sends a block along each of them. */
const node = defineNode<{ packets: number }, Message, { paths?: readonly string[][] }>('node', {
  initial: () => ({ packets: 0 }),
  sizes: { packet: megabytes(1) },
  boot(_state, ctx) {
    for (let packet = 0; packet < 64; packet++)
      for (const [first, ...path] of ctx.options.paths ?? [])
        ctx.send(first!, { type: 'packet', path })
  },
  on: {
    packet(state, { path: [next, ...path] }, ctx) {
      state.packets++
      if (next !== undefined) ctx.send(next, { type: 'packet', path })
    },
  },
})

const isCopiedTo = (...ids: string[]) =>
  eventually(`the block is on ${ids.join(', ')}`, node, (_states, nodes) =>
    nodes.every(({ id, state }) => !ids.includes(id) || state.packets === 64),
  )

export default scenario({
  title:
    'A pipeline copies a block to three nodes almost as fast as to one, while a star takes three times as long',
  nodes: {
    pipeline: node({ paths: [['p1', 'p2', 'p3']] }),
    ...{ p1: node({}), p2: node({}), p3: node({}) },
    star: node({ paths: [['s1'], ['s2'], ['s3']] }),
    ...{ s1: node({}), s2: node({}), s3: node({}) },
  },
  hardware: { card: gigabits(1) },
  until: ms(600),
  holds: [isCopiedTo('p1', 'p2', 'p3')],
  violates: [isCopiedTo('s1', 's2', 's3')],
})
