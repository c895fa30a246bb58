// Traversal and scope analysis of ESTree syntax trees.

type ChildField =
  | 'argument'
  | 'body'
  | 'callee'
  | 'expression'
  | 'init'
  | 'object'
  | 'key'
  | 'left'
  | 'local'
  | 'tag'
  | 'meta'
  | 'property'
  | 'right'
  | 'source'
  | 'value'
type Flag =
  'async' | 'await' | 'computed' | 'delegate' | 'generator' | 'method' | 'shorthand' | 'static'

/** An ESTree node, typed with the fields of all node types. `type` determines which are present. */
export interface SyntaxNode
  extends Readonly<Record<ChildField, SyntaxNode>>,
    Readonly<Record<Flag, boolean>> {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly name: string
  readonly kind?: string
  readonly operator?: string
  readonly directive?: string
  readonly id?: SyntaxNode | null
  readonly label?: SyntaxNode | null
  readonly param?: SyntaxNode | null
  readonly declaration?: SyntaxNode | null
  readonly imported?: SyntaxNode
  readonly exported?: SyntaxNode | null
  readonly specifiers?: readonly SyntaxNode[]
  readonly expressions: readonly SyntaxNode[]
  readonly params: readonly SyntaxNode[]
  readonly arguments: readonly SyntaxNode[]
}

/** Returns a node's direct children in source order. */
export function getChildren(node: SyntaxNode): readonly SyntaxNode[] {
  // Nodes have many shapes, so reading their fields by name is much faster than enumerating them.
  switch (node.type) {
    case 'Identifier':
    case 'Literal':
    case 'ThisExpression':
      return []
    case 'MemberExpression':
      return [node.object, node.property]
    case 'CallExpression':
      return [node.callee, ...node.arguments]
    case 'ExpressionStatement':
      return [node.expression]
    case 'AssignmentExpression':
    case 'BinaryExpression':
    case 'LogicalExpression':
      return [node.left, node.right]
    case 'Property':
      return node.shorthand ? [node.value] : [node.key, node.value]
    case 'TemplateLiteral':
      return node.expressions
    default:
      return findChildren(node)
  }
}

function findChildren(node: SyntaxNode): SyntaxNode[] {
  const children: SyntaxNode[] = []
  for (const child of Object.values(node)) {
    if (typeof child !== 'object' || child === null) continue
    if (!Array.isArray(child)) children.push(child)
    else for (const item of child) if (item !== null) children.push(item)
  }
  const isSorted = children.every(
    (child, index) => index === 0 || children[index - 1]!.start <= child.start,
  )
  return isSorted ? children : children.sort((a, b) => a.start - b.start)
}

export function isFunction({ type }: SyntaxNode): boolean {
  return (
    type === 'FunctionDeclaration' ||
    type === 'FunctionExpression' ||
    type === 'ArrowFunctionExpression'
  )
}

/**
 * Returns true if a function contains a matching node. Descends into arrow functions but not other
 * functions.
 */
export function containsNode(node: SyntaxNode, matches: (node: SyntaxNode) => boolean): boolean {
  return getChildren(node).some(
    (child) =>
      matches(child) || (!child.type.startsWith('Function') && containsNode(child, matches)),
  )
}

/** Returns true if an identifier refers to a variable rather than a property or label. */
export function isVariable(node: SyntaxNode, parent: SyntaxNode): boolean {
  if (parent.type === 'MetaProperty' || parent.label === node) return false
  return parent.computed || parent.shorthand || (parent.key !== node && parent.property !== node)
}

interface Scope {
  readonly names: Set<string>
  readonly outer: Scope | null
  readonly isVarScope: boolean
}

/**
 * Returns the identifiers that refer to variables that the file does not declare, or imports.
 * @param isModule whether a function in a block is visible only there, as in strict mode
 */
export function findFreeVariables(program: SyntaxNode, isModule: boolean): Set<SyntaxNode> {
  const used: [SyntaxNode, Scope][] = []
  const visit = (node: SyntaxNode, parent: SyntaxNode, outer: Scope): void => {
    const { type } = node
    if (type === 'Identifier') {
      if (isVariable(node, parent)) used.push([node, outer])
      return
    }
    const scope = enterScope(node, parent, outer, isModule)
    for (const child of getChildren(node)) {
      if (type === 'WithStatement' && child === node.body) continue
      visit(child, node, type === 'SwitchStatement' && child.type !== 'SwitchCase' ? outer : scope)
    }
  }
  visit(program, program, createScope(null, true))
  const free = new Set<SyntaxNode>()
  for (const [node, scope] of used) if (!isDeclared(node.name, scope)) free.add(node)
  return free
}

/** Declares the variables of a node, and returns the scope of its children. */
function enterScope(node: SyntaxNode, parent: SyntaxNode, outer: Scope, isModule: boolean): Scope {
  switch (node.type) {
    case 'VariableDeclaration':
    case 'ClassDeclaration':
      addDeclaredNames(node, (node.kind === 'var' ? findVarScope(outer) : outer).names)
      return outer
    case 'FunctionDeclaration':
      addDeclaredNames(node, (isModule ? outer : findVarScope(outer)).names)
      return createScope(outer, true, node.params)
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
      return createScope(outer, true, [node.id, ...node.params])
    case 'ClassExpression':
    case 'CatchClause':
      return createScope(outer, false, [node.id ?? node.param])
    case 'StaticBlock':
      return createScope(outer, true)
    case 'BlockStatement':
      return createScope(outer, isFunction(parent))
    case 'ForStatement':
    case 'ForInStatement':
    case 'ForOfStatement':
    case 'SwitchStatement':
      return createScope(outer, false)
    default:
      return outer
  }
}

function createScope(
  outer: Scope | null,
  isVarScope: boolean,
  patterns: readonly SyntaxNode['id'][] = [],
): Scope {
  const names = new Set<string>()
  for (const pattern of patterns) addDeclaredNames(pattern, names)
  return { names, outer, isVarScope }
}

function findVarScope(scope: Scope): Scope {
  return scope.isVarScope ? scope : findVarScope(scope.outer!)
}

function isDeclared(name: string, scope: Scope | null): boolean {
  return scope !== null && (scope.names.has(name) || isDeclared(name, scope.outer))
}

/** Adds the variables that a declaration or a pattern binds to `names`. */
export function addDeclaredNames(node: SyntaxNode | null | undefined, names: Set<string>): void {
  if (!node) return
  if (node.type === 'Identifier') names.add(node.name)
  else if (node.type === 'Property') addDeclaredNames(node.value, names)
  else if (node.type === 'AssignmentPattern') addDeclaredNames(node.left, names)
  else if ('id' in node) addDeclaredNames(node.id, names)
  else for (const child of getChildren(node)) addDeclaredNames(child, names)
}
