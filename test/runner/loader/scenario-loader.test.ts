import { afterAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../cli/built-command.ts'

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
  expect(out).toContain('guided')
  // There are about 20 batches. Each thread that takes part loads the file, and builds it again.
  const buildCount = `${out}${err}`.match(/built/g)?.length
  expect(buildCount).toBeGreaterThan(0)
  expect(buildCount).toBeLessThanOrEqual(6)
})
