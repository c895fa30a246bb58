import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { findDataViolations } from './data-rules.ts'
import { ambientGuard, findEngineViolations } from './engine-rules.ts'
import { findFunctionViolations } from './function-rules.ts'
import { findHouseViolations, findPathViolations } from './house-rules.ts'
import { findImportCycles, findLayerViolations, findTerminalAccess, isEngine } from './layers.ts'
import { findUnawaitedProperties } from './property-rules.ts'
import { parseSource, type RuleViolation, type Source } from './syntax.ts'

const folders = ['src', 'course', 'scenarios', 'test', 'bench'].filter((folder) =>
  existsSync(folder),
)
/** Git ignores these. `npm run test:services` builds the last two. */
const generatedFolder = /node_modules|\.svelte-kit|\.next/
const paths = folders.flatMap((folder) =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !generatedFolder.test(entry.parentPath))
    .map((entry) => `${entry.parentPath}/${entry.name}`.replaceAll('\\', '/')),
)
describe('this project', { tags: 'slow' }, () => {
  let sources: Source[]
  beforeAll(() => {
    const typeScript = paths.filter((path) => /\.tsx?$/.test(path))
    sources = typeScript.map((path) => parseSource(path, readFileSync(path, 'utf8')))
  })

  it('imports only from lower layers', () => {
    const violations = sources
      .filter(({ path }) => path.startsWith('src/'))
      .flatMap(findLayerViolations)
    expect(violations).toEqual([])
  })

  it('has no import cycles, type-only imports included', () => {
    expect(findImportCycles(sources.filter(({ path }) => path.startsWith('src/')))).toEqual([])
  })

  it('has a runner that neither prints nor reads the command line', () => {
    expect(
      sources.filter(({ path }) => path.startsWith('src/')).flatMap(findTerminalAccess),
    ).toEqual([])
  })

  it('has an engine that uses no wall clock, randomness, host API or locale', () => {
    const violations = sources.filter(({ path }) => isEngine(path)).flatMap(findEngineViolations)
    expect(violations).toEqual([])
  })

  it('neither compares nor copies values through JSON', () => {
    expect(
      sources.filter(({ path }) => path.startsWith('src/')).flatMap(findDataViolations),
    ).toEqual([])
  })

  it('has no function of over 200 lines, and exports none without a return type', () => {
    expect(
      sources.filter(({ path }) => path.startsWith('src/')).flatMap(findFunctionViolations),
    ).toEqual([])
    const planted = `export const untyped = () => {${'\n'.repeat(200)}}`
    expect(findFunctionViolations(parseSource('src/planted.ts', planted))).toHaveLength(2)
  })

  it('names files after their contents, and tests after the code they test', () => {
    expect(paths.flatMap((path) => findPathViolations(path, existsSync))).toEqual([])
  })

  it('has no skipped tests, to-do comments or compiler suppressions', () => {
    expect(sources.flatMap(findHouseViolations)).toEqual([])
  })

  it('awaits every property of fast-check', () => {
    const scripts = paths
      .filter((path) => path.endsWith('.mjs'))
      .map((path) => ({ path, text: readFileSync(path, 'utf8') }))
      .filter(({ text }) => text.includes('fast-check'))
      .map(({ path, text }) => parseSource(path, text))
    expect([...sources, ...scripts].flatMap(findUnawaitedProperties)).toEqual([])
  })

  it.each(['src/simulator/kernel', 'scenarios/raft', 'test/simulator/kernel', 'bench', '.'])(
    'formats the files in %s',
    (folder) => {
      const formatted = execFileSync(
        process.execPath,
        [
          'node_modules/@biomejs/biome/bin/biome',
          'format',
          `--stdin-file-path=${folder}/planted.ts`,
        ],
        { input: 'let  planted = "a";\n', encoding: 'utf8' },
      )
      expect(formatted).toBe("let planted = 'a'\n")
    },
  )
})

function layers(path: string, ...imports: string[]): RuleViolation[] {
  return findLayerViolations(
    parseSource(path, imports.map((specifier) => `import '${specifier}'`).join('\n')),
  )
}

describe('the layer rule', () => {
  it.each([
    ['src/simulator/kernel/random.ts', '../network/link.ts'],
    ['src/simulator/node/context.ts', '../simulation/run.ts'],
    ['src/simulator/properties/property.ts', '../../protocols/problems/consensus.ts'],
    ['src/failures/shrink/shrink.ts', '../../engine.ts'],
    ['src/failures/trials/silence.ts', '../shrink/shrink.ts'],
    ['src/search/guided/nemesis.ts', '../campaign/batch.ts'],
    ['src/real-code/inline/fakes/proxy.ts', '../../../front-ends/simulated/vitest/polling.ts'],
    ['src/engine.ts', './front-ends/cli/main.ts'],
    ['src/platform/package-paths.ts', '../front-ends/learn/grading/workspace.ts'],
    ['src/front-ends/learn/grading/workspace.ts', '../../cli/main.ts'],
  ])('rejects %s importing %s from a higher layer', (path, specifier) => {
    expect(layers(path, specifier)).toEqual([
      expect.stringMatching(/:1 imports src\/.* never imports rank/),
    ])
  })

  it.each([
    ['src/real-code/inline/sockets/http2.ts', '../../programs/http2/program-http2.ts'],
    ['src/real-code/inline/programs/body-programs.ts', '../../programs/emulated-process.ts'],
    ['src/real-code/databases/databases.ts', '../programs/sockets/socket.ts'],
    ['src/real-code/external/child.ts', '../programs/sockets/socket.ts'],
  ])('rejects %s importing %s from programs', (path, specifier) => {
    expect(layers(path, specifier)).toEqual([
      expect.stringContaining('belongs in real-code/shared'),
    ])
  })

  it.each([
    ['src/simulator/network/link.ts', '../storage/disk.ts'],
    ['src/protocols/problems/workloads/bank.ts', '../../raft.ts'],
    ['src/front-ends/cli/main.ts', '../testing/vitest.ts'],
  ])('rejects %s importing %s from the same layer', (path, specifier) => {
    expect(layers(path, specifier)).toEqual([expect.stringContaining('folders of one rank')])
  })

  it('rejects a protocol that imports another', () => {
    const found = [expect.stringContaining('protocols never import each other')]
    expect(layers('src/protocols/raft/server.ts', '../paxos/acceptor.ts')).toEqual(found)
    expect(layers('src/protocols/raft.ts', './paxos.ts')).toEqual(found)
    expect(layers('src/protocols/raft/server.ts', './log.ts', '../raft.ts')).toEqual([])
  })

  it('rejects a protocol that imports simulator internals', () => {
    const beneath = [
      '../../simulator/network/link.ts',
      '../../simulator/faults/fault.ts',
      '../../simulator/trace/journal.ts',
    ]
    expect(
      layers('src/protocols/raft/server.ts', ...beneath, '../../simulator/kernel/event-queue.ts'),
    ).toEqual(Array.from({ length: 4 }, () => expect.stringContaining('protocols see only')))
  })

  it('lets a system import protocols, and neither another system nor the simulator', () => {
    expect(
      layers(
        'src/catalogue/systems/kafka/broker.ts',
        '../../../protocols/raft/raft.ts',
        './log.ts',
      ),
    ).toEqual([])
    expect(layers('src/catalogue/systems/kafka/broker.ts', '../chubby/cell.ts')).toHaveLength(1)
    expect(
      layers('src/catalogue/systems/kafka/broker.ts', '../../../simulator/simulation/scenario.ts'),
    ).toHaveLength(1)
  })

  it('lets only the entry points and the views import the catalogue', () => {
    const broker = 'catalogue/systems/kafka/broker.ts'
    expect(layers('src/entries/kafka.ts', `../${broker}`)).toEqual([])
    expect(layers('src/front-ends/viewer/views/kafka-view.tsx', `../../../${broker}`)).toEqual([])
    for (const folder of ['protocols/raft', 'failures/shrink', 'front-ends/cli'])
      expect(layers(`src/${folder}/a.ts`, `../../${broker}`)).toHaveLength(1)
  })

  it('lets a protocol import the node API, checkers, its problem, time, errors and logarithms', () => {
    const seen = [
      'simulator/kernel/errors.ts',
      'simulator/kernel/time.ts',
      'simulator/kernel/logarithm.ts',
      'simulator/node/context.ts',
    ]
    const imports = [
      ...seen,
      'simulator/properties/property.ts',
      'protocols/problems/consensus.ts',
    ].map((path) => `../${path}`)
    expect(layers('src/protocols/raft.ts', ...imports, 'immer', '@noble/hashes/legacy.js')).toEqual(
      [],
    )
  })

  it('rejects Node.js modules, unlisted packages and imports from outside src/', () => {
    expect(
      layers(
        'src/simulator/kernel/random.ts',
        'node:crypto',
        'commander',
        'immerse',
        '../../../test/a.ts',
      ),
    ).toHaveLength(4)
    expect(layers('src/front-ends/cli/main.ts', 'node:fs', 'commander', 'immer')).toEqual([])
  })

  it('rejects commander in the runner', () => {
    expect(layers('src/platform/runner/pool.ts', 'commander', 'tinypool')).toHaveLength(1)
  })

  it.each([
    'console.log(1)',
    'globalThis.console.log(1)',
    'process.stdout.write(text)',
    'process.argv.slice(2)',
    `import { stderr } from 'node:process'`,
  ])('rejects %s in the runner only', (code) => {
    expect(findTerminalAccess(parseSource('src/platform/runner/pool.ts', code))).toHaveLength(1)
    expect(findTerminalAccess(parseSource('src/front-ends/cli/main.ts', code))).toEqual([])
  })

  it('finds a cycle that is closed by a type-only import', () => {
    const a = parseSource('src/front-ends/cli/a.ts', `import { b } from './b.ts'`)
    const b = parseSource('src/front-ends/cli/b.ts', `import type { A } from './a.ts'`)
    expect(findImportCycles([a, b])).toEqual([
      'src/front-ends/cli/a.ts -> src/front-ends/cli/b.ts -> src/front-ends/cli/a.ts',
    ])
  })

  it.each([
    ['src/protocols/problems/lock.ts', '../../simulator/simulation/simulate.ts'],
    ['src/search/guided/nemesis.ts', '../../protocols/raft/server.ts'],
    ['src/entries/raft.ts', '../search/campaign/campaign.ts'],
  ])('rejects %s importing %s, although that has a lower rank', (path, specifier) => {
    expect(layers(path, specifier)).toHaveLength(1)
  })

  it('rejects a folder without a rank', () => {
    expect(layers('src/real-code/inline/drawer/thing.ts')).toEqual([
      expect.stringContaining('has no rank'),
    ])
    expect(layers('src/drawer/thing.ts')).toEqual([expect.stringContaining('has no rank')])
    expect(layers('src/front-ends/cli/main.ts', '../drawer/thing.ts')).toEqual([
      expect.stringContaining('has no rank'),
    ])
  })

  it.each([
    `export * from '../../front-ends/cli/main.ts'`,
    `export { main } from '../../front-ends/cli/main.ts'`,
    `import type { Main } from '../../front-ends/cli/main.ts'`,
    `type Main = import('../../front-ends/cli/main.ts').Main`,
    `const main = () => import('../../front-ends/cli/main.ts')`,
  ])('reads %s as an import', (code) => {
    expect(findLayerViolations(parseSource('src/simulator/kernel/planted.ts', code))).toHaveLength(
      1,
    )
  })

  it('does not take a comment, a string, a template or a regular expression for an import', () => {
    const code = [
      `// import '../cli/main.ts'`,
      `/* export * from '../cli/main.ts' */`,
      `const text = "import '../cli/main.ts'" + \`import '../cli/main.ts'\``,
      `const pattern = /import '..\\/cli\\/main.ts'/`,
    ].join('\n')
    expect(findLayerViolations(parseSource('src/simulator/kernel/planted.ts', code))).toEqual([])
  })
})

function engine(code: string, path = 'src/simulator/kernel/planted.ts'): RuleViolation[] {
  return findEngineViolations(parseSource(path, code))
}

describe('the engine rule', () => {
  it.each([
    `const now = Date.now()`,
    `const now = new Date()`,
    `const now = performance.now()`,
    `setTimeout(() => {}, 1)`,
    `queueMicrotask(() => {})`,
    `const seed = Math.random()`,
    `const seed = Math['random']()`,
    `const { random } = Math`,
    `const seed = crypto.getRandomValues(new Uint8Array(4))`,
    `const now = globalThis['Date'].now()`,
    `const now = \`\${Date.now()}\``,
    `let at: Date`,
    `async function step() {}`,
    `const step = async () => {}`,
    `const step = { async run() {} }`,
    `await step`,
    `for await (const step of steps) step()`,
    `const done = Promise.resolve()`,
    `const cli = import('../cli/main.ts')`,
    `const x = 2 ** 10`,
    `let x = 2; x **= 2`,
    ...[
      'pow',
      'exp',
      'expm1',
      'log',
      'log1p',
      'log2',
      'log10',
      'sin',
      'cos',
      'tan',
      'atan2',
      'hypot',
      'cbrt',
    ].map((name) => `const x = Math.${name}(2)`),
    `names.sort((a, b) => a.localeCompare(b))`,
    `const text = (1).toLocaleString()`,
    `const text = name['toLocaleLowerCase']()`,
    `const { toLocaleUpperCase } = name`,
    `const order = new Intl.Collator()`,
    `console.log(1)`,
    `const path = process.env.PATH`,
    `window.alert(1)`,
    `document.title = ''`,
    `const here = import.meta.url`,
  ])('rejects %s', (code) => {
    expect(engine(code)).not.toEqual([])
  })

  it.each([
    `const x = Math.floor(Math.sqrt(2)) + Math.LN2`,
    `const { process, history } = operation; use(process, history)`,
    `import { history } from '../checkers/history.ts'; use(history)`,
    `export { history } from '../checkers/history.ts'`,
    `const width = (window: number) => window * 2`,
    `interface Clock { Date: number; performance(now: number): void }`,
    `use(ctx.self, ctx.process, { Date: 1 }.Date)`,
    `// Date.now() and Math.random(), 2 ** 3`,
    `const text = 'Date.now()' + "await" + \`Math.pow\``,
    `const pattern = /Date\\.now\\(\\) await/.source.length / 2`,
    `for (const [key, value] of new Map()) use(key, value)`,
    `function* program() { yield* sleep(1) }`,
  ])('allows %s', (code) => {
    expect(engine(code)).toEqual([])
  })

  it('reports the location and the alternative', () => {
    expect(engine('\nconst now = Date.now()')).toEqual([
      'src/simulator/kernel/planted.ts:2 names `Date`; use virtual time (`ctx.now`, `ctx.after`)',
    ])
  })

  it('lets the ambient guard name the globals that it traps, but not be asynchronous', () => {
    expect(engine('trap(globalThis, Date, Math, setTimeout)', ambientGuard)).toEqual([])
    expect(engine('await trap(Date)', ambientGuard)).toHaveLength(1)
  })

  it('applies to all of src except the CLI, the test-runner adapters and the viewer', () => {
    const unbound = [
      'src/front-ends/cli/main.ts',
      'src/front-ends/testing/vitest.ts',
      'src/front-ends/viewer/page.ts',
      'test/simulator/kernel/random.test.ts',
    ]
    expect(unbound.filter(isEngine)).toEqual([])
    expect(
      ['src/engine.ts', 'src/simulator/kernel/random.ts', 'src/failures/shrink/shrink.ts'].every(
        isEngine,
      ),
    ).toBe(true)
  })
})

const nothing = (): boolean => false
const everything = (): boolean => true

describe('the file naming rule', () => {
  it.each([
    'src/utils/clock.ts',
    'src/simulator/kernel/helpers.ts',
    'src/simulator/kernel/string-utils.ts',
    'test/common/clock.ts',
    'src/simulator/node/types.ts',
    'src/simulator/kernel/index.ts',
    'scenarios/leader-crashes.ts',
    'scenarios/raft/crash.ts',
    'scenarios/raft/LeaderCrashes.ts',
  ])('rejects %s', (path) => {
    expect(findPathViolations(path, everything)).toHaveLength(1)
  })

  it('allows names from the literature', () => {
    const paths = [
      'src/engine.ts',
      'src/protocols/common-coin.ts',
      'scenarios/two-phase-commit/coordinator-dies.ts',
    ]
    expect(paths.flatMap((path) => findPathViolations(path, everything))).toEqual([])
  })

  it('rejects a test that mirrors no source file', () => {
    const tests = [
      'test/simulator/kernel/gone.test.ts',
      'test/simulator/kernel/golden/trace.txt',
      'test/scenarios/raft/gone.test.ts',
    ]
    expect(tests.flatMap((path) => findPathViolations(path, nothing))).toHaveLength(tests.length)
    expect(findPathViolations('test/tidy/tidy.test.ts', nothing)).toEqual([])
  })

  it('lets a test mirror a file, a folder or a scenario', () => {
    const exists = (path: string): boolean =>
      [
        'src/simulator/kernel/random.ts',
        'src/protocols/raft',
        'scenarios/raft/leader-crashes.ts',
      ].includes(path)
    const tests = [
      'simulator/kernel/random.test.ts',
      'protocols/raft.test.ts',
      'scenarios/raft/leader-crashes.test.ts',
    ]
    tests.push('protocols/raft/elections.txt')
    expect(tests.flatMap((path) => findPathViolations(`test/${path}`, exists))).toEqual([])
  })
})

function house(code: string, path = 'test/simulator/kernel/planted.test.ts'): RuleViolation[] {
  return findHouseViolations(parseSource(path, code))
}

describe('the house rule', () => {
  it.each([
    `// ${'TODO'}: later`,
    `/* ${'FIXME'} */`,
    `// ${'@ts-ignore'}`,
    `const x = y as any`,
    `let x: any[]`,
    `it.skip('elects', () => {})`,
    `describe.only('raft', () => {})`,
    `test.each([1]).skip('elects', () => {})`,
    `test.todo('elects')`,
    `it.skipIf(slow)('elects', () => {})`,
    `xit('elects', () => {})`,
    `it('elects', { skip: true }, () => {})`,
    `it('should elect', () => {})`,
    `it.each([1])('should elect %i', () => {})`,
    `vi.mock('../clock.ts')`,
    `const send = vi.fn()`,
    `process.chdir(folder)`,
    `process.env.NO_COLOR = '1'`,
    `delete process.env['NO_COLOR']`,
    `globalThis.count ??= 0`,
    `vi.useFakeTimers()`,
  ])('rejects %s', (code) => {
    expect(house(code)).toHaveLength(1)
  })

  it.each([
    `const text = '${'TODO'}' + "as any"`,
    `rows.skip(1)`,
    `const { NO_COLOR } = process.env; state.env = process.env`,
    `it('elects', { timeout: 1 }, () => {})`,
    `it('says what to do with a shoulder', () => {})`,
    `// @ts-expect-error: a wrong node name is a compile error`,
  ])('allows %s', (code) => {
    expect(house(code)).toEqual([])
  })

  it('rejects an expected type error in src', () => {
    expect(
      house('// @ts-expect-error: it is wrong', 'src/simulator/kernel/planted.ts'),
    ).toHaveLength(1)
  })
})

describe('the rule for properties of fast-check', () => {
  const findViolations = (code: string, path = 'test/planted.test.ts') =>
    findUnawaitedProperties(parseSource(path, code))

  it.each([
    `it('holds', () => { fc.assert(property) })`,
    `it('holds', async () => { await step(); fc\n.assert(property) })`,
    `it('holds', async () => { await step(() => fc.assert(property)) })`,
    `it('holds', async () => { await step(fc.assert(property)) })`,
    `it('fails', () => expect(() => fc.assert(property)).toThrow())`,
    `it('fails', () => { expect(fc.assert(property)).rejects.toThrow() })`,
    `it('holds', () => rows.forEach(async () => { await fc.assert(property) }))`,
    `async function expectLaw() { await fc.assert(property) }`,
    `const drawn = fc.sample(values)`,
    `import { assert } from 'fast-check'`,
    `import * as check from 'fast-check'`,
  ])('rejects %s', (code) => {
    expect(findViolations(code)).toHaveLength(1)
  })

  it.each([
    `it('holds', async () => { for (const row of rows) await fc.assert(row) })`,
    `test.for(rows)('holds', { tags: 'slow' }, async (row) => await fc.assert(row))`,
    `it('fails', async () => { await expect(fc.assert(property)).rejects.toThrow() })`,
    `it('fails', async () => { const error = await fc.assert(property).catch((it) => it) })`,
    `async function draw() { return (await fc.sample(values)).flat() }`,
    `import * as fc from 'fast-check'`,
  ])('allows %s', (code) => {
    expect(findViolations(code)).toEqual([])
  })

  it('rejects a sample that is not awaited in src too', () => {
    expect(
      findViolations('stringify(fc.sample(plans))', 'src/front-ends/testing/a.ts'),
    ).toHaveLength(1)
  })
})

describe('the rule against JSON', () => {
  it.each([
    ['src/front-ends/viewer/a.ts', 'JSON.stringify(a) === text', 'use `equal`'],
    ['src/failures/a.ts', 'JSON.parse(JSON.stringify(a))', 'use `clone`'],
    ['src/protocols/raft/a.ts', 'seen.add(JSON.stringify(a))', '`fingerprint`'],
  ])('rejects in %s: %s', (path, code, advice) => {
    expect(findDataViolations(parseSource(path, code))).toEqual([expect.stringContaining(advice)])
  })
})
