import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join, posix, resolve } from 'node:path'
import { inc, minVersion, satisfies, subset } from 'semver'
import { beforeAll, describe, expect, it } from 'vitest'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { Consumer, readGuideLock, watchModeCases } from './consumer.ts'

const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8')) as {
  readonly packages: Readonly<Record<string, LockedPackage>>
}

interface LockedPackage {
  readonly version: string
  readonly optional?: boolean
  readonly engines?: { readonly node?: string }
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

/**
 * A project with only lightcone, its declared dependencies, and the Node.js types that vitest's
 * types need.
 */
let consumer: Consumer
let installed: string

beforeAll(() => {
  consumer = new Consumer()
  installed = join(consumer.folder, 'node_modules/lightcone')
  mkdirSync(installed, { recursive: true })
  cpSync(join(builtPackage(), 'dist'), join(installed, 'dist'), { recursive: true })
  for (const file of [
    'package.json',
    'LICENSE',
    'README.md',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'SKILL.md',
    'bench/README.md',
    'course',
    'docs',
    'examples/key-value',
    'examples/maelstrom',
    'examples/ring',
    'examples/store',
    'scenarios',
    'src/catalogue/protocols',
    'src/protocols',
    'templates',
  ])
    cpSync(file, join(installed, file), { recursive: true })
  mkdirSync(join(consumer.folder, 'node_modules/.bin'))
  symlinkSync(
    join(installed, manifest.bin.lightcone),
    join(consumer.folder, 'node_modules/.bin/lightcone'),
  )
  const dependencies = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })
  for (const name of [...dependencies, '@types/node']) {
    const link = join(consumer.folder, 'node_modules', name)
    mkdirSync(dirname(link), { recursive: true })
    symlinkSync(resolve('node_modules', name), link, 'junction')
  }
  return () => consumer.remove()
})

/** Returns the package's modules and their relative imports. */
function modules(): { readonly file: string; readonly needs: readonly string[] }[] {
  const paths = readdirSync(join(installed, 'dist'), { recursive: true, encoding: 'utf8' })
  return paths
    .filter((path) => path.endsWith('.js'))
    .map((path) => {
      const file = join(installed, 'dist', path)
      const imported = readFileSync(file, 'utf8').matchAll(
        /^(?:im|ex)port (?:.*from )?['"](\.[^'"]+)['"]/gm,
      )
      return { file, needs: [...imported].map(([, specifier]) => specifier!) }
    })
}

const entries: [string, string][] = Object.entries<string | object>(manifest.exports).flatMap(
  ([name, target]) =>
    (typeof target === 'string' ? [target] : Object.values(target)).map(
      (file): [string, string] => [name, file],
    ),
)

describe('the package', () => {
  it('has every file that its manifest names', () => {
    const named = [...entries.map(([, file]) => file), ...Object.values<string>(manifest.bin)]
    expect(named.filter((file) => !existsSync(join(installed, file.replace('*', 'raft'))))).toEqual(
      [],
    )
  })

  it('has the licence notices of the TypeScript that it includes', () => {
    const read = (file: string) => readFileSync(join(installed, 'dist/typescript', file), 'utf8')
    expect(read('LICENSE.txt')).toContain('Apache License')
    expect(read('ThirdPartyNoticeText.txt')).not.toBe('')
  })

  describe('has the licence notices of bundled code', () => {
    const preact = ['preact', '@preact/signals', '@preact/signals-core']
    const editor = ['codemirror', 'comlink', 'marked', '@typescript/vfs', ...preact]
    const lightcone = (...args: string[]) =>
      consumer.run(process.execPath, join(installed, manifest.bin.lightcone), ...args)

    function expectNotices(path: string, names: readonly string[]): void {
      const notices = readFileSync(resolve(consumer.folder, path), 'utf8').split(/## (?=\S+ \d)/)
      const hasNotice = (name: string) =>
        notices.some((text) => text.startsWith(`${name} `) && /copyright/i.test(text))
      expect(names.filter((name) => !hasNotice(name))).toEqual([])
    }

    it('in its browser scripts', () => {
      expectNotices(join(installed, 'dist/viewer/page.js'), preact)
      expectNotices(join(installed, 'dist/classroom/page.js'), editor)
    })

    it('in its decoder of text', () => {
      const folder = join(installed, 'dist/shared')
      const [script] = readdirSync(folder).filter(
        (name) =>
          name.endsWith('.js') &&
          readFileSync(join(folder, name), 'utf8').includes('function getBOMEncoding'),
      )
      expectNotices(join(folder, script!), ['@exodus/bytes'])
    })

    it('in a report', () => {
      lightcone('replay', 'raft/leader-crashes', '--seed', '1', '--report', 'run.html')
      expectNotices('run.html', ['lightcone', 'seedrandom', ...preact])
    })

    it('in a playground', () => {
      lightcone('play', 'raft/leader-crashes', '--site', 'playground')
      expectNotices('playground/index.html', ['lightcone', 'immer', 'seedrandom', ...preact])
    })

    it('in a course site', () => {
      lightcone('learn', '--site', 'course-site')
      const engine = ['lightcone', 'immer', 'seedrandom', '@noble/hashes']
      expectNotices('course-site/lightcone/engine.js', engine)
      expectNotices('course-site/lightcone/page-licences.md', [...engine, ...editor])
    })
  })

  it('has a command that Node runs', () => {
    expect(readFileSync(join(installed, manifest.bin.lightcone), 'utf8')).toMatch(
      /^#!\/usr\/bin\/env node\n/,
    )
  })

  describe('as packed', () => {
    let files: string[]
    const read = (path: string) => readFileSync(join(installed, path), 'utf8')

    beforeAll(() => {
      const [packed] = JSON.parse(
        consumer.run('npm', 'pack', '--dry-run', '--json', '--ignore-scripts', installed),
      )
      files = packed.files.map(({ path }: { path: string }) => path)
    })

    it('holds only its build, manual, course, examples, scenarios, protocols and templates', () => {
      expect([...new Set(files.map((path) => path.replace(/\/.*/, '/')))].sort()).toEqual([
        'CHANGELOG.md',
        'CONTRIBUTING.md',
        'LICENSE',
        'README.md',
        'SKILL.md',
        'bench/',
        'course/',
        'dist/',
        'docs/',
        'examples/',
        'package.json',
        'scenarios/',
        'src/',
        'templates/',
      ])
      expect(files).toContain('docs/reference/README.md')
    })

    it('has the targets of the links in its README and manual', () => {
      const isPacked = (target: string) =>
        files.some((path) => path === target || path.startsWith(`${target}/`))
      const pages = files.filter((path) => /^(docs\/.*|[A-Z]+)\.md$/.test(path))
      const targets = pages.flatMap((page) =>
        [
          ...read(page)
            .replace(/^(`{3,})[\s\S]*?^\1$|`[^`\n]*`/gm, '')
            .matchAll(/\]\((?!https?:)([^)#\s]+)/g),
        ].map(([, link]) => posix.join(posix.dirname(page), link!)),
      )
      expect(targets.length).toBeGreaterThan(100)
      expect(targets.filter((target) => !isPacked(target))).toEqual([])
    })

    it("has source maps with the protocols' sources but not the engine's", () => {
      const texts = new Map<string, unknown>()
      for (const path of files.filter((path) => path.endsWith('.map'))) {
        const { sources, sourcesContent } = JSON.parse(read(path))
        for (const [index, source] of sources.entries())
          texts.set(source.replace(/^.*\/src\//, 'src/'), sourcesContent[index])
      }
      const election = 'src/protocols/raft/election.ts'
      expect(texts.get(election)).toBe(readFileSync(election, 'utf8'))
      expect(texts.get('src/simulator/simulation/simulation.ts')).toBe('')
      // Code from another package would need a licence notice, and Vite warns of a missing text.
      const isKnown = ([path, text]: [string, unknown]) =>
        /^src\/|\/@exodus\/bytes\//.test(path) && typeof text === 'string'
      expect([...texts].filter((entry) => !isKnown(entry))).toEqual([])
    })

    it('has exactly the declaration files that its entry points need', () => {
      const declarations = files.filter((path) => /^dist\/.*\.d\.ts$/.test(path))
      const named = entries.map(([, file]) => posix.normalize(file.replace(/\.js$/, '.d.ts')))
      const roots = declarations.filter(
        (path) => named.includes(path) || posix.dirname(path) === 'dist/entries',
      )
      const tsc = resolve('node_modules/typescript/bin/tsc')
      const options = ['--ignoreConfig', '--listFilesOnly', '--module', 'nodenext']
      const needed = consumer
        .run('node', tsc, ...options, ...roots.map((path) => join(installed, path)))
        .match(/(?<=\/node_modules\/lightcone\/)dist\/.*\.d\.ts/g)
      expect(needed?.sort()).toEqual(declarations.sort())
    })
  })

  it('has relative imports that end in .js and lead to a file', () => {
    const broken = modules().flatMap(({ file, needs }) =>
      needs.filter((needed) => !needed.endsWith('.js') || !existsSync(join(dirname(file), needed))),
    )
    expect(broken).toEqual([])
  })

  it('has no circular imports', () => {
    let remaining = modules().map(({ file, needs }) => ({
      file,
      needs: needs.map((needed) => join(dirname(file), needed)),
    }))
    expect(remaining.length).toBeGreaterThan(50)
    for (let before = Infinity; remaining.length < before;) {
      before = remaining.length
      const waiting = new Set(remaining.map(({ file }) => file))
      remaining = remaining.filter(({ needs }) => needs.some((needed) => waiting.has(needed)))
    }
    expect(remaining).toEqual([])
  })

  it('is imported with its declared dependencies alone', () => {
    const code = `import * as lightcone from 'lightcone'; console.log(Object.keys(lightcone).length > 0)`
    expect(consumer.run(process.execPath, '--input-type=module', '--eval', code)).toBe('true\n')
  })

  it('can be imported together with fast-check and vitest', () => {
    const code = `import * as arbitraries from 'lightcone/fast-check'; console.log(typeof arbitraries.check)`
    expect(consumer.run(process.execPath, '--input-type=module', '--eval', code)).toBe('function\n')
    const test = [
      `import { expect, it } from 'vitest'`,
      `import { always, cluster, defineNode, ms, scenario, simulate } from 'lightcone'`,
      `import 'lightcone/vitest'`,
      `const node = defineNode('node', { initial: () => ({ on: false }), boot: (state) => { state.on = true } })`,
      `const off = always('off', node, (nodes) => nodes.every(({ on }) => !on))`,
      `const world = scenario({ title: 'It is on', nodes: cluster(1, node()), until: ms(1), violates: [off] })`,
      `it('is on', () => {`,
      `  expect(world).not.toUphold(off, { seeds: 3 })`,
      `  expect(simulate(world, { seed: 1 })).toReplayIdentically()`,
      `  expect(() => expect(simulate(world, { seed: 1 })).toUphold('off')).toThrow('✗ off is violated at n1')`,
      `})`,
      `it('goes on after what is not met', () => {`,
      `  expect.soft(simulate(world, { seed: 1 })).toUphold('off')`,
      `  throw new Error('It went on.')`,
      `})`,
    ]
    consumer.write('on.test.js', test.join('\n'))
    const report = consumer.vitestReport('on.test.js')
    expect(report).toMatchObject({ numPassedTests: 1, numFailedTests: 1 })
    expect(report.testResults[0]!.assertionResults[1]!.failureMessages).toEqual([
      expect.stringContaining('✗ off is violated at n1'),
      expect.stringContaining('It went on.'),
    ])
  })

  it("fails the guide's lock tests as documented, saves the failure, and passes after the fix", () => {
    const { lock, tests, fixed } = readGuideLock()
    consumer.write('lock.ts', lock)
    consumer.write('lock.test.ts', tests)
    const failed = consumer.vitestReport('lock.test.ts')
    expect(failed).toMatchObject({ numPassedTests: 1, numFailedTests: 2 })
    const [text] = failed.testResults[0]!.assertionResults.flatMap(
      (result) => result.failureMessages,
    )
    expect(text).toContain('✗ mutual exclusion is violated')
    expect(text).toMatch(/needs 1 fault: at .* crash server/)
    expect(text).toMatch(/Keep: +commit corpus\/lock\/mutual-exclusion-\w+\.json/)
    expect(readdirSync(join(consumer.folder, 'corpus/lock'))).toHaveLength(1)
    expect(
      consumer.vitestReport('lock.test.ts').testResults[0]!.assertionResults[0]!.failureMessages[0],
    ).toContain('The saved failure corpus/lock/')
    consumer.write('lock.ts', fixed)
    expect(consumer.vitestReport('lock.test.ts')).toMatchObject({
      numPassedTests: 3,
      numFailedTests: 0,
    })
  })

  it('has one simulated() even if vitest evaluates its setup file twice', () => {
    const code = `const url = import.meta.resolve('lightcone/inline')
      console.log((await import(url)).simulated === (await import(url + '?again')).simulated)`
    expect(consumer.run('node', '--input-type=module', '--eval', code)).toBe('true\n')
  })

  it.each(watchModeCases)(
    'has a vitest pool that sees every save of a file loaded by $loadedBy',
    ({ loadedBy, areKept }) => {
      expect(consumer.runWatchMode(loadedBy)).toEqual({ seen: 'aaabbccc', areKept })
    },
  )

  it('has an entry point for each protocol, which loads no other, and for each system', () => {
    // Code shared by MapReduce and Spark is exported by their entry points.
    const systems = readdirSync('src/catalogue/systems').filter((name) => name !== 'batch')
    const protocols = [
      ...readdirSync('src/protocols'),
      ...readdirSync('src/catalogue/protocols'),
    ].filter((name) => !['problems', 'conformance', 'swarm-tests'].includes(name))
    for (const name of [...protocols, ...systems]) {
      const code = `import * as entry from 'lightcone/${name}'; console.log(Object.keys(entry).length > 0)`
      expect(consumer.run(process.execPath, '--input-type=module', '--eval', code)).toBe('true\n')
      if (systems.includes(name)) continue
      const loaded = listLoadedModules(join(installed, 'dist/entries', `${name}.js`))
      expect(loaded.filter((path) => /[\\/]protocols[\\/]/.test(path))).toEqual([
        expect.stringMatching(`[\\\\/]${name}-.{8}\\.js$`),
      ])
    }
  })

  it.each(['nodenext', 'bundler'])(
    'has types for a consumer that resolves as %s does',
    (moduleResolution) => {
      const module = moduleResolution === 'nodenext' ? 'nodenext' : 'esnext'
      const options = { module, moduleResolution, lib: ['es2023'], types: [] }
      const mistakes = (code: string, more: Record<string, unknown> = {}) =>
        consumer.compile(code, { ...options, ...more }).split(/^(?=\S.*: error TS)/m)
      for (const entry of ['lightcone', 'lightcone/raft']) {
        const exported = `export * from '${entry}'; import { nothingOfThisName } from '${entry}'`
        expect(mistakes(exported)).toEqual([expect.stringContaining('nothingOfThisName')])
      }
      const matchers = `import { expect } from 'vitest'; import { check } from 'lightcone/fast-check'; import 'lightcone/vitest'`
      const used = `check; expect(1).toUphold('p', { seeds: 9 }); expect(1).toUphold('p', { seed: 9 })`
      const withHost = { types: ['node'], skipLibCheck: true }
      expect(mistakes(`${matchers}; ${used}`, withHost)).toEqual([
        expect.stringContaining("'seed'"),
      ])
    },
  )

  it('has declarations that compile without skipLibCheck or development dependencies', () => {
    const names = readdirSync(join(installed, 'dist/entries')).filter((name) =>
      name.endsWith('.js'),
    )
    const imports = names.map((name) => `import 'lightcone/${posix.basename(name, '.js')}'`)
    expect(consumer.compile(imports.join('\n'), { module: 'nodenext', types: ['node'] })).toBe('')
  })

  it('declares dependency ranges that include the locked versions', () => {
    const ranges = Object.entries<string>({
      ...manifest.dependencies,
      ...manifest.peerDependencies,
    })
    expect(ranges.length).toBeGreaterThan(5)
    const locked = ([name]: [string, string]) => packages[`node_modules/${name}`]!.version
    expect(ranges.filter((entry) => !satisfies(locked(entry), entry[1]))).toEqual([])
    const nextPatch = (version: string) => inc(version, 'patch')!
    expect(ranges.filter((entry) => !satisfies(nextPatch(locked(entry)), entry[1]))).toEqual([])
  })

  it('declares Node.js versions that its dependencies support, and the README names the lowest', () => {
    const promised = manifest.engines.node
    const needed = Object.entries(packages).filter(
      ([path, { optional }]) => path !== '' && !optional,
    )
    const excluding = needed.filter(([, { engines }]) => !subset(promised, engines?.node ?? '*'))
    expect(excluding.map(([path, { engines }]) => `${path} needs ${engines?.node}`)).toEqual([])
    const { major, minor } = minVersion(promised)!
    expect(readFileSync('README.md', 'utf8')).toContain(`Node ${major}.${minor}`)
  })

  it('needs no install script, of its own or of a dependency', () => {
    const installedHere = Object.keys(packages).filter((path) =>
      existsSync(join(path, 'package.json')),
    )
    expect(installedHere.length).toBeGreaterThan(30)
    const scripted = installedHere.filter((path) => {
      const { scripts = {} } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'))
      return 'preinstall' in scripts || 'install' in scripts || 'postinstall' in scripts
    })
    expect(scripted).toEqual([])
    // npm also counts `prepare` for a package that is not from a registry.
    expect(manifest.scripts).not.toHaveProperty('prepare')
  })

  it('has a lockfile without registry URLs, so that `npm ci` uses the configured registry', () => {
    expect(Object.keys(packages).length).toBeGreaterThan(30)
    expect(Object.entries(packages).filter(([, locked]) => 'resolved' in locked)).toEqual([])
  })

  it('has a lockfile with every platform of its native tools, so that `npm ci` works on each', () => {
    const lacking = Object.entries(packages).flatMap(([path, { optionalDependencies = {} }]) =>
      Object.keys(optionalDependencies).filter(
        (name) =>
          !(`${path}/node_modules/${name}` in packages || `node_modules/${name}` in packages),
      ),
    )
    expect(lacking).toEqual([])
  })
})

/** Returns a module of the package and its transitive imports. */
function listLoadedModules(entry: string): string[] {
  const loaded = new Set([entry])
  for (const file of loaded)
    for (const [, specifier = ''] of readFileSync(file, 'utf8').matchAll(
      /^(?:im|ex)port .*"(\.[^"]+)";$/gm,
    ))
      loaded.add(join(dirname(file), specifier))
  return [...loaded]
}

describe('the README', () => {
  it.each(['npm ci && npm start', 'npm ci && npm test'])('has the command %s', (command) => {
    expect(readFileSync('README.md', 'utf8')).toContain(command)
  })
})

describe('the checks on a clean machine', () => {
  it('refuse to start if a parent folder has packages from outside the checkout', () => {
    const env = {
      ...process.env,
      TMPDIR: join(consumer.folder, 'deeper'),
      TEMP: join(consumer.folder, 'deeper'),
    }
    const { status, stderr } = spawnSync(process.execPath, ['.ci/stray-modules.mjs'], {
      env,
      encoding: 'utf8',
    })
    expect(stderr).toContain(join(consumer.folder, 'node_modules'))
    expect(status).toBe(1)
  })
})
