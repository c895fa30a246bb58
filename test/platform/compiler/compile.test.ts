import { execFileSync } from 'node:child_process'
import { join, resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import { scenario, seconds, simulate } from '../../../src/engine.ts'
import { program } from '../../../src/entries/host.ts'
import { bundleUserCode } from '../../../src/platform/runner/loader/bundle.ts'
import { createCompilerPlugin } from '../../../src/platform/runner/loader/bundler-plugin.ts'
import { ModuleLoader } from '../../../src/platform/runner/loader/module-loader.ts'
import { runAndGetOutput } from '../../real-code/programs/inline-programs.ts'
import { type Files, projects, writeProject } from './projects.ts'

function write(files: Files, options: object = {}): string {
  return writeProject({
    'package.json': { type: 'module' },
    'tsconfig.json': {
      compilerOptions: {
        module: 'nodenext',
        target: 'es2022',
        resolveJsonModule: true,
        ...options,
      },
    },
    'print.ts': `import { result } from './main.js'; console.log(JSON.stringify(result))`,
    ...files,
  })
}

const singleNodeScenario = (file: string) =>
  scenario({ title: 'One', nodes: { n1: program(file) }, until: seconds(1) })
const load = (folder: string, file = 'main.ts') => new ModuleLoader().importFile(join(folder, file))

/** Loads a project as a scenario module and as a program, and asserts that the results match. */
async function run(folder: string): Promise<unknown> {
  const { result } = await load(folder)
  expect(runAndGetOutput(singleNodeScenario(join(folder, 'print.ts')))).toEqual([
    JSON.stringify(result),
  ])
  return result
}

describe.each(Object.entries(projects))('%s', (_name, { files, options, result }) => {
  it('behave the same in scenarios and in programs', { tags: 'slow' }, async () => {
    expect(await run(write(files, options))).toEqual(result)
  })

  it('behave the same under tsc and Node.js', { tags: 'slow' }, () => {
    const cwd = write(files, options)
    const node = (...args: string[]) =>
      execFileSync(process.execPath, args, { cwd, encoding: 'utf8' })
    node(
      resolve('node_modules/typescript/bin/tsc'),
      '--noCheck',
      '--outDir',
      'out',
      '--rootDir',
      '.',
    )
    expect(JSON.parse(node('out/print.js'))).toEqual(result)
  })
})

const fields = projects['class fields that are defined']!.files

describe('the compiler options for ts-node', () => {
  const config = {
    compilerOptions: { module: 'esnext', esModuleInterop: false },
    'ts-node': { compilerOptions: { module: 'commonjs', paths: { app: ['./framework.cjs'] } } },
  }
  const files = {
    'package.json': {},
    'tsconfig.json': config,
    'framework.cjs': "module.exports = () => 'an app'",
    'main.ts': `import * as framework from './framework.cjs'; export const result = typeof framework`,
  }
  const print = (changes: Files) =>
    runAndGetOutput(singleNodeScenario(join(write({ ...files, ...changes }), 'print.ts')))

  it('apply to programs, also through extends', () => {
    expect(print({})).toEqual(['"function"'])
    expect(print({ 'base.json': config, 'tsconfig.json': { extends: './base' } })).toEqual([
      '"function"',
    ])
  })

  it('leave default imports working, for a program that another tool runs', () => {
    const main = `import * as create from 'app'; import net, { isIP } from 'node:net'
      export const result = [create(), net.isIP === isIP]`
    expect(print({ 'main.ts': main })).toEqual(['["an app",true]'])
  })

  it.each([
    'export const result = await 1',
    'export const result = Math.sign(import.meta.url.length)',
    "export { result } from 'modern'",
    "export { result } from 'waiting'",
    "export const result = 1; import('waiting')",
  ])('leave a file working that needs ES modules: %s', (main) => {
    const packages = {
      'node_modules/modern/package.json': { exports: { import: './index.mjs' } },
      'node_modules/modern/index.mjs': 'export const result = 1',
      'node_modules/waiting/package.json': { type: 'module', main: 'index.js' },
      'node_modules/waiting/index.js': 'export const result = await 1',
    }
    expect(print({ ...packages, 'main.ts': main })).toEqual(['1'])
  })

  it('make neither a scenario nor a package of ES modules CommonJS', async () => {
    expect((await load(write(files))).result).toBe('object')
    expect(print({ 'package.json': { type: 'module' } })).toEqual(['"object"'])
  })
})

describe('the configuration', () => {
  const aliased = {
    'src/size.ts': 'export const size = 3',
    'src/deep/index.ts': 'export const depth = 2',
    'config/base.json': {
      compilerOptions: { paths: { '@/*': ['../none/*', '../src/*'], '@/x/*': ['../src/deep/*'] } },
    },
    'tsconfig.json': { extends: './config/base.json' },
    'main.ts': `import { size } from '@/size'; import { depth } from '@/x/index.js'; import * as deep from '@/deep'
      export const result = [size, depth, deep.depth]`,
  }

  it('has paths, relative to the file that declares them', { tags: 'slow' }, async () => {
    expect(await run(write(aliased))).toEqual([3, 2, 2])
  })

  it('has a baseUrl', async () => {
    const files = {
      'src/size.ts': 'export const size = 3',
      'main.ts': `export { size as result } from 'size'`,
    }
    expect(await run(write(files, { baseUrl: 'src' }))).toBe(3)
  })

  it('is that of the referenced project which includes the file', async () => {
    const folder = write({
      ...fields,
      'tsconfig.json': {
        files: [],
        references: [{ path: './other.json' }, { path: './app.json' }],
      },
      'other.json': { files: ['print.ts'] },
      'app.json': { include: ['main.ts'], compilerOptions: { target: 'es2020' } },
    })
    expect(await run(folder)).toEqual(['a', 3])
  })

  it('has the defaults of the installed TypeScript', async () => {
    const old = {
      'tsconfig.json': {},
      'node_modules/typescript/package.json': { version: '5.9.3' },
    }
    expect(await run(write({ ...fields, ...old }))).toEqual(['a', 3])
    expect(await run(write({ ...fields, 'tsconfig.json': {} }))).toEqual(['reset', 1])
  })

  it.each([{ extends: './missing.json' }, { extends: './tsconfig.json' }, '{ "compilerOptions": '])(
    'is refused when it is %j',
    async (config) => {
      const folder = write({ ...fields, 'tsconfig.json': config })
      await expect(load(folder)).rejects.toThrow('tsconfig.json cannot be read')
      expect(() => program(join(folder, 'main.ts'))).toThrow('tsconfig.json cannot be read')
    },
  )

  it.each([
    [aliased, [3, 2, 2]],
    [projects['standard decorators']!.files, projects['standard decorators']!.result],
  ])('applies to bundles, such as reports', { tags: 'slow' }, async (files, result) => {
    const code = await bundleUserCode(join(write(files), 'main.ts'), {
      plugins: [createCompilerPlugin()],
    })
    expect((await load(writeProject({ 'bundle.mjs': code }), 'bundle.mjs')).result).toEqual(result)
  })
})

describe('what tsc rejects, but has only one meaning', () => {
  const commonJs = { 'package.json': {} }

  it('is a top-level await that CommonJS imports, through a cycle too', async () => {
    const folder = write({
      ...commonJs,
      'slow.ts': 'export const size = await Promise.resolve(3)',
      'barrel.ts': `import './main'; export { size } from './slow'`,
      'main.ts': `import { size } from './barrel'; export const result = size + 1`,
    })
    expect(await run(folder)).toBe(4)
  })

  it('is a package with a top-level await that CommonJS imports', async () => {
    const folder = write({
      ...commonJs,
      'node_modules/slow/package.json': { type: 'module', exports: './index.js' },
      'node_modules/slow/index.js': 'export default await Promise.resolve(3)',
      'main.ts': `import size from 'slow'; export const result = size`,
    })
    expect(await run(folder)).toBe(3)
  })

  it.each(['add(@mark amount: number) {}', '@mark declare add: number'])(
    'is the legacy decorator in %s, without experimentalDecorators',
    async (member) => {
      const main = `export const result: string[] = []
        const mark = (_: unknown, name: string) => { result.push(name) }
        class Account { ${member} }`
      expect(await run(write({ 'main.ts': main }))).toEqual(['add'])
    },
  )
})

describe('nothing stale is run', () => {
  it('after a change of an import, of its target or of the configuration', {
    tags: 'slow',
  }, async () => {
    const folder = write({
      'main.ts': `export { result } from './value.js'`,
      'value.js': 'export const result = 1',
    })
    expect(await run(folder)).toBe(1)
    expect(await run(writeProject({ 'value.js': 'export const result = 2' }, folder))).toBe(2)
    expect(await run(writeProject({ 'value.ts': fields['main.ts']! }, folder))).toEqual([
      'reset',
      1,
    ])
    const tsconfig = { compilerOptions: { target: 'es2021' } }
    expect(await run(writeProject({ 'tsconfig.json': tsconfig }, folder))).toEqual(['a', 3])
  })

  it('after a change of an installed package', () => {
    const main = { 'package.json': {}, 'main.js': "console.log(require('one'))" }
    const folder = writeProject({ ...main, 'node_modules/one/index.js': 'module.exports = 1' })
    expect(runAndGetOutput(singleNodeScenario(join(folder, 'main.js')))).toEqual(['1'])
    writeProject({ 'node_modules/one/index.js': 'module.exports = 22' }, folder)
    expect(runAndGetOutput(singleNodeScenario(join(folder, 'main.js')))).toEqual(['22'])
  })
})

describe('positions are those of the source', () => {
  const throwing = `type A = 1

// The compiler joins the arguments on one line, and the lowering shifts them.
enum Role { leader }
export function fail(): never { throw new Error('broken') }
console.log(
  Date.now(), Date.now(), Date.now(),
  fail(),
  Date.now(), Role,
)`
  const frames = /main\.ts:5:39\)\n.*main\.ts:8:3\b/

  it('in the stack of a scenario', async () => {
    await expect(load(write({ 'main.ts': throwing }))).rejects.toHaveProperty(
      'stack',
      expect.stringMatching(frames),
    )
  })

  it('in the stack of a program', () => {
    const { violations } = simulate(
      singleNodeScenario(join(write({ 'main.ts': throwing }), 'main.ts')),
      {
        seed: 1,
      },
    )
    expect(violations[0]!.stack).toMatch(frames)
  })

  it.each([
    ['wrong syntax', 'type A = 1\n\nconst = 1'],
    ['a duplicate declaration', 'type A = 1\nlet a\nlet a'],
  ])('for %s', async (_what, text) => {
    const folder = write({ 'main.ts': text })
    await expect(load(folder)).rejects.toHaveProperty(
      'stack',
      expect.stringContaining('main.ts:3:'),
    )
    expect(() => program(join(folder, 'main.ts'))).toThrow('main.ts:3')
  })

  it('for a missing module', async () => {
    const loading = load(write({ 'main.ts': "type A = 1\n\nimport './missing.js'" }))
    await expect(loading).rejects.toHaveProperty('stack', expect.stringContaining('main.ts:3:'))
  })
})
