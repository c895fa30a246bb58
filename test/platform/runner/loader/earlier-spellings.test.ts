import { expect, it } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

it('a checkpoint resumes after crashes: 0 was added', { tags: 'slow' }, async ({
  onTestFinished,
}) => {
  const command = new BuiltCommand()
  onTestFinished(() => command.remove())
  const run = async (bounds: string, options: string) => {
    command.write(
      'counters.js',
      `import { at, crash, defineNode, scenario } from 'lightcone'
      const node = defineNode('node', {
        initial: () => ({ count: 0 }),
        boot: (_state, ctx) => ctx.after(1, 'add'),
        timeout: { add: (state, ctx) => void (++state.count < 9 && ctx.after(1, 'add')) },
      })
      const nodes = { a: node(), b: node() }
      export default scenario({ title: 'Counters', nodes, until: 99, faults: [at(1, crash('a'))], verify: { ${bounds} } })`,
    )
    return (await command.run(`verify ${options}`.split(' '))).code
  }
  const resume = '--resume saved.checkpoint --states 999'
  await run('timeouts: 9', 'counters.js --states 20 --checkpoint saved.checkpoint')
  expect(await run('timeouts: 9, crashes: 1', resume)).toBe(64)
  expect(await run('timeouts: 9', resume)).toBe(2)
  expect(await run('crashes: 0, timeouts: 9', resume)).toBe(0)
  expect(await run('timeouts: 9, crashes: 0', resume)).toBe(0)
})
