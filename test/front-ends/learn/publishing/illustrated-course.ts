/** The counting course with a chapter, images, and figures with and without a solution's code. */
import { courseFiles } from '../grading/counting-course.ts'

const createFigures = (server: string) => `
import { always, constant, defineNode, ms, scenario, seconds } from 'lightcone'
import { figure } from 'lightcone/course'
${server}
const pinger = defineNode('pinger', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(seconds(60), 'ping'),
  timeout: { ping: (_state, ctx) => ctx.send('bob', { type: 'ping' }) },
  on: { pong() {} },
})
export const ping = figure({
  scenario: scenario({
    title: 'A ping',
    nodes: { ann: pinger(), bob: server() },
    network: { latency: constant(ms(10)) },
    until: seconds(1),
    holds: [always('counts once', server, ([{ count }]) => count < 2)],
  }),
  columns: { count: ({ count }) => count },
  describeNode: ({ count }) => ({ caption: count ? 'counted' : 'idle' }),
  diagram: true,
  steps: [
    { text: 'Ann pings.', script: [{ type: 'fire', node: 'ann', timer: 'ping' }, ms(5)] },
    { text: 'Bob counts.', script: [ms(6)], shows: ({ bob }) => bob.count === 1 },
  ],
})`

const image = '<svg xmlns="http://www.w3.org/2000/svg" width="40" height="20"/>'

export const illustratedFiles = {
  ...courseFiles,
  'course.md':
    '# Counting\n\n## All\n\nChapter: [Pings](small/chapter.md)\n\n- [Count](small/count)\n',
  'small/chapter.md': [
    '# Pings',
    '![A sketch](a%20sketch.svg)',
    '| Sent | Counted |\n|---|---|\n| $n_1$ | <b>all</b> |',
    '![Live.](figures.ts#ping)',
    '![Solved.](solved.ts#ping)',
    '> **Answer.** Exactly one.',
    'Now [try it](count).',
  ].join('\n\n'),
  'small/a sketch.svg': image,
  'small/figures.ts': createFigures(`const server = defineNode('tally', {
    initial: () => ({ count: 0 }),
    on: { ping(state) { state.count++ } },
  })`),
  'small/solved.ts': createFigures("import { server } from './count/solution.ts'"),
  'small/count/hint.svg': image,
  'small/count/exercise.md': `${courseFiles['small/count/exercise.md']}

## Hint

Write \`state.count += 1; state.unused = 0\`.

## Hint

![The last hint](hint.svg)
`,
}
