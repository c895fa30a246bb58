import { afterAll, beforeAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../cli/built-command.ts'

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
