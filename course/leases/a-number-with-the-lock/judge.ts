import { defineProgram, eventually, ms, pauses, scenario, sometimes, uniform } from 'lightcone'
import { repair } from 'lightcone/course'
import { annStopsInTime } from '../turns.ts'
import type * as solution from './solution.ts'

const writer = defineProgram<Record<never, never>, solution.Message>('writer', {
  initial: () => ({}),
  *run(_state, ctx) {
    // Ann is the first.
    if (ctx.self === 'ben') yield* ctx.sleep(ms(5))
    let answer: solution.Message | null = null
    while (answer === null) answer = yield* ctx.call('lock', { type: 'lend' }, ms(10))
    if (answer.type !== 'lent') return
    for (const number of [1, 2, 3])
      if (ctx.now < answer.until) {
        yield* ctx.sleep(ms(5))
        ctx.send('file', { type: 'write', line: `${ctx.self} ${number}`, token: answer.token })
      }
  },
})

export default repair<typeof solution>({
  world: ({ lock, file }) =>
    scenario({
      title: 'Ann and Ben take turns writing to one file, and are sometimes paused',
      nodes: { lock: lock(), ann: writer(), ben: writer(), file: file() },
      network: { latency: uniform(ms(1), ms(2)), order: 'fifo' },
      faults: [pauses({ nodes: ['ann'], every: ms(20), lastFor: [ms(50), ms(70)] })],
      until: ms(200),
      holds: [
        annStopsInTime(file),
        eventually(
          "ben's three lines are in the file",
          file,
          (files) =>
            files.every(
              ({ lines }) => lines.filter((line) => line.startsWith('ben')).length === 3,
            ) || 'some are missing, though he wrote them in time',
        ),
      ],
      reaches: [
        sometimes('ann writes three lines in time', file, (files) =>
          files.some(({ lines }) => lines.filter((line) => line.startsWith('ann')).length === 3),
        ),
      ],
    }),
  seeds: 100,
})
