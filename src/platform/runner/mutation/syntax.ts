import { parseSync } from 'rolldown/utils'

/**
 * A loosely typed syntax tree node (ESTree with TypeScript extensions). `type` determines which
 * fields are present.
 */
export interface SyntaxNode
  extends Readonly<
    Record<'callee' | 'property' | 'left' | 'right' | 'consequent' | 'expression', SyntaxNode>
  > {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [field: string]: unknown
}

/** Returns a file's statements, or none if it has a syntax error, which the loader reports. */
export function parseStatements(path: string, text: string): readonly SyntaxNode[] {
  const { program, errors } = parseSync(path, text)
  return errors.length > 0 ? [] : (program.body as unknown as readonly SyntaxNode[])
}

/** Returns a node's children with their field names, skipping type-only syntax. */
export function getChildren(
  node: SyntaxNode,
): { readonly field: string; readonly child: SyntaxNode }[] {
  return Object.entries(node).flatMap(([field, value]) =>
    (Array.isArray(value) ? value : [value])
      .filter((child) => isSyntaxNode(child) && !isTypeOnly(child))
      .map((child) => ({ field, child })),
  )
}

export function isSyntaxNode(value: unknown): value is SyntaxNode {
  return (
    typeof value === 'object' && value !== null && typeof (value as SyntaxNode).type === 'string'
  )
}

/**
 * Returns true for TypeScript syntax that is erased. Nodes that wrap an expression, such as
 * `x as T`, are not.
 */
function isTypeOnly(node: SyntaxNode): boolean {
  return node.type.startsWith('TS') && !isSyntaxNode(node.expression)
}
