import { posix } from 'node:path'
import { type Complaint, complain, computed, importsOf, isNode, referencesOf, type Source } from './syntax.ts'

/**
 * The layer rule, and the one place where it is written down: what stands in `src/` imports from its own folder
 * and from lower ranks only, never from an upper rank nor from a neighbour of its own.
 */
const rankOf: Readonly<Record<string, number>> = {
  kernel: 0,
  data: 1,
  options: 2,
  measures: 3,
  network: 3,
  storage: 3,
  node: 4,
  faults: 5,
  trace: 6,
  checkers: 7,
  problems: 8,
  protocols: 9,
  workloads: 9,
  simulation: 10,
  systems: 10,
  entries: 11,
  explore: 11,
  verify: 11,
  'index.ts': 12,
  course: 12,
  'lightcone.ts': 13,
  'course.ts': 13,
  corpus: 13,
  compiler: 13,
  host: 14,
  runner: 15,
  'learn/grading': 16,
  testing: 17,
  classroom: 17,
  cli: 17,
  studio: 17,
}

/** The highest rank of the engine, which runs unchanged in a browser. */
const engineRank = 12

/** All that a protocol or a system sees of the lower ranks: it could be run by another engine than the simulator. */
const protocolsSee = [
  'kernel/errors.ts',
  'kernel/time.ts',
  'kernel/exponential.ts',
  'kernel/logarithm.ts',
  'data/',
  'options/',
  'node/',
  'checkers/',
  'problems/',
]

/** Systems are built from protocols, and bring clients along. */
const systemsSee = [
  ...protocolsSee,
  'kernel/bytes.ts',
  'kernel/nearest.ts',
  'kernel/random.ts',
  'kernel/text-hash.ts',
  'storage/records.ts',
  'protocols/',
  'workloads/',
]

/** The systems that run on others, as their originals do; `batch` is what MapReduce and Spark share. */
const standsOn: Readonly<Record<string, readonly string[]>> = {
  batch: ['hdfs'],
  mapreduce: ['batch'],
  spark: ['batch'],
}

const enginePackages = ['seedrandom', 'immer', '@noble/hashes']

/** Packages that each folder above the engine may import besides the engine's. */
const outerPackages: Readonly<Record<string, readonly string[]>> = {
  corpus: [],
  compiler: ['import-meta-resolve', 'typescript-6'],
  host: ['rolldown'],
  testing: ['fast-check', 'vitest'],
  runner: ['ioredis', 'rolldown', 'tinypool'],
  'learn/grading': ['rolldown'],
  cli: ['commander'],
  classroom: [
    'preact',
    '@preact/signals',
    '@codemirror',
    '@lezer/highlight',
    '@typescript/vfs',
    'codemirror',
    'comlink',
    'fflate',
    'marked',
    'sucrase',
    'typescript-6',
  ],
  studio: ['preact', '@preact/signals', 'd3-selection', 'd3-zoom'],
}

/** Whether the layer rule counts the file to the engine. */
export function isEngine(path: string): boolean {
  return path.startsWith('src/') && (rankOf[unitOf(path)] ?? 0) <= engineRank
}

/** The imports of one file of `src/` that the layer rule forbids. */
export function layerComplaints(source: Source): Complaint[] {
  const unit = unitOf(source.path)
  const rank = rankOf[unit]
  if (rank === undefined)
    return [`${source.path} stands in src/${unit}, which has no rank; give it one in test/tidy/layers.ts`]
  return importsOf(source).flatMap(({ specifier, start }) => {
    const sentence = specifier.startsWith('.')
      ? relativeImport(source.path, unit, rank, posix.join(posix.dirname(source.path), specifier))
      : packageImport(unit, rank, specifier)
    return sentence === null ? [] : [complain(source, start, sentence)]
  })
}

/** Redirects the output of users' code to standard error, and prints nothing itself. */
const userConsole = 'src/runner/loader/user-console.ts'

/** Finds uses of the terminal or the command line in `src/runner`; those belong to `src/cli`. */
export function findTerminalAccess(source: Source): Complaint[] {
  if (unitOf(source.path) !== 'runner' || source.path === userConsole) return []
  const processMembers = source.nodes.filter(
    ({ type, object, property }) =>
      type === 'MemberExpression' &&
      isNode(object) &&
      isNode(property) &&
      /^(process\.(stdout|stderr|argv)|globalThis\.console)$/.test(`${object.name}.${property.name}`),
  )
  return [
    ...processMembers,
    ...referencesOf(source).filter(({ name }) => name === 'console'),
    ...importsOf(source).filter(({ specifier }) => /^node:(console|process)$/.test(specifier)),
  ].map(({ start }) =>
    complain(source, start, 'uses the terminal; return a value or call a callback instead'),
  )
}

/** Finds import cycles among the given files, type-only and dynamic imports included. */
export function findImportCycles(sources: readonly Source[]): Complaint[] {
  const unvisited = new Map(sources.map((source) => [source.path, source]))
  const visit = (path: string, importers: readonly string[]): Complaint[] => {
    if (importers.includes(path)) return [[...importers.slice(importers.indexOf(path)), path].join(' -> ')]
    const source = unvisited.get(path)
    if (source === undefined) return []
    unvisited.delete(path)
    return importsOf(source).flatMap(({ specifier }) =>
      visit(posix.join(posix.dirname(path), specifier), [...importers, path]),
    )
  }
  return sources.flatMap(({ path }) => visit(path, []))
}

function relativeImport(path: string, unit: string, rank: number, target: string): string | null {
  if (!target.startsWith('src/')) return `imports ${target}, which lies outside src/`
  const targetUnit = unitOf(target)
  const targetRank = rankOf[targetUnit]
  if (targetRank === undefined) return `imports ${target}, whose folder has no rank`
  if (targetUnit === unit) {
    if (unit === 'systems' && standsOn[nameOf(path)]?.includes(nameOf(target))) return null
    return (unit === 'protocols' || unit === 'systems') && nameOf(target) !== nameOf(path)
      ? `imports ${target}: ${unit} never import each other; what they share belongs to a lower rank`
      : null
  }
  if (targetRank > rank) return `imports ${target}: rank ${rank} (${unit}) never imports rank ${targetRank}`
  if (targetRank === rank) return `imports ${target}: folders of one rank (${rank}) never import each other`
  const seen = unit === 'protocols' ? protocolsSee : unit === 'systems' ? systemsSee : null
  if (seen !== null && !seen.some((part) => target.slice('src/'.length).startsWith(part)))
    return `imports ${target}: ${unit} see only ${seen.join(', ')}`
  return null
}

function packageImport(unit: string, rank: number, specifier: string): string | null {
  if (rank > engineRank && (specifier.startsWith('node:') || specifier === computed)) return null
  const allowed = [...enginePackages, ...(outerPackages[unit] ?? [])]
  return allowed.some((name) => specifier === name || specifier.startsWith(`${name}/`))
    ? null
    : `imports ${specifier}: of packages, ${unit} may import ${allowed.join(', ')}`
}

/** The folder of `src/` in which the file stands, or the file's own name where it stands in none. */
function unitOf(path: string): string {
  // The entry points that need Node.
  if (/^src\/entries\/(host|maelstrom)\.ts$/.test(path)) return 'host'
  if (path.startsWith('src/learn/grading/')) return 'learn/grading'
  return path.split('/')[1] ?? ''
}

/** The protocol or system that a file belongs to. */
function nameOf(path: string): string {
  return (path.split('/')[2] ?? '').replace(/\.ts$/, '')
}
