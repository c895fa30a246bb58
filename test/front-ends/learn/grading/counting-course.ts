/** A course with one exercise and one lab, whose nodes must each count their own pings. */

const scenarios = `import { always, at, crash, defineProgram, eventually, ms, restart, scenario } from 'lightcone'
const client = defineProgram('client', {
  client: true,
  initial: () => ({ counts: [] }),
  *run(state, ctx) {
    for (const to of ctx.options.targets) {
      state.counts.push((yield* ctx.call(to, { type: 'ping' }, ms(50)))?.count)
      yield* ctx.sleep(ms(100))
    }
  },
})
const expectCounts = (targets, expected, faults = []) => ({ server }) =>
  scenario({
    title: 'Counting',
    nodes: { a: server(), b: server(), client: client({ targets }) },
    faults,
    until: ms(500),
    holds: [eventually('counts', client, ([{ counts }]) => counts.join() === expected || counts.join())],
  })
export const separate = { name: 'separate', scenario: expectCounts(['a', 'a', 'b'], '1,2,1') }
const reboot = [at(ms(50), crash('a')), at(ms(60), restart('a'))]
export const durable = { name: 'durable', scenario: expectCounts(['a', 'a'], '1,2', reboot) }
`

export const solution = `import { defineNode } from 'lightcone'
export const server = defineNode('server', {
  initial: () => ({ count: 0 }),
  // <storage>
  persistent: ['count'],
  // </storage>
  on: {
    ping(state, _message, ctx) {
      // <count>
      state.count += 1
      state.unused = 0
      // </count>
      ctx.reply({ type: 'pong', count: state.count })
    },
  },
})
`

const block = (region: string, code: string) => `\`\`\`ts ${region}\n${code}\n\`\`\``

export const courseFiles = {
  'course.md': '# Counting\n\n## All\n\n- [Count](small/count)\n- [Lab](labs/counter)\n',
  'scenarios.ts': scenarios,
  'small/count/solution.ts': solution,
  'small/count/judge.ts': `import { fillIn } from 'lightcone/course'
import { durable, separate } from '../../scenarios.ts'
export default fillIn({ world: separate.scenario, seeds: 1, tests: [durable] })
`,
  'small/count/exercise.md': [
    '# Count\n\nCount the pings.\n\n## Start',
    block('count', ''),
    '## Afterwards\n\nThe secret is to add one.',
    "## Wrong: Test 'durable'",
    block('storage', ''),
    '## Correct: increments',
    block('count', 'state.count++'),
  ].join('\n\n'),
  'labs/counter/exercise.md': '# A counter\n\nCount the pings.\n',
  'labs/counter/judge.ts': `import { lab } from 'lightcone/course'
import { durable, separate } from '../../scenarios.ts'
export default lab({
  parts: [
    { name: 'A', title: 'Counting', points: 30, tests: [separate] },
    { name: 'B', title: 'Persistence', points: 70, tests: [durable] },
  ],
})
`,
  'labs/counter/starter/index.ts': `import { defineNode } from 'lightcone'
export const server = defineNode('server', { initial: () => ({}) })
`,
  'labs/counter/solutions/plain/index.ts': "export { server } from './server.ts'\n",
  'labs/counter/solutions/plain/server.ts': solution,
  'labs/counter/solutions/plain/bugs.md': `## Wrong: B: forgets\n\n${block('storage', '')}\n`,
}
