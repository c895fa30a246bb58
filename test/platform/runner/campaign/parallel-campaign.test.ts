import { afterAll, beforeAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

let command: BuiltCommand

beforeAll(() => {
  command = new BuiltCommand()
  command.write(
    'torn.ts',
    `
import { always, cluster, crashes, defineNode, each, ms, scenario, seconds } from 'lightcone'
const server = defineNode('server', {
  initial: () => ({ a: 0, b: 0, isTorn: false }),
  persistent: ['a', 'b'],
  boot(state, ctx) {
    state.isTorn = state.a !== state.b
    if (state.a === 0) ctx.after(ms(300), 'first')
  },
  timeout: {
    first(state, ctx) {
      state.a++
      ctx.after(20, 'second')
    },
    second: (state) => void state.b++,
  },
})
export default scenario({
  title: 'A crash between two writes',
  nodes: cluster(3, server()),
  faults: [crashes({ every: ms(400), downFor: [ms(1), ms(20)] })],
  until: seconds(1),
  holds: [always('atomic', server, each(({ isTorn }) => !isTorn))],
})
`,
  )
})

afterAll(() => command.remove())

it('reports a guided failure of the seeds that saturate the coverage', {
  tags: 'slow',
}, async () => {
  const args = ['run', 'torn.ts', '--until-quiet', '--seeds', '1000', '--no-corpus']
  expect((await command.run([...args, '--strategy', 'random'])).out).toMatch(/✓ torn +100 seeds/)
  const { code, out } = await command.run(args)
  expect(out).toContain('guided run')
  expect(code).toBe(1)
})

it('ends at a failing turn, with any number of threads', { tags: 'slow' }, async () => {
  const args = ['run', 'torn.ts', '--no-corpus', '--jobs']
  const readFailure = async (jobs: string) =>
    (await command.run([...args, jobs])).out.match(/\d+ seeds|violated .*|guided run \d+/g)
  const alone = await readFailure('1')
  expect(alone!.join()).toMatch(/^guided run.*,32 seeds,.*add --seeds 100/)
  expect(await readFailure('2')).toEqual(alone)
})

it('notes that one seed has no systematic runs, unless --seed names it', {
  tags: 'slow',
}, async () => {
  command.write(
    'idle.ts',
    `
import { defineNode, scenario, seconds, serviceFaults } from 'lightcone'
const nodes = { a: defineNode('idle', { initial: () => ({}) })() }
export default scenario({ title: 'Idle', nodes, faults: [serviceFaults()], until: seconds(1) })
`,
  )
  const run = async (...flags: string[]) => (await command.run(['run', 'idle.ts', ...flags])).out
  expect(await run('--seeds', '1')).toContain('not-searched:one-seed')
  expect(await run('--seed', '1')).not.toContain('not-searched')
})
