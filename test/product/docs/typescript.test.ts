// Compiles a user's project against the declaration files of the built package, with the options
// of `tsc --init`. Those include `declaration`, so every inferred type of an export needs a name.
import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join, resolve } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { entryPoints } from '../../entries/entry-points.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'

const compilerOptions = {
  module: 'nodenext',
  target: 'esnext',
  types: ['node'],
  strict: true,
  noUncheckedIndexedAccess: true,
  exactOptionalPropertyTypes: true,
  verbatimModuleSyntax: true,
  skipLibCheck: true,
  declaration: true,
  allowImportingTsExtensions: true,
  noEmit: true,
}

/** Copies TypeScript files. Through a link, the compiler could name unexported types by path. */
function copyTypeScript(from: string, to: string): void {
  const filter = (path: string) => path.endsWith('.ts') || statSync(path).isDirectory()
  cpSync(from, to, { recursive: true, filter })
}

/** Returns the compiler's errors for the files that `addFiles` puts into a project's folder. */
function compile(
  addFiles: (folder: string) => void,
  options: object = {},
  exclude: string[] = [],
): string {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-types-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const installed = join(folder, 'node_modules/lightcone')
  copyTypeScript(join(builtPackage(), 'dist'), join(installed, 'dist'))
  cpSync('package.json', join(installed, 'package.json'))
  for (const name of ['vitest', 'fast-check', '@types'])
    symlinkSync(resolve('node_modules', name), join(folder, 'node_modules', name), 'junction')
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }')
  const config = {
    compilerOptions: { ...compilerOptions, ...options },
    exclude: ['node_modules', ...exclude],
  }
  writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config))
  addFiles(folder)
  const tsc = resolve('node_modules/typescript/bin/tsc')
  const result = spawnSync(process.execPath, [tsc, '--pretty', 'false'], {
    cwd: folder,
    encoding: 'utf8',
  })
  return result.status === 0 ? '' : `${result.stdout}${result.stderr}exit ${result.status}`
}

/** The source of a module that exports a scenario for each kind of node and each workload. */
async function generateScenarios(file: string): Promise<string> {
  const name = basename(file, '.ts')
  const nodes = Object.entries(await import(file)).flatMap(([key, value]) => {
    if (typeof value !== 'function') return []
    if ('kind' in value) return [[key, `{ node: create(entry.${key}) }`]]
    if (/Cluster$/.test(key)) return [[key, `{ ...entry.${key}(given).nodes }`]]
    const workload = `workload: given as ReturnType<typeof entry.${key}>`
    if (/^[a-z]+\w*Workload$/.test(key))
      return [[key, `{ node: logClient({ servers: [], ${workload} }) }`]]
    if (/^(listAppend|transfer)Transactions$/.test(key))
      return [[key, `{ node: transactionClient({ coordinators: [], ${workload} }) }`]]
    return []
  })
  return [
    `import { logClient, type NodeKind, type NodeSpec, scenario, transactionClient } from 'lightcone'`,
    `import * as entry from '${name === 'lightcone' ? name : `lightcone/${name}`}'`,
    'declare const given: never',
    'declare function create<Spec>(factory: (options: never) => Spec): Spec',
    'declare function create<State>(kind: NodeKind<State>): NodeSpec<State>',
    ...nodes.map(
      ([key, source]) =>
        `export const ${key}Run = scenario({ title: '', until: 1, nodes: ${source} })`,
    ),
  ].join('\n')
}

it.for([true, false])(
  'types follow a scenario into its tests (strictest options: %s)',
  { tags: 'slow' },
  (isStrictest) => {
    const options = {
      noUncheckedIndexedAccess: isStrictest,
      exactOptionalPropertyTypes: isStrictest,
    }
    expect(
      compile((folder) => copyTypeScript('test/product/docs/typescript', folder), options),
    ).toBe('')
  },
)

it('a scenario of any shipped node, cluster or workload can be exported', {
  tags: 'slow',
}, async () => {
  const sources = await Promise.all(entryPoints.map(generateScenarios))
  expect(sources.join('\n').match(/^export/gm)!.length).toBeGreaterThan(100)
  const errors = compile((folder) => {
    for (const [index, source] of sources.entries())
      writeFileSync(join(folder, basename(entryPoints[index]!)), source)
  })
  expect(errors).toBe('')
})

it('the shipped scenarios and templates compile with declarations', { tags: 'slow' }, () => {
  const copySources = (folder: string) => {
    for (const name of ['scenarios', 'templates', 'examples/store'])
      copyTypeScript(name, join(folder, name))
  }
  // These also export a `lecture`, whose inferred type names the internals of a protocol.
  const lectures = 'scenarios/playground/live-*'
  expect(compile(copySources, {}, [lectures])).toBe('')
})
