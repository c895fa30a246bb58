// What a failing test leaves on the disk, where users commit it or CI uploads it.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { VitestProject } from '../platform/corpus/vitest-project.ts'

// No name marks it as a credential, so that no filter hides it.
const marker = 'madeUp7Qx41LmZ'

const scenarios = `
  import { always, defineNode, ms, scenario } from 'lightcone'
  export const complaint = 'cannot reach http://maps/?q=${marker}'
  const create = (boot, holds) => {
    const node = defineNode('node', { initial: () => ({}), boot })
    return scenario({ title: 'one', nodes: { n1: node() }, until: ms(1), holds: holds(node) })
  }
  export const passing = create(() => {}, () => [])
  export const throwing = create(() => { throw new Error(complaint) }, () => [])
  export default create(() => {}, (node) => [always('quiet', node, () => complaint)])`

const tests = `
  import 'lightcone/vitest'
  import { check } from 'lightcone/fast-check'
  import { simulated } from 'lightcone/inline'
  import { expect, test } from 'vitest'
  import violating, { complaint, passing, throwing } from './one.mjs'
  const save = (name) => ({ save: true, corpus: 'corpus/' + name, file: 'one.mjs' })
  const fail = () => { throw new Error(complaint) }
  test('property', () => expect(violating).toUphold({ seeds: 1, ...save('property') }))
  test('handler', () => check(throwing, { runs: 1, seed: 1, ...save('handler') }))
  test('assert', () => check(passing, { runs: 1, seed: 1, assert: fail, ...save('assert') }))
  test('inline', () => simulated({ seeds: 1 }, async () => fail()))`

function createProject(): VitestProject {
  const project = new VitestProject()
  project.link('node_modules/fast-check', 'node_modules/fast-check')
  project.write('one.mjs', scenarios)
  project.write('one.test.mjs', tests)
  return project
}

function listFiles({ folder }: VitestProject, subfolder: string, extension: string): string[] {
  try {
    return readdirSync(join(folder, subfolder), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith(extension))
      .map((name) => join(folder, subfolder, name))
  } catch {
    return []
  }
}

const listPages = (project: VitestProject) =>
  listFiles(project, 'node_modules/.cache/lightcone-reports', '.html')

const underCi = { CI: 'true', LIGHTCONE_WRITE_PAGES: '' }

describe('under CI', { tags: 'slow' }, () => {
  let project: VitestProject
  let errors: string

  beforeAll(async () => {
    project = createProject()
    errors = project.runTests(underCi).files.one.errors
    await project.run(['run', 'one.mjs', '--seeds', '1', '--corpus', 'corpus/run'])
    await project.run(['explain', 'one.mjs', '--seed', '1', '--corpus', 'corpus/explain'])
  })

  afterAll(() => project.remove())

  it.each([
    ...['property', 'handler', 'assert', 'run', 'explain'].map((name) => `corpus/${name}`),
    '__failures__',
  ])('the failure that is saved in %s has no message', (folder) => {
    expect(errors).toContain(marker)
    const texts = listFiles(project, folder, '.json').map((path) => readFileSync(path, 'utf8'))
    expect(texts).toEqual([expect.stringContaining('"messageDigest"')])
    expect(texts[0]).not.toContain(marker)
  })

  it('no test writes a page, and each says how to get it', () => {
    expect(listPages(project)).toEqual([])
    expect(errors).not.toContain('Viewer: file:')
    expect(errors.match(/LIGHTCONE_WRITE_PAGES=1/g)).toHaveLength(4)
  })

  it("an inline test's token gives its page on another machine", () => {
    const local = createProject()
    onTestFinished(() => local.remove())
    const [, token] = /LIGHTCONE_REPLAY='?(lc1_[\w-]+)/.exec(errors)!
    local.runTests({ ...underCi, CI: '', LIGHTCONE_REPLAY: token }, '-t', 'inline')
    expect(listPages(local)).toHaveLength(1)
  })
})

it.for([{ LIGHTCONE_WRITE_PAGES: '1' }, { CI: 'false' }, { CI: '0' }])(
  'each test writes its page with %j',
  { tags: 'slow' },
  (env) => {
    const project = createProject()
    onTestFinished(() => project.remove())
    const { errors } = project.runTests({ ...underCi, ...env }).files.one
    expect(errors.match(/Viewer: file:/g)).toHaveLength(4)
    expect(listPages(project)).not.toEqual([])
  },
)

it('under CI, a report hides a credential that only the source code names', {
  tags: 'slow',
}, () => {
  const project = createProject()
  onTestFinished(() => project.remove())
  project.write(
    'one.mjs',
    scenarios.replace(/export const complaint = .*/, (line) =>
      [`const password = '${marker}'`, line.replace(marker, "' + password + '")].join('\n'),
    ),
  )
  const { errors } = project.runTests(underCi, '-t', 'handler').files.one
  expect(errors).toContain('<secret ')
  expect(errors).not.toContain(marker)
})
