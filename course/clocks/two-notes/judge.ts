import { always, defineProgram, ms, scenario, uniform } from 'lightcone'
import { fillIn } from 'lightcone/course'
import type * as solution from './solution.ts'

/** Opens the note, adds a word and saves it, three times. */
const device = defineProgram<Record<never, never>, solution.Message>('device', {
  initial: () => ({}),
  *run(_state, ctx) {
    for (let change = 1; change <= 3; change++) {
      const response = yield* ctx.call('cloud', { type: 'open' }, ms(100))
      const versions = response?.type === 'versions' ? response.versions : []
      const clock: solution.Clock = {}
      for (const version of versions)
        for (const [other, count] of Object.entries(version.clock))
          clock[other] = Math.max(clock[other] ?? 0, count)
      clock[ctx.self] = change
      const words = [
        ...new Set(versions.flatMap((version) => version.words)),
        `${ctx.self}${change}`,
      ]
      yield* ctx.sleep(ms(5))
      yield* ctx.call('cloud', { type: 'save', version: { words, clock } }, ms(100))
    }
  },
})

export default fillIn<typeof solution>({
  world: ({ cloud }) =>
    scenario({
      title: 'A note is changed on a phone and on a laptop',
      nodes: { phone: device(), laptop: device(), cloud: cloud() },
      network: { latency: uniform(ms(1), ms(3)) },
      until: ms(100),
      holds: [
        always('no word is lost', cloud, (clouds) => {
          for (const { versions, received } of clouds) {
            const lost = received.find(
              (word) => !versions.some(({ words }) => words.includes(word)),
            )
            if (lost !== undefined) return `${lost} was saved, and is in no version any more`
          }
          return true
        }),
        always(
          'old versions go',
          cloud,
          (clouds) =>
            clouds.every(({ versions }) => versions.length <= 2) ||
            'there are 3 versions, and only 2 devices',
        ),
      ],
    }),
  seeds: 100,
})
