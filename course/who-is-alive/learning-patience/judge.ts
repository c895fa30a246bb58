import {
  alwaysWithMemory,
  at,
  crash,
  defineProgram,
  type Micros,
  ms,
  type NodeView,
  scenario,
  uniform,
} from 'lightcone'
import { fillIn } from 'lightcone/course'
import { neverForLong } from '../../never-for-long.ts'
import type * as solution from './solution.ts'

const maxFalseSuspicions = 4

const heart = defineProgram<Record<never, never>, solution.Message>('heart', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (;;) {
      ctx.broadcast({ type: 'beat' }, ['near', 'far'])
      yield* ctx.sleep(ms(10))
    }
  },
})

const suspectsNothing = ({ state }: NodeView) => !(state as { suspects: boolean }).suspects

export default fillIn<typeof solution>({
  world: ({ watcher }) => {
    const noticesDeath = (name: 'near' | 'far', within: Micros) =>
      neverForLong(`the ${name} watcher suspects who is dead`, [heart, watcher], within, (nodes) =>
        nodes.heart?.up === false && nodes[name] !== undefined && suspectsNothing(nodes[name])
          ? 'the heart is dead, and it does not know'
          : null,
      )
    return scenario({
      title: 'Two watchers learn how slow the network is',
      nodes: { heart: heart(), near: watcher(), far: watcher() },
      network: {
        order: 'fifo',
        links: {
          'heart>near': { latency: uniform(ms(1), ms(20)) },
          'heart>far': { latency: uniform(ms(1), ms(100)) },
        },
      },
      faults: [at(ms(800), crash('heart'))],
      until: ms(1100),
      holds: [
        alwaysWithMemory(
          'mistakes come to an end',
          watcher,
          (): Record<string, { suspected: boolean; mistakes: number }> => ({}),
          (memory, { suspects }, { id }) => {
            memory[id] ??= { suspected: false, mistakes: 0 }
            const watched = memory[id]
            if (watched.suspected && !suspects) watched.mistakes++
            watched.suspected = suspects
            return (
              watched.mistakes <= maxFalseSuspicions || `${id} was wrong ${watched.mistakes} times`
            )
          },
        ),
        noticesDeath('near', ms(80)),
        noticesDeath('far', ms(299)),
      ],
    })
  },
  seeds: 50,
})
