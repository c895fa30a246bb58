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

/**
 * The layer rule: a file in `src/` may import only from its own folder and from lower ranks, not
 * from a higher rank or another folder of the same rank.
 */
const ranks: Readonly<Record<string, number>> = {
  'simulator/kernel': 0,
  'simulator/data': 1,
  'simulator/options': 2,
  'simulator/metrics': 3,
  'simulator/network': 3,
  'simulator/storage': 3,
  'simulator/node': 4,
  'simulator/faults': 5,
  'simulator/trace': 6,
  'simulator/checkers': 7,
  problems: 8,
  protocols: 9,
  'catalogue/protocols': 9,
  'problems/workloads': 9,
  'simulator/simulation': 10,
  'catalogue/systems': 10,
  conformance: 11,
  'swarm-tests': 11,
  entries: 12,
  explore: 12,
  verify: 12,
  'engine.ts': 13,
  'learn/chapters': 13,
  'learn/exercises': 13,
  'learn/answers': 14,
  'lightcone.ts': 14,
  'course.ts': 14,
  corpus: 14,
  compiler: 14,
  processes: 14,
  credentials: 15,
  progress: 16,
  external: 17,
  programs: 17,
  runner: 18,
  'learn/grading': 19,
  'learn/publishing': 20,
  testing: 21,
  cli: 21,
  viewer: 21,
  'learn/browser': 22,
  inline: 22,
  databases: 23,
}

/** The highest rank of the engine, which runs unchanged in a browser. */
const engineRank = 13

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
  'problems/',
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

/** The only files that may import the catalogue. */
const catalogueImporters = /^src\/(catalogue|entries|viewer\/views)\//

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
  corpus: ['@exodus/bytes'],
  compiler: ['import-meta-resolve', 'typescript-6'],
  programs: ['rolldown'],
  testing: ['fast-check', 'vitest'],
  runner: ['ioredis', 'rolldown', 'tinypool'],
  'learn/answers': ['typescript-6'],
  'learn/grading': ['fflate', 'rolldown'],
  'learn/chapters': ['marked'],
  cli: ['commander', 'marked'],
  inline: ['rolldown', 'vitest'],
  'learn/browser': [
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
  viewer: ['preact', '@preact/signals'],
}

/** Whether a file is part of the engine. */
export function isEngine(path: string): boolean {
  return path.startsWith('src/') && (ranks[getUnit(path)] ?? 0) <= engineRank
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
      : checkPackageImport(unit, rank, specifier)
    return message === null ? [] : [formatViolation(source, start, message)]
  })
}

/** Redirects the output of users' code to standard error, and prints nothing itself. */
const userConsole = 'src/runner/loader/user-console.ts'

/** Finds uses of the terminal or the command line in `src/runner`; those belong to `src/cli`. */
export function findTerminalAccess(source: Source): RuleViolation[] {
  if (getUnit(source.path) !== 'runner' || source.path === userConsole) return []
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

function checkPackageImport(unit: string, rank: number, specifier: string): string | null {
  if (rank > engineRank && (specifier.startsWith('node:') || specifier === computed)) return null
  const allowed = [...enginePackages, ...(outerPackages[unit] ?? [])]
  return allowed.some((name) => specifier === name || specifier.startsWith(`${name}/`))
    ? null
    : `imports ${specifier}: of packages, ${unit} may import ${allowed.join(', ')}`
}

/** Returns the ranked folder of a file in `src/`, or its own name if it is in none. */
function getUnit(path: string): string {
  // The entry points that need Node.
  if (/^src\/entries\/(host|maelstrom)\.ts$/.test(path)) return 'programs'
  if (path === 'src/entries/databases.ts') return 'databases'
  if (path === 'src/entries/external.ts') return 'external'
  if (path === 'src/entries/inline.ts') return 'inline'
  if (/^src\/(catalogue|learn|simulator|problems\/workloads)\//.test(path))
    return path.split('/').slice(1, 3).join('/')
  return path.split('/')[1] ?? ''
}

/** The protocol or system that a file belongs to. */
function getProtocolName(path: string): string {
  return (path.replace('/catalogue/', '/').split('/')[2] ?? '').replace(/\.ts$/, '')
}
