import { realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { fileURLToPath } from 'node:url'
import { normalizePath } from 'vite'
import { configDefaults, defineConfig } from 'vitest/config'
import { dependsOnMode, isInlineTest, listTestFiles } from './config/test-selection.ts'

const sources = fileURLToPath(new URL('src/', import.meta.url))
// Tests compare paths, and this one is a link on macOS and may be a short name on Windows.
const temporary = realpathSync.native(tmpdir())

const built = fileURLToPath(new URL('dist/', import.meta.url))

/**
 * The sources that Node imports itself: all but the pages, which need Vite. vitest would turn each
 * use of an import into the call of a getter, which slows every simulation.
 */
const nativeSources = new RegExp(
  `^${normalizePath(sources).replace(/\W/g, '\\$&')}(?!front-ends/(viewer|learn/browser)/)`,
)

/** Tests with real servers run over the built package, because a thread cannot load the sources. */
const withServers = (include: string) => ({
  resolve: {
    alias: [
      { find: /^lightcone$/, replacement: `${built}lightcone.js` },
      { find: /^lightcone\/(.+)$/, replacement: `${built}entries/$1.js` },
    ],
  },
  test: {
    include: [include],
    reporters: ['minimal'],
    env: { GITHUB_ACTIONS: 'false' },
    setupFiles: [`${built}entries/inline.js`],
    server: { deps: { external: [/\/dist\//] } },
    maxWorkers: '100%',
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
})

const withSources = (mode: string) => ({
  // Scenarios import the library as its users do; tests run them over the sources.
  resolve: {
    alias: [
      { find: /^lightcone$/, replacement: `${sources}lightcone.ts` },
      { find: /^lightcone\/course$/, replacement: `${sources}course.ts` },
      {
        find: /^lightcone\/(fast-check|vitest)$/,
        replacement: `${sources}front-ends/testing/$1.ts`,
      },
      { find: /^lightcone\/(.+)$/, replacement: `${sources}entries/$1.ts` },
    ],
  },
  test: {
    include: mode === 'exhaustive' ? listTestFiles().filter(dependsOnMode) : ['test/**/*.test.ts'],
    // Prints failures and a summary.
    reporters: ['minimal', './config/slow-tests-reporter.ts'],
    globalSetup:
      mode === 'installed'
        ? ['test/environments/installed/tarball.ts']
        : ['config/hide-announcements.ts', 'test/front-ends/cli/built-package.ts'],
    tags: [
      { name: 'slow', description: 'Takes seconds: left to npm run test:slow.' },
      {
        name: 'posix',
        description: 'Needs a POSIX shell, terminal, signals or permissions: skipped on Windows.',
        skip: process.platform === 'win32',
      },
      { name: 'linux', description: 'Needs /dev/full.', skip: process.platform !== 'linux' },
    ],
    env: {
      // Commands that fail on purpose must not print annotations when the tests run in CI.
      GITHUB_ACTIONS: 'false',
      // Tests read the pages of failures, also under CI.
      LIGHTCONE_WRITE_PAGES: '1',
      TMPDIR: temporary,
      TEMP: temporary,
    },
    setupFiles: ['test/setup.ts', 'config/real-servers-setup.ts'],
    // Coverage is measured only in modules that vitest runs.
    server: { deps: { external: mode === 'coverage' ? [] : [nativeSources] } },
    // vitest does not know what the native sources import.
    forceRerunTriggers: [...configDefaults.forceRerunTriggers, `${normalizePath(sources)}**`],
    execArgv: [
      `--import=${new URL('config/register-source-hooks.mjs', import.meta.url)}`,
      // In short tests, V8's optimizing compiler spends more time on inlining than it saves.
      ...(mode === 'test' ? ['--no-turbo-inlining'] : []),
      // The tests of the guard for real servers block connections on purpose.
      '--disable-warning=LIGHTCONE_BLOCKED_CONNECTION',
      '--disable-warning=LIGHTCONE_HERMETIC',
      '--disable-warning=LIGHTCONE_LEFTOVER_CODE',
    ],
    // Files share their process: to load the engine anew for each takes as long as all the rest.
    // test/tidy/ sees to it that no file leaves anything behind there.
    isolate: false,
    // One for each core: most tests wait for processes that they have started.
    maxWorkers: '100%',
    // A machine may be slow, and no test is about time.
    testTimeout: 120_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 60_000 } },
    exclude: [
      ...configDefaults.exclude,
      ...[
        'browser',
        'firefox',
        'installed',
        'exhaustive',
        'languages',
        'servers',
        'services',
        'sqlite',
      ]
        .filter((own) => own !== mode)
        .map((own) => `test/${own === 'exhaustive' ? 'product' : 'environments'}/${own}/**`),
    ],
  },
})

/** Inline tests that use real sockets or threads, or that test the guards against doing so. */
const unguardedTests = [
  'test/front-ends/simulated/real-servers/',
  'test/real-code/inline/real-sockets/',
  'test/real-code/inline/sockets/net.test.ts',
]

/**
 * Gives inline tests their own processes. They leave an async hook and V8's debugger on, which slow
 * the other tests, whose large heap in turn slows that debugger. The exhaustive mode mixes both.
 */
function separateInlineTests({ resolve, test }: ReturnType<typeof withSources>) {
  const inline = listTestFiles().filter(isInlineTest)
  const unguarded = inline.filter((path) => unguardedTests.some((start) => path.startsWith(start)))
  // A project's own number of workers would override `--maxWorkers`.
  const { maxWorkers: _maxWorkers, ...shared } = test
  const projects = [
    { name: 'engine', exclude: [...test.exclude, ...inline] },
    {
      name: 'inline',
      include: inline.filter((path) => !unguarded.includes(path)),
      setupFiles: ['src/front-ends/simulated/hermetic.ts', 'test/setup.ts'],
    },
    { name: 'unguarded', include: unguarded },
  ].map((project) => ({ resolve, test: { ...shared, ...project } }))
  // vitest 5 adds the root's patterns to those of each project.
  return { test: { ...test, include: [], projects } }
}

export default defineConfig(({ mode }) => {
  if (mode === 'test') return separateInlineTests(withSources(mode))
  if (mode === 'services') return withServers('test/environments/services/*.test.ts')
  if (mode === 'sqlite') return withServers('test/environments/sqlite/*.test.ts')
  if (mode === 'servers') return withServers('test/environments/servers/*.test.ts')
  return mode === 'clients'
    ? withServers('test/environments/servers/clients/*.test.ts')
    : withSources(mode)
})
