import { parseSync } from 'rolldown/utils'

/** A node of the syntax tree (ESTree with TypeScript's additions), as loosely typed as a tree walk needs it. */
export interface SyntaxNode {
  readonly type: string
  readonly start: number
  readonly end: number
  readonly [field: string]: unknown
}

/** The statements of a file; none of one that does not parse, which its loader complains of. */
export function statementsOf(path: string, text: string): readonly SyntaxNode[] {
  const { program, errors } = parseSync(path, text)
  return errors.length > 0 ? [] : (program.body as unknown as readonly SyntaxNode[])
}

/** What a node consists of, with the field that it stands in; types, which do nothing, are left out. */
export function partsOf(node: SyntaxNode): { readonly field: string; readonly part: SyntaxNode }[] {
  return Object.entries(node).flatMap(([field, value]) =>
    (Array.isArray(value) ? value : [value])
      .filter((part) => isSyntax(part) && !isOfTypes(part))
      .map((part) => ({ field, part })),
  )
}

export function isSyntax(value: unknown): value is SyntaxNode {
  return typeof value === 'object' && value !== null && typeof (value as SyntaxNode).type === 'string'
}

/** Whether it is gone when the code runs: all of TypeScript's own but what has an expression in it, such as `x as T`. */
function isOfTypes(node: SyntaxNode): boolean {
  return node.type.startsWith('TS') && !isSyntax(node.expression)
}
