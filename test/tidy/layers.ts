import { posix } from 'node:path'
import {
  computed,
  formatViolation,
  isNode,
  listImports,
  listReferences,
  type RuleViolation,
  type Source,
} from './syntax.ts'

const within = (folder: string, ...names: (string | string[])[]): string[][] =>
  names.map((layer) => [layer].flat().map((name) => posix.join(folder, name)))

/**
 * The layer rule: a file in `src/` may import only from its own folder and from earlier layers. The
 * folders of one layer never import each other. `.` stands for the files directly in a folder.
 */
const layers: readonly (readonly string[])[] = [
  ...within(
    'simulator',
    'kernel',
    'data',
    'options',
    ['metrics', 'network', 'storage'],
    'node',
    'faults',
    'trace',
    'checkers',
    'properties',
    'simulation',
  ),
  ...within('protocols', 'problems', ['.', 'problems/workloads'], ['conformance', 'swarm-tests']),
  ...within('catalogue', 'protocols', 'systems'),
  ...within(
    'search',
    'runs',
    ['coverage', 'departures', 'fault-model'],
    ['guided', 'systematic', 'verify'],
    'races',
    'campaign',
  ),
  ...within(
    'failures',
    'plans',
    'schedules',
    'trials',
    'steps',
    ['cuts', 'replay', 'diff.ts'],
    'regression',
    'shrink',
    'explain',
    'diagram',
    'recording',
  ),
  ...within('.', 'entries', 'engine.ts', 'lightcone.ts'),
  ...within(
    'platform',
    '.',
    ['compiler', 'processes'],
    'corpus',
    ['caller-file.ts', 'credentials'],
    'progress',
    'runner',
  ),
  ...within('real-code', 'shared', ['external', 'programs']),
  ...within(
    'real-code/inline',
    '.',
    ['generated', 'run'],
    'report',
    'node',
    'checks',
    ['known', 'programs', 'real-sockets'],
    'globals',
    ['fakes', 'sockets'],
    'body',
  ),
  ...within('real-code', 'databases'),
  ...within('front-ends/learn', ['chapters', 'exercises'], 'answers', 'grading', 'publishing'),
  ...within('.', 'course.ts'),
  ...within('front-ends', ['cli', 'testing', 'viewer'], 'learn/browser'),
  ...within(
    'front-ends/simulated',
    ['running-test.ts', 'simulated-options.ts', 'timer-models.ts'],
    ['debugged-test.ts', 'generated', 'jest', 'known'],
    'vitest',
    'globals',
    'scheduling',
    ['checks', 'real-servers'],
    'inline-scenario.ts',
    'diagnostics',
    'jobs',
    'saved',
    'report',
    ['jest/environment.ts', 'saved/replay-stage.ts'],
    '.',
    'suites',
  ),
]

const ranks: Readonly<Record<string, number>> = Object.fromEntries(
  layers.flatMap((units, rank) => units.map((unit) => [unit, rank])),
)

/** The shipped protocols share one rank. */
const protocolFolders = /^protocols\/(?!problems|conformance|swarm-tests)/

/**
 * The only lower-rank modules that protocols and systems may import, so that they can run outside
 * the simulator.
 */
const protocolImports = [
  'simulator/kernel/errors.ts',
  'simulator/kernel/time.ts',
  'simulator/kernel/exponential.ts',
  'simulator/kernel/logarithm.ts',
  'simulator/data/',
  'simulator/options/',
  'simulator/node/',
  'simulator/checkers/',
  'simulator/properties/',
  'protocols/problems/',
]

/** Systems are built from protocols, and include their clients. */
const systemImports = [
  ...protocolImports,
  'simulator/kernel/bytes.ts',
  'simulator/kernel/nearest.ts',
  'simulator/kernel/random.ts',
  'simulator/kernel/text-hash.ts',
  'simulator/storage/records.ts',
  'protocols/',
  'catalogue/protocols/',
]

/** The folders with one subfolder for each protocol or system, and what those may import. */
const modelImports: Readonly<Record<string, readonly string[]>> = {
  protocols: protocolImports,
  'catalogue/protocols': protocolImports,
  'catalogue/systems': systemImports,
}

/** The entry points that need Node, and the folder whose rank each has. */
const nodeEntries: Readonly<Record<string, string>> = {
  'entries/host.ts': 'real-code/programs',
  'entries/maelstrom.ts': 'real-code/programs',
  'entries/databases.ts': 'front-ends/simulated/vitest',
  'entries/external.ts': 'real-code/external',
  'entries/inline.ts': 'front-ends/simulated/suites',
}

/** Imports that the ranks alone would allow: importer, target and reason. */
const forbiddenImports: readonly (readonly [RegExp, RegExp, string])[] = [
  [/^protocols\/problems/, /^simulator\/simulation$/, 'problems run outside the simulator too'],
  [/^(search|failures)/, /^protocols$/, 'searches know no shipped protocol'],
  [/^entries$/, /^(search|failures)/, 'an entry point for a protocol loads no search'],
  [
    /^real-code\/(inline|databases|external)/,
    /^real-code\/programs$/,
    'what another runtime needs of programs belongs in real-code/shared',
  ],
]

/** The only files that may import the catalogue. */
const catalogueImporters = /^src\/(catalogue|entries|front-ends\/viewer\/views)\//

/**
 * Systems that build on other systems, as the originals do. `batch` is shared by MapReduce and
 * Spark.
 */
const systemDependencies: Readonly<Record<string, readonly string[]>> = {
  batch: ['hdfs'],
  mapreduce: ['batch'],
  spark: ['batch'],
}

const enginePackages = ['seedrandom', 'immer', '@noble/hashes']

/** Packages that each folder above the engine may import besides the engine's. */
const outerPackages: Readonly<Record<string, readonly string[]>> = {
  'platform/corpus': ['@exodus/bytes'],
  'platform/compiler': ['import-meta-resolve', 'typescript-6'],
  'real-code/programs': ['rolldown'],
  'front-ends/testing': ['fast-check', 'vitest'],
  'platform/runner': ['ioredis', 'rolldown', 'tinypool'],
  'front-ends/learn/answers': ['typescript-6'],
  'front-ends/learn/grading': ['fflate', 'rolldown'],
  'front-ends/learn/chapters': ['marked'],
  'front-ends/cli': ['commander', 'marked'],
  'real-code/inline': ['rolldown'],
  'front-ends/simulated': ['rolldown', 'vitest'],
  'front-ends/learn/browser': [
    'preact',
    '@preact/signals',
    '@codemirror',
    '@exodus/bytes',
    '@lezer/highlight',
    '@typescript/vfs',
    'codemirror',
    'comlink',
    'fflate',
    'marked',
    'temml',
    'typescript-6',
  ],
  'front-ends/viewer': ['preact', '@preact/signals'],
}

/** Whether a file is part of the engine. */
export function isEngine(path: string): boolean {
  const unit = getUnit(path)
  return (
    path.startsWith('src/') &&
    ((ranks[unit] ?? 0) <= ranks['engine.ts']! || /learn\/(chapters|exercises)$/.test(unit))
  )
}

/** The imports of one file of `src/` that the layer rule forbids. */
export function findLayerViolations(source: Source): RuleViolation[] {
  const unit = getUnit(source.path)
  const rank = ranks[unit]
  if (rank === undefined)
    return [
      `${source.path} stands in src/${unit}, which has no rank; give it one in test/tidy/layers.ts`,
    ]
  return listImports(source).flatMap(({ specifier, start }) => {
    const message = specifier.startsWith('.')
      ? checkRelativeImport(
          source.path,
          unit,
          rank,
          posix.join(posix.dirname(source.path), specifier),
        )
      : checkPackageImport(source.path, specifier)
    return message === null ? [] : [formatViolation(source, start, message)]
  })
}

/** Redirects the output of users' code to standard error, and prints nothing itself. */
const userConsole = 'src/platform/runner/loader/user-console.ts'

/** Finds uses of the terminal or the command line in `src/platform/runner`; those belong to `src/front-ends/cli`. */
export function findTerminalAccess(source: Source): RuleViolation[] {
  if (getUnit(source.path) !== 'platform/runner' || source.path === userConsole) return []
  const processMembers = source.nodes.filter(
    ({ type, object, property }) =>
      type === 'MemberExpression' &&
      isNode(object) &&
      isNode(property) &&
      /^(process\.(stdout|stderr|argv)|globalThis\.console)$/.test(
        `${object.name}.${property.name}`,
      ),
  )
  return [
    ...processMembers,
    ...listReferences(source).filter(({ name }) => name === 'console'),
    ...listImports(source).filter(({ specifier }) => /^node:(console|process)$/.test(specifier)),
  ].map(({ start }) =>
    formatViolation(source, start, 'uses the terminal; return a value or call a callback instead'),
  )
}

/** Finds import cycles among the given files, type-only and dynamic imports included. */
export function findImportCycles(sources: readonly Source[]): RuleViolation[] {
  const unvisited = new Map(sources.map((source) => [source.path, source]))
  const visit = (path: string, importers: readonly string[]): RuleViolation[] => {
    if (importers.includes(path))
      return [[...importers.slice(importers.indexOf(path)), path].join(' -> ')]
    const source = unvisited.get(path)
    if (source === undefined) return []
    unvisited.delete(path)
    return listImports(source).flatMap(({ specifier }) =>
      visit(posix.join(posix.dirname(path), specifier), [...importers, path]),
    )
  }
  return sources.flatMap(({ path }) => visit(path, []))
}

function checkRelativeImport(
  path: string,
  unit: string,
  rank: number,
  target: string,
): string | null {
  if (!target.startsWith('src/')) return `imports ${target}, which lies outside src/`
  const targetUnit = getUnit(target)
  const targetRank = ranks[targetUnit]
  if (targetRank === undefined) return `imports ${target}, whose folder has no rank`
  if (target.startsWith('src/catalogue/') && !catalogueImporters.test(path))
    return `imports ${target}: only entry points and views import the catalogue`
  const forbidden = forbiddenImports.find(([from, to]) => from.test(unit) && to.test(targetUnit))
  if (forbidden !== undefined) return `imports ${target}: ${forbidden[2]}`
  const allowedPaths = modelImports[unit]
  if (targetUnit === unit) {
    if (
      unit === 'catalogue/systems' &&
      systemDependencies[getProtocolName(path)]?.includes(getProtocolName(target))
    )
      return null
    return allowedPaths !== undefined && getProtocolName(target) !== getProtocolName(path)
      ? `imports ${target}: ${unit} never import each other; what they share belongs to a lower rank`
      : null
  }
  if (targetRank > rank)
    return `imports ${target}: rank ${rank} (${unit}) never imports rank ${targetRank}`
  if (targetRank === rank)
    return `imports ${target}: folders of one rank (${rank}) never import each other`
  if (
    allowedPaths !== undefined &&
    !allowedPaths.some((part) => target.slice('src/'.length).startsWith(part))
  )
    return `imports ${target}: ${unit} see only ${allowedPaths.join(', ')}`
  return null
}

function checkPackageImport(path: string, specifier: string): string | null {
  if (!isEngine(path) && (specifier.startsWith('node:') || specifier === computed)) return null
  const unit = getUnit(path)
  const own = Object.entries(outerPackages).find(([folder]) => unit.startsWith(folder))
  const allowed = [...enginePackages, ...(own?.[1] ?? [])]
  return allowed.some((name) => specifier === name || specifier.startsWith(`${name}/`))
    ? null
    : `imports ${specifier}: of packages, ${unit} may import ${allowed.join(', ')}`
}

/** Returns the ranked folder of a file in `src/`, or its own name if it is in none. */
function getUnit(path: string): string {
  const file = path.slice('src/'.length)
  if (Object.hasOwn(nodeEntries, file)) return nodeEntries[file]!
  if (protocolFolders.test(file)) return 'protocols'
  const segments = file.split('/')
  const prefixes = segments.map((_, index) => segments.slice(0, index + 1).join('/'))
  // A folder that is divided into ranked subfolders lends its own rank only to its files.
  const isDivided = (folder: string) =>
    folder !== 'protocols/problems' &&
    Object.keys(ranks).some((unit) => unit.startsWith(`${folder}/`))
  const unit = prefixes.findLast((prefix) => prefix in ranks)
  return unit === undefined || (isDivided(unit) && unit !== posix.dirname(file))
    ? posix.dirname(file)
    : unit
}

/** The protocol or system that a file belongs to. */
function getProtocolName(path: string): string {
  return (path.replace('/catalogue/', '/').split('/')[2] ?? '').replace(/\.ts$/, '')
}
