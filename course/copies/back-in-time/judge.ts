import {
  alwaysWithMemory,
  cluster,
  defineProgram,
  ms,
  scenario,
  sometimes,
  uniform,
} from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as solution from './solution.ts'

type Nothing = Record<never, never>

const writer = defineProgram<Nothing, solution.Message>('writer', {
  initial: () => ({}),
  *run(_state, ctx) {
    yield* ctx.gather(['copy1', 'copy2', 'copy3'], { type: 'write', value: 1 }, 2, ms(200))
  },
})

/** Makes ann and ben read in turn, so that one read finishes before the next starts. */
const guide = defineProgram<Nothing, solution.Message>('guide', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (let turn = 0; ; turn++) {
      ctx.send(turn % 2 === 0 ? 'ann' : 'ben', { type: 'look!' })
      yield* ctx.sleep(ms(20))
    }
  },
})

interface Memory {
  /** Number of reads by each reader. */
  looks: Record<string, number>
  greatest: number
  seenBy: string
}

const slowLink = { latency: uniform(ms(1), ms(100)) }

export default fillIn<typeof solution>({
  world: ({ copy, reader }) =>
    scenario({
      title: 'Two readers take turns while a write is in progress',
      nodes: {
        writer: writer(),
        ann: reader(),
        ben: reader(),
        ...cluster(3, copy(), 'copy'),
        guide: guide(),
      },
      network: {
        latency: uniform(ms(1), ms(3)),
        links: { 'writer>copy1': slowLink, 'writer>copy2': slowLink, 'writer>copy3': slowLink },
      },
      until: ms(150),
      holds: [
        alwaysWithMemory(
          'who looks later sees no older value',
          reader,
          (): Memory => ({ looks: {}, greatest: 0, seenBy: '' }),
          (memory, { saw }, { id }) => {
            const last = saw.at(-1)?.value
            if (last === undefined || saw.length === memory.looks[id]) return true
            memory.looks[id] = saw.length
            if (last < memory.greatest)
              return `${memory.seenBy} saw ${memory.greatest}, and after that ${id} saw ${last}`
            memory.greatest = last
            memory.seenBy = id
            return true
          },
        ),
      ],
      reaches: [
        sometimes('the new value is seen', reader, (readers) =>
          readers.some(({ saw }) => saw.some(({ value }) => value === 1)),
        ),
      ],
    }),
  seeds: 100,
})
