import { renameSync, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { readCorpus } from '../../../../../src/platform/corpus/corpus.ts'
import { BuiltCommand } from '../../built-command.ts'

let command: BuiltCommand

/** Only the seed 830 draws 7, so the other seeds do not find the failure again. */
function createRare({ property = 'never 7', forbidden = 7, node = 'n1', other = '' } = {}): string {
  return `
import { always, defineNode, ms, scenario } from 'lightcone'
const node = defineNode('node', {
  initial: () => ({ x: 0 }),
  operations: () => [1],
  boot(state, ctx) { state.x = ctx.random.int(1, 600) },
  on: {},
})
export default scenario({
  title: 'Rare',
  nodes: { ${node}: node() },
  until: ms(1),
  holds: [always('${property}', node, ([{ x }]) => x !== ${forbidden}), ${other}],
})`
}

const run = (file: string) => command.run(['run', file, '--seeds', '2', '--strategy', 'random'])
const countSaved = () => readCorpus(join(command.folder, 'corpus')).saved.length

beforeEach(async () => {
  command = new BuiltCommand()
  command.write('rare.js', createRare())
  await command.run(['run', 'rare.js', '--seed', '830'])
  expect(countSaved()).toBe(1)
})

afterEach(() => command.remove())

describe('a saved failure', { tags: 'slow' }, () => {
  it.for([
    ['its file', 'moved.js', 'never 7'],
    ['its property', 'rare.js', 'is not 7'],
    ['both', 'moved.js', 'is not 7'],
  ] as const)('fails only with its bug after %s is renamed', async ([, file, property]) => {
    rmSync(join(command.folder, 'rare.js'))
    command.write(file, createRare({ property }))
    const { code, out } = await run(file)
    expect(code).toBe(1)
    const [, printed] = /npx lightcone (.*\.json.*)/.exec(out)!
    expect((await command.run(printed!.split(' '))).code).toBe(1)
    command.write(file, createRare({ property, forbidden: 0 }))
    expect((await run(file)).code).toBe(0)
  })

  it('is not blamed on another scenario while its own exists', async () => {
    command.write('copy.js', createRare())
    expect((await run('copy.js')).code).toBe(0)
    renameSync(join(command.folder, 'rare.js'), join(command.folder, 'moved.js'))
    expect((await run('copy.js')).code).toBe(1)
  })

  it.for([
    ['its property is renamed', { property: 'is not 7' }],
    ['it cannot be run', { node: 'renamed' }],
  ] as const)('is never pruned if %s', async ([, edit]) => {
    command.write('rare.js', createRare(edit))
    const { code, out } = await run('rare.js')
    expect(code).not.toBe(0)
    expect(out).not.toContain('prune')
    await command.run(['corpus', 'prune', '--passing'])
    expect(countSaved()).toBe(1)
  })

  it('is pruned with --passing only once its plan violates nothing', async () => {
    const other = "eventually('leaves 7', node, ([{ x }]) => x !== 7)"
    const fixed = createRare({ forbidden: 0, other }).replace('always,', 'always, eventually,')
    command.write('rare.js', fixed)
    expect((await command.run(['corpus', 'prune', '--passing'])).err).toContain("'leaves 7'")
    expect(countSaved()).toBe(1)
    command.write('rare.js', createRare({ forbidden: 0 }))
    await command.run(['corpus', 'prune', '--passing'])
    expect(countSaved()).toBe(0)
  })
})

describe('in a workspace', { tags: 'slow' }, () => {
  const once = ['--seeds', '2', '--strategy', 'random']
  const runIn = (from: string, ...args: string[]) => command.run(args, { from })

  beforeEach(() => {
    rmSync(join(command.folder, 'corpus'), { recursive: true })
    command.write('package.json', '{}')
    command.write('rare.js', createRare({ forbidden: 0 }))
    for (const name of ['a', 'b']) command.write(`packages/${name}/package.json`, '{}')
    command.write('packages/a/rare.js', createRare())
  })

  it.for(['.', 'packages/a'])('a failure saved from %s is found from any folder', async (from) => {
    await runIn(from, 'run', relative(from, 'packages/a/rare.js'), '--seed', '830')
    const corpus = join(from, 'corpus')
    const [saved] = readCorpus(join(command.folder, corpus)).saved
    const path = relative(command.folder, saved!.path)
    for (const folder of ['.', 'packages/a', 'packages/b']) {
      const { code, out } = await runIn(
        folder,
        'run',
        relative(folder, 'packages/a/rare.js'),
        ...once,
      )
      expect([code, out]).toEqual([1, expect.stringContaining('still does not hold')])
      expect((await runIn(folder, 'replay', relative(folder, path))).code).toBe(1)
      const listed = await runIn(folder, 'corpus', 'list', '--corpus', relative(folder, corpus))
      expect(listed.out).toContain('still fails')
    }
    expect((await runIn('.', 'run', 'rare.js', ...once)).code).toBe(0)
  })

  it("a package's failure is not pruned by the root's scenario of the same name", async () => {
    await runIn('packages/a', 'run', 'rare.js', '--seed', '830')
    rmSync(join(command.folder, 'packages/a/rare.js'))
    await runIn('packages/a', 'corpus', 'prune', '--passing')
    expect(readCorpus(join(command.folder, 'packages/a/corpus')).saved).toHaveLength(1)
  })

  it("a damaged file in another project's corpus counts only in the scenario's folder", async () => {
    command.write('corpus/words/english.json', '[]')
    command.write('packages/a/rare.js', createRare({ forbidden: 0 }))
    expect((await runIn('packages/a', 'run', 'rare.js', ...once)).code).toBe(0)
    command.write('corpus/packages/a/rare/damaged.json', '{')
    expect((await runIn('packages/a', 'run', 'rare.js', ...once)).code).toBe(2)
  })
})
