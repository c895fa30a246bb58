import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { builtPackage } from '../../front-ends/cli/built-package.ts'

const breakOutput = "process.stdout.write = () => { throw new TypeError('not implemented') }"

// Node stands in for each runtime, with the version that identifies it.
test.for([
  ['Bun', '', 'dist/cli/main.js replay raft/leader-crashes --seed 1'],
  ['Bun', '', 'dist/entries/inline.js'],
  ['Deno', '', 'dist/entries/inline.js'],
  ['Deno', '', 'dist/front-ends/simulated/hermetic.js'],
  ['Deno', breakOutput, 'dist/cli/main.js --version'],
])('a failure under %s names it (%#)', { tags: 'slow' }, ([runtime, setup, line]) => {
  const preload = `--import=data:text/javascript,process.versions.${runtime.toLowerCase()} = '1'; ${setup}`
  const options = { cwd: builtPackage(), encoding: 'utf8' } as const
  const { stderr } = spawnSync(process.execPath, [preload, ...line.split(' ')], options)
  expect(stderr).toContain(`does not support ${runtime}`)
  expect(stderr).not.toContain('Internal error')
})

test.for([
  ['dist/cli/main.js run raft/leader-crashes', 64],
  ['dist/entries/inline.js', 1],
  ['dist/front-ends/simulated/hermetic.js', 1],
] as const)('%s refuses an old Node.js', { tags: 'slow' }, ([line, exitCode]) => {
  const preload = `--import=data:text/javascript,Object.defineProperty(process.versions, 'node', { value: '25.9.0' })`
  const options = { cwd: builtPackage(), encoding: 'utf8' } as const
  const { status, stderr } = spawnSync(process.execPath, [preload, ...line.split(' ')], options)
  expect(stderr).toMatch(/does not support Node\.js 25\.9\.0, .* with Node\.js 26 or later/)
  expect(status).toBe(exitCode)
})
