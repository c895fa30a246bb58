// Every route of a credential against every front end. Each front end fails once, in a run that takes
// all the routes, with a message that quotes all the credentials.

import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { describeSecret } from '../../../src/simulator/trace/credentials.ts'
import { VitestProject } from '../../platform/corpus/vitest-project.ts'
import { routes } from './failure-publisher/routes.mjs'

const fixtures = join(import.meta.dirname, 'failure-publisher')
const reportFolder = 'node_modules/.cache/lightcone-reports'
const pageSeparator = '\n--- the page ---\n'
const ordinaryValues = 'fence-0034 orders-17 2500 ledger-1'

function createProject(): VitestProject {
  const project = new VitestProject()
  project.link('node_modules/fast-check', 'node_modules/fast-check')
  for (const name of readdirSync(fixtures))
    project.write(
      name.replace('front-ends', 'front-ends.test'),
      readFileSync(join(fixtures, name), 'utf8'),
    )
  return project
}

function runTest(project: VitestProject, name: string, env = {}): string {
  const vitest = resolve('node_modules/vitest/vitest.mjs')
  const { stdout, stderr } = project.runNode([vitest, 'run', '-t', name], env)
  return stdout + stderr
}

function readPage(output: string): string {
  const html = readFileSync(new URL(/Viewer: (\S+)/.exec(output)![1]!), 'utf8')
  const read = (id: string) => new RegExp(`id="lightcone-${id}">([^<]*)`).exec(html)![1]!
  const recording = gunzipSync(Buffer.from(read('recording'), 'base64'))
  return JSON.stringify(JSON.parse(read('origin'))) + recording
}

/** Returns the output of the last command. */
async function runCommands(project: VitestProject, ...commands: string[]): Promise<string> {
  let output = ''
  for (const command of commands) {
    const { out, err } = await project.runInNewProcess(command.split(' '))
    output = out + err
  }
  return output
}

type FrontEnd = (project: VitestProject) => string | Promise<string>

const test =
  (name: string): FrontEnd =>
  (project) => {
    const output = runTest(project, name)
    return output + pageSeparator + readPage(output)
  }
const command =
  (...commands: string[]): FrontEnd =>
  (project) =>
    runCommands(project, ...commands)
const run = 'run scenario.mjs --seeds 2'

const frontEnds: Record<string, FrontEnd> = {
  toUphold: test('toUphold'),
  testSuite: test('testSuite'),
  'check with a property': test('check with a property'),
  'check with assert': test('check with assert'),
  simulated: test('simulated'),
  'simulated, if no page can be written'(project) {
    project.write(reportFolder, 'a file')
    const output = runTest(project, 'simulated')
    expect(output).toContain('No report was written')
    return output
  },
  checkConformance: test('checkConformance'),
  run: command(`${run} --no-corpus`),
  'run, with a saved failure': command(run, run),
  'run --reporter junit': async (project) => {
    await runCommands(project, `${run} --reporter junit --output-file junit.xml`)
    return String(project.read('junit.xml')).replaceAll('&#60;', '<').replaceAll('&#62;', '>')
  },
  'run --reporter github-actions': async (project) =>
    /^::error .*/m.exec(await runCommands(project, `${run} --reporter github-actions`))![0],
  merge: command(`${run} --shard 1/1`, 'merge part-1.jsonl'),
  explain: command('explain scenario.mjs --seed 1 --full'),
  'explain --step': command('explain scenario.mjs --seed 1 --step 2'),
  replay: command('replay scenario.mjs --seed 1'),
  'replay --expect-pass': command('replay scenario.mjs --seed 1 --expect-pass'),
  'replay --inject': (project) =>
    project
      .runInNewProcess([
        'replay',
        'scenario.mjs',
        '--seed',
        '1',
        '--inject',
        'at 900ms crash client',
      ])
      .then(({ out }) => out),
  verify: command('verify scenario.mjs'),
}

describe.each(Object.entries(frontEnds))('%s', { tags: 'slow' }, (_, frontEnd) => {
  let project: VitestProject
  let output: string
  beforeAll(async () => {
    project = createProject()
    output = await frontEnd(project)
  }, 0)
  afterAll(() => project.remove())

  it.each(routes)('hides the credential in $name', ({ mark, credential }) => {
    expect(output).toContain(describeSecret(credential))
    // A token or a page's code may have any three letters, but not at the start of a word.
    expect(output.match(RegExp(`.{0,80}(?:\\b|%..)${mark}(?![\\w-]{4}).{0,80}`, 'g'))).toBeNull()
  })

  it('names the switch that shows them once', () => {
    // The output of a test is followed by its page, which names it too.
    const [printed, page] = output.split(pageSeparator)
    for (const text of [printed, page ?? printed])
      expect(text.match(/LIGHTCONE_SHOW_SECRETS=1/g)).toHaveLength(1)
  })

  it('leaves ordinary values readable', () => {
    expect(output).toContain(ordinaryValues)
    expect(output).not.toMatch(/(?:fencingToken|key|amount|to): "<secret|(?:calls|gets) <secret/)
  })
})

it.for(['simulated', 'toUphold', `${run} --no-corpus`, 'replay scenario.mjs --seed 1'])(
  'LIGHTCONE_SHOW_SECRETS=1 shows every credential in %s',
  { tags: 'slow' },
  async (name) => {
    const project = createProject()
    onTestFinished(() => project.remove())
    const env = { LIGHTCONE_SHOW_SECRETS: '1' }
    const output = name.includes('scenario.mjs')
      ? await project.runInNewProcess(name.split(' '), { env }).then(({ out, err }) => out + err)
      : runTest(project, name, env)
    expect(output).not.toMatch(/<secret |SHOW_SECRETS/)
    expect(routes.filter(({ mark }) => !output.includes(mark))).toEqual([])
  },
)

it('JSON and exports keep their credentials', { tags: 'slow' }, async () => {
  const project = createProject()
  const { credential } = routes.find(({ name }) => name === 'a typed message')!
  const written = JSON.stringify(credential).slice(1, -1)
  expect(await runCommands(project, `${run} --json --no-corpus`)).toContain(written)
  expect(await runCommands(project, 'verify scenario.mjs --json')).toContain(written)
  await runCommands(project, 'replay scenario.mjs --seed 1 --export run.jsonl')
  expect(String(project.read('run.jsonl'))).toContain(written)
  project.remove()
})
