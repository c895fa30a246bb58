import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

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

function watch(pool: string, files: Record<string, string>) {
  const project = new BuiltCommand()
  project.link('node_modules/lightcone', resolve(dirname(project.main), '../..'))
  project.link('node_modules/vitest', 'node_modules/vitest')
  project.write('package.json', '{ "type": "module" }')
  project.write('vitest.config.js', config(pool))
  for (const [path, text] of Object.entries(files)) project.write(path, text)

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
  return { project, expectRun, readOutput: () => output }
}

it.each(["'forks'", 'warmThreads'])(
  'saving a program re-runs its test in the pool %s',
  { tags: 'slow' },
  async (pool) => {
    const app = (name: string) =>
      `import { invoke } from 'lightcone/probe'; import { word } from './word.js'; invoke('${name} ' + word)`
    const { project, expectRun, readOutput } = watch(pool, {
      'app.test.js': test,
      'app.js': app('first'),
      'word.js': "export const word = 'one'",
    })

    await expectRun('first one')
    project.write('app.js', app('second'))
    await expectRun('second one')
    project.write('word.js', "export const word = 'two'")
    await expectRun('second two')
    // Neither the program nor the linked lightcone is code that Node would keep after a save.
    expect(readOutput().includes('in a reused thread')).toBe(pool === 'warmThreads')
  },
)

it.each([
  ['logs', "console.log('late')"],
  ['imports', "import('./word.js')"],
  ['throws', "throw new Error('late')"],
])(
  'a warm thread runs again after a timer %s while it is idle',
  { tags: 'slow' },
  async (_, work) => {
    const { project, expectRun, readOutput } = watch('warmThreads', {
      'word.js': "export const word = 'one'",
      'app.test.js': `
      import { existsSync, writeFileSync } from 'node:fs'
      import { it } from 'vitest'
      it('leaves a timer', () => {
        globalThis.thread = 'the same thread'
        const timer = setInterval(() => {
          if (!existsSync('idle')) return
          clearInterval(timer)
          setImmediate(() => writeFileSync('fired', ''))
          ${work}
        }, 10)
        console.log('saw the first run')
      })`,
    })
    await expectRun('the first run')
    project.write('idle', '')
    await expect.poll(() => existsSync(join(project.folder, 'fired'))).toBe(true)
    project.write(
      'app.test.js',
      `import { it } from 'vitest'
    import { word } from './word.js'
    it('runs', () => console.log(\`saw \${word} in \${globalThis.thread}\`))`,
    )
    await expectRun('one in the same thread')
    expect(readOutput()).not.toMatch(/FAIL|error|late/)
  },
)

it.each([
  ['logs', "console.log('late')"],
  ['starts an import', "import('./word.js').catch(() => writeFileSync('rejected', ''))"],
])('warmThreads runs again after a teardown %s', { tags: 'slow' }, async (_, work) => {
  const { project, expectRun, readOutput } = watch('warmThreads', {
    'word.js': "export const word = 'one'",
    'app.test.js': `
      import { writeFileSync } from 'node:fs'
      import { it } from 'vitest'
      async function client({}, use) {
        await use('client')
        ${work}
        await new Promise((resolve) => setTimeout(resolve, 10))
        writeFileSync('closed', '')
      }
      const test = it.extend({ client: [client, { scope: 'worker' }] })
      test('has a fixture', ({ client }) => console.log('saw the ' + client))`,
  })
  await expectRun('the client')
  await expect.poll(() => existsSync(join(project.folder, 'closed'))).toBe(true)
  project.write(
    'app.test.js',
    `import { it } from 'vitest'
    import { word } from './word.js'
    it('runs', () => console.log('saw ' + word))`,
  )
  await expectRun('one')
  expect(readOutput()).not.toMatch(/FAIL|error/)
  // vitest's own pools leave such an import pending. A rejection could fail a passing run.
  expect(existsSync(join(project.folder, 'rejected'))).toBe(false)
})
