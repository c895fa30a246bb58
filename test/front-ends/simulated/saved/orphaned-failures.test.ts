import { execSync } from 'node:child_process'
import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { encodeToken, parseToken } from '../../../../src/platform/corpus/token.ts'
import { type FileResult, VitestProject } from '../../../platform/corpus/vitest-project.ts'

const helpers = `import assert from 'node:assert'
import { simulated } from 'lightcone/inline'
const body = async (sim) => assert(await sim.sleep(1).then(() => !process.env.BUG))
const run = (options) => () => simulated({ seeds: 1, budget: 1, ...options }, body)
const pass = () => simulated({ seeds: 1 }, async () => assert(true))
`

interface Edit {
  /** The tests before and after. `$` is replaced by the edit's name. */
  readonly from?: string
  readonly to?: string
  readonly newPath?: string
}

const plain = "test('$', run())"
const titled = "test('$', run({ title: 'own $' }))"
const other = "test('other', pass)"

const orphaning: Record<string, Edit> = {
  'test-renamed': { to: "test('new', run())" },
  'suite-renamed': { from: `describe('a', () => ${plain})`, to: `describe('b', () => ${plain})` },
  'file-renamed': { newPath: 'file-renamed/new' },
  'file-moved': { newPath: 'elsewhere/file-moved' },
  'title-added': { to: titled },
  'title-changed': { from: titled, to: "test('$', run({ title: 'new' }))" },
  'renamed-beside-skipped': { to: "test('new', run()); test.skip('other', pass)" },
  'call-removed': { from: "test('$', () => pass().then(run()))", to: plain },
  'corpus-changed': { to: "test('$', run({ corpus: 'first-corpus' }))" },
  'renamed-in-own-corpus': {
    from: "test('$', run({ corpus: 'second-corpus' }))",
    to: "test('new', run({ corpus: 'second-corpus' }))",
  },
}

const harmless: Record<string, Edit> = {
  unchanged: {},
  skipped: { to: `test.skip('$', run()); ${other}` },
  'skipped-at-run-time': { from: titled, to: `test('$', ({ skip }) => skip()); ${other}` },
  'returns-early': { from: titled, to: `test('$', () => {}); ${other}` },
  'second-call-skipped': {
    from: "test('$', () => pass().then(run()))",
    to: `test.skip('$', run()); ${other}`,
  },
  'renamed-with-title-and-skipped': {
    from: titled,
    to: `test.skip('new', run({ title: 'own $' })); ${other}`,
  },
  'name-kept-as-title-and-skipped': { to: `test.skip('new', run({ title: '$' })); ${other}` },
  concurrent: { from: "test.concurrent('$', run({ title: '$' }))" },
  'changes-directory': {
    to: "test('$', () => { process.chdir('$'); return run()().then(() => process.chdir('..')) })",
  },
  'one-seed': { to: "test('$', run({ seed: 2 }))" },
  sharded: { to: "test('$', run({ shard: '2/2' }))" },
  'corpus-off': { to: `test('$', run({ corpus: false })); ${other}` },
  'shares-corpus': { from: "test('$', run({ corpus: 'second-corpus' }))" },
  'note-off': { to: "test('new', run({ diagnostics: { 'orphaned-failure': 'off' } }))" },
  filtered: { from: `test('unselected', run()); ${other}` },
}

describe('the saved failure of an inline test', { tags: 'slow' }, () => {
  const edits = { ...orphaning, ...harmless }
  const getPath = (name: string) => edits[name]!.newPath ?? `${name}/${name}`
  let project: VitestProject
  let found: Record<string, FileResult>
  let edited: Record<string, FileResult>
  const getToken = (name: string) => /lc1_\S+/.exec(found[`${name}/${name}`]!.errors)![0]

  beforeAll(() => {
    project = new VitestProject()
    const write = (path: string, tests: string) =>
      project.write(
        `${path}.test.mjs`,
        `import { describe, test } from 'vitest'\n${helpers}${tests}`,
      )
    for (const [name, { from = plain }] of Object.entries(edits))
      write(`${name}/${name}`, from.replaceAll('$', name))
    write('deleted/gone', plain)
    write('deleted/neighbour', other)
    found = project.runTests({ BUG: '1' }).files
    rmSync(join(project.folder, 'deleted/gone.test.mjs'))
    for (const [name, { from = plain, to = from }] of Object.entries(edits)) {
      expect(found[`${name}/${name}`]!.errors).toContain('Keep:   commit')
      rmSync(join(project.folder, name, `${name}.test.mjs`))
      write(getPath(name), to.replaceAll('$', name))
    }
    edited = project.runTests({}, '-t', '^(?!.*unselected)').files
    return () => project.remove()
  })

  it.each(Object.keys(harmless))('raises no note: %s', (name) => {
    expect(edited[getPath(name)]).toEqual({ errors: '', notes: '' })
  })

  it.each(Object.keys(orphaning))('is named: %s', (name) => {
    const [, path] = /Keep: +commit (\S+)/.exec(found[`${name}/${name}`]!.errors)!
    const notes = expect.stringContaining('Note: no test replays')
    expect(edited[getPath(name)]).toEqual({ errors: '', notes })
    expect(edited[getPath(name)]!.notes.split(path!)).toHaveLength(2)
  })

  it('is named by a neighbour once its test file is deleted', () => {
    expect(edited['deleted/neighbour']!.notes).toContain('[orphaned-failure:gone.test.mjs/')
  })

  it('cannot be replayed by the command of its report after a rename, which is an error', () => {
    const name = 'test-renamed'
    const { status, stderr } = project.runTests(
      { LIGHTCONE_REPLAY: getToken(name) },
      name,
      '-t',
      name,
    )
    expect(stderr).toContain('No test took')
    expect(status).toBe(1)
  })

  it('takes no token of a scenario', () => {
    const token = encodeToken({ ...parseToken(getToken('unchanged')), scenario: 'lock' })
    project.write('script/any.mjs', `${helpers}await pass()`)
    const { stderr } = project.runNode(['script/any.mjs'], { LIGHTCONE_REPLAY: token })
    expect(stderr).toContain("is of the scenario 'lock'")
  })

  it('is saved again from its token, which the other test files ignore', () => {
    rmSync(join(project.folder, 'unchanged/__failures__'), { recursive: true })
    const env = { BUG: '1', LIGHTCONE_REPLAY: getToken('unchanged') }
    const { files } = project.runTests(env, 'unchanged', 'neighbour')
    expect(files['unchanged/unchanged']!.errors).toMatch(/given token fails.*Keep: +commit/s)
    expect(files['deleted/neighbour']!.errors).toBe('')
  })

  it('is replayed again after the move that the note gives', { tags: 'posix' }, () => {
    const paths = Object.keys(orphaning).map(getPath)
    for (const path of paths)
      execSync(/mkdir .*/.exec(edited[path]!.notes)![0], { cwd: project.folder })
    const env = { BUG: '1', LIGHTCONE_REPLAY: getToken('test-renamed') }
    const { files, stderr } = project.runTests(env, ...paths)
    for (const path of paths) expect(files[path]!.errors, path).toContain('still fails')
    expect(stderr).not.toMatch(/orphaned-failure|No test took/)
  })

  it('is named without a test runner too, where a token that nothing takes is an error', () => {
    const source = `${helpers}await run({ title: 'script' })()`
    project.write('script/old.mjs', source)
    const [token] = /lc1_\S+/.exec(project.runNode(['script/old.mjs'], { BUG: '1' }).stderr)!
    rmSync(join(project.folder, 'script/old.mjs'))
    project.write('script/new.mjs', source)
    const { status, stderr } = project.runNode(['script/new.mjs'], { LIGHTCONE_REPLAY: token })
    expect(stderr).toMatch(/orphaned-failure.*No test took/s)
    expect(status).toBe(1)
  })

  it('is refused by a script that no longer replays it, however that ends', () => {
    const call = "await run({ title: 'own' })()"
    const runScript = (source: string, env: Record<string, string>, ...flags: string[]) => {
      project.write('ending/own.mjs', helpers + source)
      return project.runNode([...flags, 'ending/own.mjs'], env)
    }
    const env = { LIGHTCONE_REPLAY: /lc1_\S+/.exec(runScript(call, { BUG: '1' }).stderr)![0] }
    const refused = { status: 1, stderr: expect.stringContaining('No test took') }
    const mochaEnding = "process.on('exit', () => { process.exitCode = 0 })"
    for (const source of ['', 'await pass(); process.exit(0)', `await pass(); ${mochaEnding}`])
      expect(runScript(source, env), source).toMatchObject(refused)
    expect(runScript('', env, '--test').status).toBe(1)
    expect(runScript(`${call}; process.exit(0)`, env).status).toBe(0)
    project.write('ending/other.mjs', helpers)
    expect(project.runNode(['ending/other.mjs'], env).status).toBe(0)
  })

  it('is refused in a large project, once its test file is gone', () => {
    for (let index = 0; index < 1_000; index++)
      mkdirSync(join(project.folder, `large/${index}`), { recursive: true })
    project.write('script/any.mjs', `${helpers}await pass()`)
    const [token] = /lc1_\S+/.exec(found['deleted/gone']!.errors)!
    const replay = () => project.runNode(['script/any.mjs'], { LIGHTCONE_REPLAY: token })
    expect(replay().stderr).toContain('No test took')
    project.write('large/999/moved/gone.test.mjs', '')
    expect(replay().status).toBe(0)
  })
})

describe('an unfixed failure that its test has left behind', { tags: 'slow' }, () => {
  const header = `import assert from 'node:assert'
    import { createServer } from 'node:http'
    import * as fc from 'fast-check'
    import { serviceFaults } from 'lightcone'
    import { simulated } from 'lightcone/inline'
    import { describe, test } from 'vitest'
    const options = { seeds: 5, budget: 20 }
    const count = (min, { delay = 1, message = 'large', title } = {}) => () => {
      const operations = fc.array(fc.integer({ min, max: min + 9 }), { minLength: 1, maxLength: 2 })
      return simulated({ ...options, operations, title }, async (sim) => {
        await sim.sleep(delay)
        assert(sim.operations[0] < 100, message)
      })
    }
    const call = (...faults) => () =>
      simulated({ ...options, faults }, async (sim) => {
        sim.node('store', () => void createServer((_, response) => response.end()).listen(80))
        const isServed = await fetch('http://store/').then(({ ok }) => ok, () => false)
        assert(isServed, 'not served')
      })\n`
  const large = "test('old', count(100))"
  const faulty = "test('old', call(serviceFaults()))"
  const recurring: Record<string, Edit> = {
    renamed: { to: "test('new', count(100))" },
    edited: { to: "test('new', count(100, { delay: 2 }))" },
    nested: { to: `describe('a', () => ${large})` },
    moved: { newPath: 'elsewhere/moved' },
    faults: { from: faulty, to: "test('new', call(serviceFaults()))" },
  }
  const foreign: Record<string, Edit> = {
    'other-operations': { to: "test('new', count(0))" },
    'other-faults': { from: faulty, to: "test('new', call())" },
  }
  const failingAnyway: Record<string, Edit> = {
    'other-error': { to: "test('new', count(100, { delay: 2, message: 'other' }))" },
    'still-owned': { to: "test.skip('old'); test('new', count(100))" },
  }
  const twinKinds = ['packages', 'folders']
  const twin = (name: string) => `test('${name}', count(100))`
  const retitled: Edit = {
    from: "test('old', count(100, { title: 'old' }))",
    to: "test('old', count(100, { title: 'new' }))",
  }
  const edits: Record<string, Edit> = { ...recurring, ...foreign, ...failingAnyway, retitled }
  const getPath = (name: string) => edits[name]!.newPath ?? `${name}/${name}`
  let edited: Record<string, FileResult>

  beforeAll(() => {
    const project = new VitestProject()
    project.link('node_modules/fast-check', 'node_modules/fast-check')
    for (const [name, { from = large }] of Object.entries(edits))
      project.write(`${name}/${name}.test.mjs`, header + from)
    for (const name of ['a', 'b']) project.write(`packages/${name}/package.json`, '{}')
    for (const kind of twinKinds) project.write(`${kind}/a/${kind}.test.mjs`, header + twin(kind))
    const found = project.runTests().files
    for (const kind of twinKinds) {
      rmSync(join(project.folder, `${kind}/a/${kind}.test.mjs`))
      // In another package, the failure stays even if its test is renamed too.
      project.write(`${kind}/a/new.test.mjs`, header + twin(kind.replace('packages', 'new')))
      project.write(`${kind}/b/${kind}.test.mjs`, header + twin(kind))
    }
    for (const [name, { from = large, to = from }] of Object.entries(edits)) {
      expect(found[`${name}/${name}`]!.errors).toContain('Keep:   commit')
      rmSync(join(project.folder, name, `${name}.test.mjs`))
      project.write(`${getPath(name)}.test.mjs`, header + to)
    }
    edited = project.runTests().files
    return () => project.remove()
  })

  it.each(Object.keys(recurring))('fails its successor: %s', (name) => {
    expect(edited[getPath(name)]!.errors).toMatch(/saved failure \S+\.json, whose test has been/)
  })

  it('fails its test after a new option title', () => {
    expect(edited['retitled/retitled']!.errors).toContain('saved under another title')
  })

  it.each(Object.keys(foreign))('fails no test that rules out its run: %s', (name) => {
    const notes = expect.stringContaining('[orphaned-failure:')
    expect(edited[getPath(name)]).toEqual({ errors: '', notes })
  })

  it.each(twinKinds)('stays with its renamed file, if two %s have the same test', (kind) => {
    expect(edited[`${kind}/a/new`]!.errors).toContain('whose test has been')
    expect(edited[`${kind}/b/${kind}`]!.errors).toContain('Keep:   commit')
    expect(edited[`${kind}/b/${kind}`]!.notes).not.toContain('orphaned-failure')
  })

  it.each(Object.keys(failingAnyway))('is not taken for another failure: %s', (name) => {
    expect(edited[getPath(name)]!.errors).toContain('Keep:   commit')
  })
})

it('a rare failure recurs after a new title, under node:test', { tags: 'slow' }, () => {
  const project = new VitestProject()
  onTestFinished(() => project.remove())
  const run = (title: string, seeds: number, { bug = 0, rest = '' } = {}) => {
    project.write(
      'ids.test.mjs',
      `import { it } from 'node:test'
      import assert from 'node:assert'
      import { simulated } from 'lightcone/inline'
      it('ids', () => simulated({ title: '${title}', seeds: ${seeds}, budget: 1 }, async () => {
        assert.notEqual(Math.floor(Math.random() * 40), ${bug})
      }))
      ${rest}`,
    )
    const { status, stdout } = project.runNode(['--test', 'ids.test.mjs'])
    return status === 0 ? 'passes' : stdout
  }
  expect(run('old', 200)).toContain('Keep:   commit')
  expect(run('new', 2)).toContain('saved under another title')
  expect(run('new', 2, { rest: "const unused = 'old'" })).toContain('saved under another title')
  expect(run('new', 2, { bug: -1 })).toBe('passes')
})
