// test/environments/installed/test-runners.test.ts pastes the commands of Jest.

import { renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { encodeToken, parseToken } from '../../../src/platform/corpus/token.ts'
import {
  awkwardNames,
  findReplayCommand,
  formatFailingTest,
  listPlantedErrors,
  paste,
} from './pasted-commands.ts'
import { type FileResult, VitestProject } from './vitest-project.ts'

describe('a printed command of vitest', { tags: ['slow', 'posix'] }, () => {
  let project: VitestProject
  let files: Record<string, FileResult>

  beforeAll(() => {
    project = new VitestProject()
    project.link('node_modules/.bin/vitest', 'node_modules/vitest/vitest.mjs')
    const header = "import { test } from 'vitest'\nimport { simulated } from 'lightcone/inline'\n"
    for (const [path, name] of awkwardNames)
      project.write(`${path}.test.mjs`, header + formatFailingTest(path, name))
    files = project.runTests().files
    return () => project.remove()
  })

  it.each(awkwardNames)('repeats the failure of %s alone', (path) => {
    const output = paste(findReplayCommand(files[path]!.errors), project.folder)
    expect(listPlantedErrors(output)).toEqual([path])
    expect(output).toMatch(/The saved failure .* still fails/)
  })

  it('is replaced by that of Node.js for the failure of a script', async () => {
    const source = `import { simulated } from 'lightcone/inline'
      await simulated({ seeds: 1, title: 'script' }, async () => { throw new Error('planted in <script>') })`
    project.write('-script.mjs', source)
    const [token] = /lc1_[\w-]+/.exec(project.runNode(['./-script.mjs']).stderr)!
    const { err } = await project.run(['replay', token])
    expect(paste(findReplayCommand(err), project.folder)).toContain('still fails')
  })

  describe('whose test has a twin in another folder', () => {
    const getToken = () => /lc1_[\w-]+/.exec(files['orders/route']!.errors)![0]

    /** Returns the folders whose test has taken the request, and those in which it was saved. */
    function request(LIGHTCONE_REPLAY: string, folders = ['orders', 'users']) {
      const getCorpus = (folder: string) => join(project.folder, folder, '__failures__')
      for (const folder of folders) rmSync(getCorpus(folder), { recursive: true, force: true })
      const result = project.runTests({ LIGHTCONE_REPLAY }, 'route', '-t', 'lines').files
      const takers = folders.filter((it) => result[`${it}/route`]!.errors.includes('given token'))
      const hasToken = (folder: string) =>
        readCorpus(getCorpus(folder)).saved.some(({ failure }) => failure.fromToken)
      return [takers, folders.filter(hasToken)]
    }

    it('gives its token to its own test only', () => {
      expect(request(getToken())).toEqual([['orders'], ['orders']])
    })

    it('saves an older token for neither', () => {
      const { testPath: _, ...older } = parseToken(getToken())
      expect(request(encodeToken(older))).toEqual([['orders', 'users'], []])
    })

    it('finds its test after a move', () => {
      project.write('api/.keep', '')
      renameSync(join(project.folder, 'orders'), join(project.folder, 'api/orders'))
      expect(request(getToken(), ['api/orders', 'users'])).toEqual([['api/orders'], ['api/orders']])
    })
  })
})

describe('a printed command of lightcone', { tags: ['slow', 'posix'] }, () => {
  const paths = [
    'scenarios/-b.ts',
    'scenarios/a.json.ts',
    'scenarios/lc1_a.ts',
    'scenarios/[a] (b).ts',
    'scenarios/lock.ts',
  ]

  it.each(paths)('replays a seed of %s', async (path) => {
    const project = new VitestProject()
    const source = (name: string) => `import { defineNode, scenario } from 'lightcone'
      const node = defineNode('node', { initial: () => ({}), boot() { throw new Error('planted in <${name}>') } })
      export default scenario({ title: 'crash', nodes: { n1: node() }, until: 1000, seeds: 1 })`
    project.write(path, source(path))
    project.write('lock.ts', source('other'))
    const { out } = await project.run(['run', path, '--no-corpus'])
    const [, args] = /npx lightcone (replay .*)/.exec(out)!
    const output = paste(`node ${project.main} ${args}`, project.folder)
    project.remove()
    expect(output).toContain(`planted in <${path}>`)
  })
})
