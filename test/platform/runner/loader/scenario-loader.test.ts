import { afterAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

const command = new BuiltCommand()
afterAll(() => command.remove())

it('does not build a scenario with --param for each batch of runs', {
  tags: 'slow',
}, async () => {
  command.write(
    'counted.ts',
    `import { cluster, crashes, defineNode, ms, scenario, seconds } from 'lightcone'
    const idle = defineNode('idle', { initial: () => ({}) })
    export default scenario({ size: 1 }, ({ size }) => {
      if (size === 2) console.error('built')
      const faults = [crashes({ every: ms(100), downFor: [ms(1), ms(5)] })]
      return { title: 'Idle', nodes: cluster(size, idle()), faults, until: seconds(1) }
    })`,
  )
  const { out, err } = await command.runInNewProcess([
    ...['run', 'counted.ts', '--param', 'size=2'],
    ...['--seeds', '70', '--jobs', '1', '--no-corpus'],
  ])
  expect(out).toContain('runs of searches')
  // There are about 20 batches. Each thread that takes part loads the file, and builds it again.
  const buildCount = `${out}${err}`.match(/built/g)?.length
  expect(buildCount).toBeGreaterThan(0)
  expect(buildCount).toBeLessThanOrEqual(6)
})

it('refuses a scenario that imports vitest, instead of skipping it', { tags: 'slow' }, async () => {
  const source = `import { defineNode, noCrash, scenario } from 'lightcone'
const idle = defineNode('idle', { initial: () => ({}) })
export default scenario({ title: 'Idle', nodes: { a: idle() }, until: 1, holds: [noCrash] })`
  const importsVitest = `import { expect } from 'vitest'\n${source}`
  command.write('folder/plain.ts', source)
  command.write('folder/plain.test.ts', importsVitest)
  const run = () => command.run(['run', 'folder', '--seeds', '1', '--no-corpus'])
  const named = importsVitest.replace('export default', 'const quiet =')
  command.write('folder/helper.ts', `${named}\nexport default () => expect(quiet)`)
  expect((await run()).code).toBe(0)
  for (const text of [
    importsVitest,
    `${named}\nexport default quiet`,
    `${named}\nexport default { ...quiet, until: 2 }`,
    `${named}\nconst createScenario = () => quiet\nexport default createScenario()`,
  ]) {
    command.write('folder/asserting.ts', text)
    expect(await run()).toMatchObject({ code: 64, err: expect.stringContaining('use node:assert') })
  }
})
