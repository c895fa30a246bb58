import { spawn } from 'node:child_process'
import { dirname, resolve } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../../cli/built-command.ts'

const test = `
import { scenario, seconds, simulate } from 'lightcone'
import { program } from 'lightcone/host'
import { it } from 'vitest'
it('runs', () => {
  const world = scenario({ title: 'App', nodes: { app: program('./app.js') }, until: seconds(1) })
  if (globalThis.hasRun) console.log('in a reused thread')
  globalThis.hasRun = true
  console.log('saw ' + simulate(world, { seed: 1 }).history[0].input)
})`

const config = (pool: string) => `
import { warmThreads } from 'lightcone/vitest-pool'
export default { test: { pool: ${pool}, server: { deps: { external: [/lightcone-built/] } } } }`

it.each(["'forks'", 'warmThreads'])(
  'saving a program re-runs its test in the pool %s',
  { tags: 'slow' },
  async (pool) => {
    const project = new BuiltCommand()
    project.link('node_modules/lightcone', resolve(dirname(project.main), '../..'))
    project.link('node_modules/vitest', 'node_modules/vitest')
    project.write('package.json', '{ "type": "module" }')
    project.write('vitest.config.js', config(pool))
    project.write('app.test.js', test)
    const app = (name: string) =>
      `import { invoke } from 'lightcone/probe'; import { word } from './word.js'; invoke('${name} ' + word)`
    project.write('app.js', app('first'))
    project.write('word.js', "export const word = 'one'")

    const args = [resolve('node_modules/vitest/vitest.mjs'), '--watch']
    const vitest = spawn(process.execPath, args, {
      cwd: project.folder,
      env: { PATH: process.env.PATH },
    })
    onTestFinished(() => {
      vitest.kill()
      project.remove()
    })
    let output = ''
    vitest.stdout.on('data', (text) => (output += text))
    const expectRun = (text: string) =>
      expect.poll(() => output).toMatch(new RegExp(`saw ${text}.*Waiting for`, 's'))

    await expectRun('first one')
    project.write('app.js', app('second'))
    await expectRun('second one')
    project.write('word.js', "export const word = 'two'")
    await expectRun('second two')
    // Neither the program nor the linked lightcone is code that Node would keep after a save.
    expect(output.includes('in a reused thread')).toBe(pool === 'warmThreads')
  },
)
