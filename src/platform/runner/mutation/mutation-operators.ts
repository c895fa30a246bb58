import { isSyntaxNode, type SyntaxNode } from './syntax.ts'

/** The mutations that apply to one syntax node. */
export interface Mutations {
  /** Expressions and properties are replaced; statements are removed. */
  readonly form: 'expression' | 'statement' | 'property'
  readonly replacements: readonly string[]
}

/**
 * A node's position in the syntax tree: its parent, the parent's field that holds it, and the
 * parent's own path.
 */
export interface SyntaxPath {
  readonly parent: SyntaxNode
  readonly field: string
  readonly parentPath: SyntaxPath | null
}

/** The replacement text for a removed statement or call. */
export const REMOVED = 'undefined'

/**
 * Returns the mutations of a node, modelled on typical protocol bugs. Omits subsumed ones: a
 * condition that is replaced by `true` and `false` is not also negated.
 */
export function findMutations(
  node: SyntaxNode,
  path: SyntaxPath,
  source: string,
): Mutations | null {
  const { parent, field } = path
  const getText = (part: unknown) => {
    const { start, end } = part as SyntaxNode
    return source.slice(start, end)
  }
  const isCondition = field === 'test'
  const replacements = isCondition ? getConstantConditions(parent) : []
  switch (node.type) {
    case 'ExpressionStatement':
      return isNoteCall(node.expression) ? null : { form: 'statement', replacements: [REMOVED] }
    case 'Property':
      return getIdentifierName(node.key) === 'persistent'
        ? mutatePersistentFields(node.value as SyntaxNode, getText)
        : null
    case 'BinaryExpression': {
      const { operator, left, right } = node as SyntaxNode & { readonly operator: string }
      const mutated =
        COMPARISON_MUTATIONS[operator] ??
        (isStringExpression(left) || isStringExpression(right)
          ? undefined
          : ARITHMETIC_MUTATIONS[operator])
      if (mutated !== undefined && !(isCondition && isEqualityOperator(operator)))
        replacements.push(`${getText(left)} ${mutated} ${getText(right)}`)
      break
    }
    case 'LogicalExpression':
      replacements.push(getText(node.left), getText(node.right))
      break
    case 'UnaryExpression':
      if (node.operator === '!' && !isCondition) replacements.push(getText(node.argument))
      break
    case 'Literal':
      if (typeof node.value === 'boolean' && !isCondition) replacements.push(`${!node.value}`)
      break
    case 'AssignmentExpression': {
      const mutated = ASSIGNMENT_MUTATIONS[node.operator as string]
      if (mutated !== undefined)
        replacements.push(`${getText(node.left)} ${mutated} ${getText(node.right)}`)
      if (isHandlerBody(path)) replacements.push(REMOVED)
      break
    }
    case 'CallExpression':
      // A call inside an optional chain such as `log?.filter(f).length` cannot be wrapped without
      // breaking the short circuit.
      if (!isInsideOptionalChain(path)) replacements.push(...mutateCall(node, getText))
      if (isHandlerBody(path) && !isNoteCall(node)) replacements.push(REMOVED)
      break
  }
  const changed = replacements.filter((mutated) => mutated !== getText(node))
  return changed.length === 0 ? null : { form: 'expression', replacements: changed }
}

const COMPARISON_MUTATIONS: Readonly<Record<string, string>> = {
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '===': '!==',
  '!==': '===',
  '==': '!=',
  '!=': '==',
}

const ARITHMETIC_MUTATIONS: Readonly<Record<string, string>> = {
  '+': '-',
  '-': '+',
  '*': '/',
  '/': '*',
}

const ASSIGNMENT_MUTATIONS: Readonly<Record<string, string>> = {
  '??=': '=',
  '||=': '=',
  '&&=': '=',
  '+=': '-=',
  '-=': '+=',
}

/** Loop conditions are not replaced by `true`, which would only trigger the watchdog. */
function getConstantConditions({ type }: SyntaxNode): string[] {
  if (type === 'IfStatement' || type === 'ConditionalExpression') return ['true', 'false']
  return type === 'WhileStatement' || type === 'ForStatement' ? ['false'] : []
}

function isEqualityOperator(operator: string): boolean {
  return /^[!=]==?$/.test(operator)
}

/** Replaces `Math.max(a, b)` by one argument, swaps `every` and `some`, and removes `filter`. */
function mutateCall(node: SyntaxNode, getText: (part: unknown) => string): string[] {
  const { callee } = node
  const args = node.arguments as readonly SyntaxNode[]
  if (callee.type !== 'MemberExpression' || callee.computed === true) return []
  const name = getIdentifierName(callee.property)
  if (getIdentifierName(callee.object) === 'Math' && (name === 'max' || name === 'min'))
    return args.length < 2 || args.some(({ type }) => type === 'SpreadElement')
      ? []
      : args.map(getText)
  if (name === 'filter') return [getText(callee.object)]
  const mutated = name === 'every' ? 'some' : name === 'some' ? 'every' : null
  if (mutated === null) return []
  const { start, end } = callee.property
  const rest = getText({ start: end, end: node.end })
  return [`${getText({ start: node.start, end: start })}${mutated}${rest}`]
}

/**
 * Mutates a node's `persistent` list (the fields that survive a crash): one mutation per field,
 * each omitting that field.
 */
function mutatePersistentFields(
  { type, elements }: SyntaxNode,
  getText: (part: unknown) => string,
): Mutations | null {
  if (type !== 'ArrayExpression') return null
  const fields = (elements as readonly unknown[]).map(getText)
  const replacements = fields.map(
    (omitted) => `persistent: [${fields.filter((field) => field !== omitted).join(', ')}]`,
  )
  return replacements.length === 0 ? null : { form: 'property', replacements }
}

function isInsideOptionalChain({ field, parentPath }: SyntaxPath): boolean {
  if (field !== 'object' && field !== 'callee') return false
  return (
    parentPath !== null &&
    (parentPath.parent.type === 'ChainExpression' || isInsideOptionalChain(parentPath))
  )
}

/**
 * Returns true for the expression body of a handler, as in `boot: (_state, ctx) => ctx.after(…)`.
 */
function isHandlerBody({ parent, field, parentPath }: SyntaxPath): boolean {
  return (
    parent.type === 'ArrowFunctionExpression' && field === 'body' && parentPath?.field === 'value'
  )
}

/** `ctx.note(…)` only annotates the trace, so it is not mutated. */
function isNoteCall({ callee }: SyntaxNode): boolean {
  return isSyntaxNode(callee) && getIdentifierName(callee.property) === 'note'
}

/** Returns true for an `if` whose body has only `ctx.note(…)` calls. */
export function isNoteOnlyIf({ type, consequent, alternate }: SyntaxNode): boolean {
  if (type !== 'IfStatement' || alternate) return false
  const { type: form, expression, body } = consequent
  const expressions =
    form === 'BlockStatement'
      ? (body as readonly SyntaxNode[]).map((item) => item.expression)
      : [expression]
  return expressions.every((item) => isSyntaxNode(item) && isNoteCall(item))
}

function isStringExpression({ type, value, left, right }: SyntaxNode): boolean {
  if (type === 'BinaryExpression') return isStringExpression(left) || isStringExpression(right)
  return type === 'TemplateLiteral' || (type === 'Literal' && typeof value === 'string')
}

export function getIdentifierName(node: unknown): string | null {
  return isSyntaxNode(node) && typeof node.name === 'string' ? node.name : null
}
