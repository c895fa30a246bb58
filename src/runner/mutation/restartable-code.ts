import { giveUsersTheirOwn } from '../loader/user-console.ts'
import { nameOf } from './mutation-operators.ts'
import { isSyntax, type SyntaxNode, statementsOf } from './syntax.ts'

type Exports = Readonly<Record<string, unknown>>

/**
 * Code that stands in no file, to be run from its beginning as often as wanted. Modules are only ever run once, and what they keep
 * for later, such as what they have worked out before, would be that of another mutant.
 * @param code an ES module that exports by a list at its end, as packed code does
 */
export async function restartableCode(code: string): Promise<() => Promise<Exports>> {
  giveUsersTheirOwn()
  const imported: unknown[] = []
  let [body, at] = ['', 0]
  for (const statement of statementsOf('mutants.js', code)) {
    const { type, start, end, source, specifiers } = statement
    if (type !== 'ImportDeclaration' && type !== 'ExportNamedDeclaration') continue
    const names = specifiers as readonly SyntaxNode[]
    body += code.slice(at, start)
    at = end
    if (type === 'ImportDeclaration') {
      const place = `${importedModules}[${imported.length}]`
      imported.push(await import(/* @vite-ignore */ (source as { readonly value: string }).value))
      body += names.map((name) => `const ${text(name.local)} = ${place}${partOf(name)};`).join(' ')
    } else
      body += `return { ${names.map(({ exported, local }) => `${text(exported)}: ${text(local)}`).join(', ')} }`
  }
  const run = new AsyncFunction(importedModules, `'use strict';\n${body}${code.slice(at)}`)
  return () => run(imported)
}

const importedModules = 'lightconeImported'

const AsyncFunction = (async () => undefined).constructor as new (
  parameter: string,
  body: string,
) => (imported: readonly unknown[]) => Promise<Exports>

/** What of a module an import takes; nothing for all of it. */
function partOf({ type, imported }: SyntaxNode): string {
  if (type === 'ImportNamespaceSpecifier') return ''
  return type === 'ImportDefaultSpecifier' ? '.default' : `[${JSON.stringify(text(imported))}]`
}

/** A name, be it written as one or as a string. */
function text(node: unknown): string {
  return nameOf(node) ?? (isSyntax(node) ? `${node.value}` : '')
}
