import { always, defineNode, ms, scenario } from 'lightcone'

const dealer = defineNode<{ hand: string }, never, object, 'deal'>('dealer', {
  initial: () => ({ hand: '' }),
  boot(state, ctx) {
    state.hand = ctx.random.pick(['a', 'b', 'c'])
    ctx.after(ms(1), 'deal')
  },
  timeout: {
    deal(state, ctx) {
      state.hand += ` ${ctx.random.int(1, 4)} ${ctx.random.shuffle(['x', 'y', 'z']).join('')}`
    },
  },
})

export default scenario({
  title: 'One hand of 72 loses',
  nodes: { dealer: dealer() },
  until: ms(10),
  holds: [always('no losing hand', dealer, (all) => all.every(({ hand }) => hand !== 'c 3 zxy'))],
  verify: { timeouts: 1 },
})
