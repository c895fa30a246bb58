// Traversal and scope analysis of ESTree syntax trees.

type ChildField =
  | 'argument'
  | 'body'
  | 'callee'
  | 'init'
  | 'object'
  | 'key'
  | 'left'
  | 'meta'
  | 'property'
  | 'right'
  | 'source'
  | 'value'
type Flag =
  | 'async'
  | 'await'
  | 'computed'
  | 'delegate'
  | 'generator'
  | 'method'
  | 'shorthand'
  | 'static'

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
  readonly params: readonly SyntaxNode[]
  readonly arguments: readonly SyntaxNode[]
}

/** Returns a node's direct children in source order. */
export function getChildren(node: SyntaxNode): SyntaxNode[] {
  if (node.shorthand) return [node.value]
  const children: SyntaxNode[] = []
  for (const child of Object.values(node))
    if (Array.isArray(child)) {
      for (const item of child) if (item !== null) children.push(item)
    } else if (typeof child?.type === 'string') children.push(child)
  return children.filter(({ type }) => type !== 'TemplateElement').sort((a, b) => a.start - b.start)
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

const BLOCK_SCOPE_TYPES =
  /^(BlockStatement|For(In|Of)?Statement|SwitchStatement|CatchClause|ClassExpression)$/

/** Returns the identifiers that refer to variables that the file does not declare. */
export function findFreeVariables(program: SyntaxNode): Set<SyntaxNode> {
  const used: [SyntaxNode, Scope][] = []
  const visit = (node: SyntaxNode, outer: Scope): void => {
    const { type } = node
    const isVarScope = isFunction(node) || type === 'StaticBlock'
    const scope =
      isVarScope || BLOCK_SCOPE_TYPES.test(type)
        ? { names: new Set<string>(), outer, isVarScope }
        : outer
    const children = getChildren(node)
    if (type === 'VariableDeclaration')
      for (const { id } of children) declare(id, node.kind === 'var' ? findVarScope(scope) : scope)
    else if (type === 'FunctionDeclaration') declare(node.id, findVarScope(outer))
    else if (type !== 'VariableDeclarator') declare(node.id ?? node.param, scope)
    if (isFunction(node)) for (const param of node.params) declare(param, scope)
    for (const child of children)
      if (child.type === 'Identifier') {
        if (isVariable(child, node)) used.push([child, scope])
      } else if (type !== 'WithStatement' || child !== node.body) visit(child, scope)
  }
  visit(program, { names: new Set(), outer: null, isVarScope: true })
  return new Set(used.filter(([{ name }, scope]) => !isDeclared(name, scope)).map(([node]) => node))
}

function findVarScope(scope: Scope): Scope {
  return scope.isVarScope ? scope : findVarScope(scope.outer!)
}

function isDeclared(name: string, scope: Scope | null): boolean {
  return scope !== null && (scope.names.has(name) || isDeclared(name, scope.outer))
}

function declare(pattern: SyntaxNode | null | undefined, scope: Scope): void {
  if (!pattern) return
  if (pattern.type === 'Identifier') scope.names.add(pattern.name)
  else if (pattern.type === 'Property') declare(pattern.value, scope)
  else if (pattern.type === 'AssignmentPattern') declare(pattern.left, scope)
  else for (const child of getChildren(pattern)) declare(child, scope)
}
