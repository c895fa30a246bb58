import { parseSync } from 'rolldown/utils'

/**
 * A node of the syntax tree (ESTree with TypeScript's additions), as loosely typed as a tree walk
 * needs it.
 */
export interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [field: string]: unknown
}

/**
 * One file, parsed: rules look at the tree, so that comments, strings and regular expressions can't
 * mislead them.
 */
export interface Source {
  /** From the root of the project, with forward slashes. */
  readonly path: string
  readonly text: string
  /** Every node below the program, parents first. */
  readonly nodes: readonly SyntaxNode[]
  readonly comments: readonly { readonly text: string; readonly start: number }[]
}

/** A rule violation: its location, and what to do instead. */
export type RuleViolation = string

/** @throws Error when the text is not TypeScript. */
export function parseSource(path: string, text: string): Source {
  const { program, comments, errors } = parseSync(path, text, { sourceType: 'module' })
  if (errors.length > 0)
    throw new Error(`${path} does not parse: ${errors.map((e) => e.message).join('; ')}`)
  const nodes: SyntaxNode[] = []
  collect(program, nodes)
  return {
    path,
    text,
    nodes,
    comments: comments.map(({ value, start }) => ({ text: value, start })),
  }
}

/** Prefixes a message with the file and line of offset `start`. */
export function formatViolation(source: Source, start: number, message: string): RuleViolation {
  const line = source.text.slice(0, start).split('\n').length
  return `${source.path}:${line} ${message}`
}

/** The placeholder specifier of an `import(…)` with a computed path. */
export const computed = 'a computed path'

/** Lists a file's imports and re-exports, including `import()` expressions and types. */
export function listImports(source: Source): { specifier: string; start: number }[] {
  return source.nodes.flatMap((node) => {
    const origin =
      node.type === 'TSImportType' || importNodeTypes.has(node.type)
        ? (node.source ?? node.argument)
        : undefined
    return isNode(origin)
      ? [{ specifier: String(origin.value ?? computed), start: node.start }]
      : []
  })
}

/**
 * Lists the identifiers that refer to a variable or a type, excluding property names and labels.
 */
export function listReferences(source: Source): { name: string; start: number }[] {
  const names = new Set<unknown>()
  for (const node of source.nodes) {
    for (const field of nameFields[node.type] ?? [])
      if (node.computed !== true) names.add(node[field])
    if (node.type === 'ExportNamedDeclaration' && node.source && Array.isArray(node.specifiers))
      for (const { local } of node.specifiers.filter(isNode)) names.add(local)
  }
  return source.nodes.flatMap((node) =>
    node.type === 'Identifier' && !names.has(node)
      ? [{ name: String(node.name), start: node.start }]
      : [],
  )
}

/** Names that the file itself declares or imports, in whatever scope. */
export function listDeclaredNames(source: Source): Set<string> {
  const declared = new Set<string>()
  const bind = (pattern: unknown): void => {
    if (Array.isArray(pattern)) pattern.forEach(bind)
    else if (isNode(pattern)) {
      if (pattern.type === 'Identifier') declared.add(String(pattern.name))
      else for (const field of patternParts[pattern.type] ?? []) bind(pattern[field])
    }
  }
  for (const node of source.nodes) {
    bind(node.params ?? node.parameters ?? node.param)
    if (/Declarat(ion|or)$|Class|Function/.test(node.type)) bind(node.id)
    if (/^Import.*Specifier$/.test(node.type)) bind(node.local)
  }
  return declared
}

/** Whether a value found in a field of the tree is a node. */
export function isNode(value: unknown): value is SyntaxNode {
  return (
    typeof value === 'object' && value !== null && 'type' in value && typeof value.type === 'string'
  )
}

const importNodeTypes = new Set([
  'ImportDeclaration',
  'ImportExpression',
  'ExportAllDeclaration',
  'ExportNamedDeclaration',
])

/** Fields that hold a bare name rather than a reference, unless computed. */
const nameFields: Readonly<Record<string, readonly string[]>> = {
  MemberExpression: ['property'],
  Property: ['key'],
  PropertyDefinition: ['key'],
  MethodDefinition: ['key'],
  AccessorProperty: ['key'],
  TSPropertySignature: ['key'],
  TSMethodSignature: ['key'],
  TSQualifiedName: ['right'],
  TSNamedTupleMember: ['label'],
  ImportSpecifier: ['imported'],
  ExportSpecifier: ['exported'],
  ExportAllDeclaration: ['exported'],
  LabeledStatement: ['label'],
  BreakStatement: ['label'],
  ContinueStatement: ['label'],
  MetaProperty: ['meta', 'property'],
}

/** The fields that hold the sub-patterns of a destructuring pattern. */
const patternParts: Readonly<Record<string, readonly string[]>> = {
  ObjectPattern: ['properties'],
  Property: ['value'],
  ArrayPattern: ['elements'],
  AssignmentPattern: ['left'],
  RestElement: ['argument'],
}

function collect(value: unknown, nodes: SyntaxNode[]): void {
  if (Array.isArray(value)) {
    for (const item of value) collect(item, nodes)
  } else if (isNode(value)) {
    nodes.push(value)
    for (const field of Object.keys(value)) collect(value[field], nodes)
  }
}
