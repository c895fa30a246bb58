import {
  formatViolation,
  isNode,
  listDeclaredNames,
  listReferences,
  type RuleViolation,
  type Source,
  type SyntaxNode,
} from './syntax.ts'

/** The one file that must name the ambient functions, in order to trap them. */
export const ambientGuard = 'src/simulator/simulation/determinism-guard.ts'

/** Globals that would leak wall-clock time, randomness or the host into a run. */
const ambientGlobals: Readonly<Record<string, string>> = {
  ...mapToAlternative('virtual time (`ctx.now`, `ctx.after`)', [
    'Date',
    'Temporal',
    'setTimeout',
    'setInterval',
    'setImmediate',
    'clearTimeout',
    'clearInterval',
    'clearImmediate',
    'queueMicrotask',
    'requestAnimationFrame',
    'requestIdleCallback',
  ]),
  ...mapToAlternative('a labelled random stream', ['crypto', 'webcrypto', 'Crypto']),
  ...mapToAlternative('generators, which run synchronously', [
    'Promise',
    'PromiseLike',
    'AsyncGenerator',
    'AsyncIterable',
    'AsyncIterator',
    'AsyncIterableIterator',
  ]),
  ...mapToAlternative('code unit comparison and plain formatting', ['Intl']),
  ...mapToAlternative('what the garbage collector cannot disturb', [
    'WeakRef',
    'FinalizationRegistry',
  ]),
  ...mapToAlternative('one thread', [
    'Atomics',
    'SharedArrayBuffer',
    'Worker',
    'MessageChannel',
    'BroadcastChannel',
  ]),
  ...mapToAlternative('what the engine is handed by its caller', [
    'globalThis',
    'console',
    'eval',
    'Buffer',
    'require',
    'localStorage',
    'sessionStorage',
    'indexedDB',
    'navigator',
    'XMLHttpRequest',
    'WebSocket',
    'EventSource',
    'HTMLElement',
  ]),
}

/** Host globals whose names are also common words. A file may use one that it declares itself. */
const hostGlobals = new Set([
  ...['performance', 'process', 'global', 'module', 'fetch', 'structuredClone'],
  ...[
    'window',
    'self',
    'document',
    'location',
    'history',
    'screen',
    'alert',
    'addEventListener',
    'postMessage',
  ],
])

/** The part of `Math` that the language specifies to the last bit. */
const exactMath = new Set([
  ...[
    'abs',
    'ceil',
    'clz32',
    'floor',
    'fround',
    'imul',
    'max',
    'min',
    'round',
    'sign',
    'sqrt',
    'trunc',
  ],
  ...['E', 'LN10', 'LN2', 'LOG10E', 'LOG2E', 'PI', 'SQRT1_2', 'SQRT2'],
])

/** Finds features whose results may differ between runs, JavaScript engines or locales. */
export function findEngineViolations(source: Source): RuleViolation[] {
  return [
    ...findGlobalViolations(source),
    ...findMathViolations(source),
    ...findSyntaxViolations(source),
  ]
}

function findGlobalViolations(source: Source): RuleViolation[] {
  if (source.path === ambientGuard) return []
  const declared = listDeclaredNames(source)
  return listReferences(source).flatMap(({ name, start }) => {
    // State may contain dates, which have to be copied.
    if (name === 'Date' && source.path === 'src/simulator/data/dates.ts') return []
    const alternative = Object.hasOwn(ambientGlobals, name) ? ambientGlobals[name] : undefined
    if (alternative !== undefined)
      return [formatViolation(source, start, `names \`${name}\`; use ${alternative}`)]
    return hostGlobals.has(name) && !declared.has(name)
      ? [formatViolation(source, start, `names \`${name}\`, which not every host has`)]
      : []
  })
}

function findMathViolations(source: Source): RuleViolation[] {
  if (source.path === ambientGuard) return []
  const exact = new Set<unknown>()
  for (const node of source.nodes)
    if (node.type === 'MemberExpression' && isExactMath(node)) exact.add(node.object)
  return source.nodes.flatMap((node) =>
    node.type === 'Identifier' && node.name === 'Math' && !exact.has(node)
      ? [
          formatViolation(
            source,
            node.start,
            `takes more of \`Math\` than ${[...exactMath].slice(0, 12).join(', ')}`,
          ),
        ]
      : [],
  )
}

function isExactMath(member: SyntaxNode): boolean {
  const { object, property } = member
  return (
    isNode(object) &&
    object.name === 'Math' &&
    isNode(property) &&
    !member.computed &&
    exactMath.has(`${property.name}`)
  )
}

function findSyntaxViolations(source: Source): RuleViolation[] {
  return source.nodes.flatMap((node) => {
    const message = describeForbiddenSyntax(node)
    return message === null ? [] : [formatViolation(source, node.start, message)]
  })
}

function describeForbiddenSyntax(node: SyntaxNode): string | null {
  if (node.async === true) return 'has an `async` function; the engine is synchronous'
  if (node.type === 'AwaitExpression' || node.await === true || node.kind === 'await using')
    return 'has an `await`; the engine is synchronous'
  if (node.type === 'ImportExpression') return 'has a dynamic `import()`; the engine is synchronous'
  if (node.type === 'MetaProperty' && isNode(node.meta) && node.meta.name === 'import')
    return 'names `import.meta`, which differs between hosts'
  if (node.operator === '**' || node.operator === '**=')
    return 'has the operator `**`, whose result differs between engines'
  const name = findLocaleMethod(node.property) ?? findLocaleMethod(node.key)
  return name === null ? null : `calls \`${name}\`, whose result depends on the locale`
}

function findLocaleMethod(property: unknown): string | null {
  const name = isNode(property) ? `${property.name ?? property.value}` : ''
  return /^(localeCompare|toLocale\w*)$/.test(name) ? name : null
}

function mapToAlternative(alternative: string, names: readonly string[]): Record<string, string> {
  return Object.fromEntries(names.map((name) => [name, alternative]))
}
