import {
  always,
  at,
  cluster,
  defineNode,
  defineProgram,
  ms,
  racks,
  scenario,
  seconds,
  wipe,
} from 'lightcone'

type Message = { type: 'store'; block: string } | { type: 'stored' }

const dataNode = defineNode<{ blocks: string[] }, Message>('dataNode', {
  initial: () => ({ blocks: [] }),
  persistent: ['blocks'],
  on: {
    store(state, { block }, ctx) {
      state.blocks.push(block)
      ctx.reply({ type: 'stored' })
    },
  },
})

/** Writes each block to two data nodes: in different racks or, with `isCareless`, any two. */
const defineWriter = (kind: string, isCareless: boolean) =>
  defineProgram<{ written: string[] }, Message>(kind, {
    initial: () => ({ written: [] }),
    *run(state, ctx) {
      const dataNodes = ctx.nodes.filter((node) => ctx.locate(node).rack !== null)
      for (let number = 1; ; number++) {
        const [first, ...others] = ctx.random.shuffle(dataNodes)
        const isInOtherRack = (node: string) => ctx.locate(node).rack !== ctx.locate(first!).rack
        const second = others.find((node) => isCareless || isInOtherRack(node))
        const block = `${ctx.self}/${number}`
        const copies = yield* ctx.gather([first!, second!], { type: 'store', block }, 2, ms(100))
        if (copies.length === 2) state.written.push(block)
        yield* ctx.sleep(ms(50))
      }
    },
  })

const careful = defineWriter('carefulWriter', false)
const careless = defineWriter('carelessWriter', true)

const keepsBlocks = (writers: typeof careful) =>
  always(
    `no block of a ${writers.kind} is lost`,
    { writers, dataNode },
    ({ writers: [writerState], dataNode: nodes }) =>
      writerState!.written.every((block) => nodes.some(({ blocks }) => blocks.includes(block))),
  )

export default scenario({
  title: 'A rack is destroyed, and blocks with both copies in it are lost',
  nodes: { careful: careful(), careless: careless(), ...cluster(6, dataNode(), 'd') },
  machines: racks({ r1: ['d1', 'd2', 'd3'], r2: ['d4', 'd5', 'd6'] }),
  faults: [at(seconds(1), wipe({ rack: 'r2' }))],
  until: seconds(2),
  holds: [keepsBlocks(careful)],
  violates: [keepsBlocks(careless)],
})
