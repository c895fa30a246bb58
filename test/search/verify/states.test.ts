import { always, cluster, defineNode, verify } from 'lightcone'
import { expect, it } from 'vitest'
import { create } from '../../simulator/simulation/ticking-scenario.ts'

it('verify keeps the groups of a stored match', async () => {
  const parser = defineNode('parser', {
    initial: () => ({ match: /(?<id>\d)/.exec('n1'), id: null }),
    boot: (_state, ctx) => ctx.after(5, 'read'),
    on: {},
    timeout: {
      read(state) {
        state.id = state.match.groups?.id ?? null
      },
    },
  })
  const unread = always('unread', parser, ([{ id }]) => id === null)
  expect((await verify(create({ nodes: cluster(1, parser()), holds: [unread] }))).verdict).toBe(
    'violated',
  )
})
