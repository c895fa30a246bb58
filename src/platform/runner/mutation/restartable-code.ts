import { redirectUserConsole } from '../loader/user-console.ts'
import { getIdentifierName } from './mutation-operators.ts'
import { isSyntaxNode, parseStatements, type SyntaxNode } from './syntax.ts'

type Exports = Readonly<Record<string, unknown>>

/**
 * Turns a bundled module into a function that evaluates it from scratch on each call. A real ES
 * module is evaluated only once, so its caches would leak from one mutant to the next.
 * @param code an ES module with a single export list at the end, as the bundler emits
 */
export async function createReloadableModule(code: string): Promise<() => Promise<Exports>> {
  redirectUserConsole()
  const imported: unknown[] = []
  let body = ''
  let offset = 0
  for (const statement of parseStatements('mutants.js', code)) {
    const { type, start, end, source, specifiers } = statement
    if (type !== 'ImportDeclaration' && type !== 'ExportNamedDeclaration') continue
    const names = specifiers as readonly SyntaxNode[]
    body += code.slice(offset, start)
    offset = end
    if (type === 'ImportDeclaration') {
      const moduleExpression = `${IMPORTS_PARAMETER}[${imported.length}]`
      imported.push(await import(/* @vite-ignore */ (source as { readonly value: string }).value))
      body += names
        .map(
          (name) => `const ${getName(name.local)} = ${moduleExpression}${getImportAccessor(name)};`,
        )
        .join(' ')
    } else
      body += `return { ${names.map(({ exported, local }) => `${getName(exported)}: ${getName(local)}`).join(', ')} }`
  }
  const run = new AsyncFunction(IMPORTS_PARAMETER, `'use strict';\n${body}${code.slice(offset)}`)
  return () => run(imported)
}

const IMPORTS_PARAMETER = 'lightconeImported'

const AsyncFunction = (async () => undefined).constructor as new (
  parameter: string,
  body: string,
) => (imported: readonly unknown[]) => Promise<Exports>

/** Returns the property access for an import specifier; empty for a namespace import. */
function getImportAccessor({ type, imported }: SyntaxNode): string {
  if (type === 'ImportNamespaceSpecifier') return ''
  return type === 'ImportDefaultSpecifier' ? '.default' : `[${JSON.stringify(getName(imported))}]`
}

/** Returns the text of an identifier or string literal. */
function getName(node: unknown): string {
  return getIdentifierName(node) ?? (isSyntaxNode(node) ? `${node.value}` : '')
}
