import { afterAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

it('keeps a console method that a scenario file has silenced', { tags: 'slow' }, async () => {
  command.write(
    'quiet.mjs',
    `import { defineNode, scenario } from 'lightcone'
    Object.assign(console, { debug() {} })
    const boot = () => { console.debug('silenced'); console.log('printed') }
    const noisy = defineNode('noisy', { initial: () => ({}), boot })
    export default scenario({ title: 'Quiet', nodes: { a: noisy() }, until: 1 })`,
  )
  const { out, err } = await command.runInNewProcess([
    'run',
    'quiet.mjs',
    '--seeds',
    '1',
    '--no-corpus',
  ])
  expect(out).toContain('printed')
  expect(out + err).not.toContain('silenced')
})
