import { readdirSync } from 'node:fs'
import { resolve } from 'node:path'
import { defineConfig, normalizePath, type Rolldown } from 'vite'
import { pruneDeclarations } from './prune-declarations.ts'
import { typeScriptCopy } from './typescript-copy.ts'

/**
 * What is loaded by its name: by users, by Node, as a thread, and into a page that goes on with a
 * scenario.
 */
const entries = [
  'index',
  'lightcone',
  'course',
  ...readdirSync('src/entries')
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `entries/${file.slice(0, -'.ts'.length)}`),
  'learn/exercises/graded',
  'testing/fast-check',
  'testing/vitest',
  'testing/vitest-pool',
  'testing/vitest-worker',
  'cli/main',
  ...readdirSync('src/runner/workers').map(
    (file) => `runner/workers/${file.slice(0, -'.ts'.length)}`,
  ),
  'learn/grading/sandbox-process',
  'explore/recording/live-scenario',
]

const needs = new Map<string, Set<string>>()

/** A source file, and all that is loaded with it. */
function neededBy(name: string, graph: Rolldown.ChunkingContext): Set<string> {
  let paths = needs.get(name)
  if (paths === undefined) {
    paths = new Set([normalizePath(resolve(`src/${name}.ts`))])
    for (const path of paths)
      for (const next of graph.getModuleInfo(path)?.importedIds ?? []) paths.add(next)
    needs.set(name, paths)
  }
  return paths
}

/**
 * The module that a source file goes into, by who needs it; `null` leaves it to the bundler.
 * Modules that need each other in a circle may find one another half done: each of these has all
 * that its files import, or takes it from one above.
 */
function chunkOf(path: string, graph: Rolldown.ChunkingContext): string | null {
  const isFor = (name: string) => neededBy(name, graph).has(path)
  const file = path.slice(resolve('src').length + 1)
  const isOfCommand = /^(cli|runner)\//.test(file)
  if (file === 'cli/main.ts') return null
  // The cache of compiled files is named for this module, and stays valid while the engine changes.
  if (file.startsWith('compiler/')) return 'compiler'
  if (isFor('cli/main')) return isFor('index') ? 'errors' : isOfCommand ? 'options' : 'project'
  if (isFor('cli/commands/run/run-command')) {
    if (isFor('index')) return 'engine'
    return isOfCommand ? 'run' : file.startsWith('corpus/') ? 'corpus' : 'campaigns'
  }
  // A thread or a page takes along only the protocols and systems of its scenario.
  const own = /^((?:protocols|systems)\/[^/]+)\//.exec(file)?.[1]
  if (own !== undefined) return own
  if (/^(entries\/|lightcone\.ts)/.test(file) || !isFor('lightcone')) return null
  // No page needs these, and not all of them can be shaken out.
  return /^(explore\/|verify\/|faults\/parse|index\.ts)/.test(file) ? 'tools' : 'problems'
}

// A few modules instead of hundreds: a command and each of its threads spend most of a short run on
// finding, reading and linking them.
export default defineConfig({
  plugins: [typeScriptCopy, pruneDeclarations],
  build: {
    ssr: true,
    outDir: 'dist',
    emptyOutDir: false,
    copyPublicDir: false,
    target: 'node20',
    minify: false,
    // `mutate` reads the maps to locate mutants. They embed the sources, which are not shipped.
    sourcemap: true,
    rolldownOptions: {
      input: Object.fromEntries(entries.map((entry) => [entry, `src/${entry}.ts`])),
      output: {
        entryFileNames: '[name].js',
        // One folder deep, like src/runner/package-paths.ts and src/corpus/version.ts, which
        // resolve paths from their own URL.
        chunkFileNames: 'shared/[name]-[hash].js',
        // Node keeps a file two bytes a character, and takes twice as long to read it, for one
        // letter beyond Latin-1.
        charset: 'ascii',
        // Engines take a constant for what it is, and read a variable anew each time: a fifth of
        // every delivery.
        topLevelVar: false,
        comments: { jsdoc: false },
        codeSplitting: {
          includeDependenciesRecursively: false,
          groups: [{ debugName: 'by need', name: chunkOf }],
        },
      },
    },
  },
})
