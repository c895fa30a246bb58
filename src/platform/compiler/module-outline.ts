// Reads what a file imports and exports without running it. TypeScript's parser recovers from
// errors, so a file that does not compile has an outline too.

import type ts from 'typescript-6'
import { withCache } from './cache.ts'
import { readSource } from './compile.ts'
import { hasSpecifier, scanModule } from './module-scanner.ts'
import { type TypeScript, withTypeScript } from './typescript.ts'

export interface ModuleOutline {
  /** The specifiers of all its imports, including `require()`, `import()` and those of types. */
  readonly allImports: readonly string[]
  /** The specifiers of the `import` statements that remain when types are erased. */
  readonly valueImports: readonly string[]
  /** The functions and methods that it calls. An imported one has its exported name. */
  readonly calledNames: readonly string[]
  readonly defaultExport: DefaultExport | null
}

/** For a variable, this describes its initial value. A `copy` is an object literal with a spread. */
export type DefaultExport = Readonly<
  | { type: 'call'; name: string }
  | { type: 'copy'; keys: readonly string[] }
  | { type: 'imported' | 'other' }
>

export function readOutline(path: string): ModuleOutline {
  return withCache(`${path}\noutline`, (inputs) =>
    withTypeScript((ts) => new OutlineReader(ts, path, readSource(path, inputs)).read()),
  ).value
}

class OutlineReader {
  private readonly ts: TypeScript
  private readonly file: ts.SourceFile
  private readonly nodes: ts.Node[]
  /** The exported name of each imported binding. */
  private readonly importedNames = new Map<string, string>()
  /** The initial value of each top-level variable. */
  private readonly variables = new Map<string, ts.Expression>()

  constructor(ts: TypeScript, path: string, text: string) {
    this.ts = ts
    this.file = ts.createSourceFile(path, text, ts.ScriptTarget.ESNext, true)
    this.nodes = [this.file]
    for (const node of this.nodes) {
      ts.forEachChild(node, (child) => {
        this.nodes.push(child)
      })
      if (ts.isImportSpecifier(node))
        this.importedNames.set(node.name.text, (node.propertyName ?? node.name).text)
      if (ts.isImportClause(node) && node.name)
        this.importedNames.set(node.name.text, node.name.text)
    }
    for (const { declarationList } of this.file.statements.filter(ts.isVariableStatement))
      for (const { name, initializer } of declarationList.declarations)
        if (ts.isIdentifier(name) && initializer) this.variables.set(name.text, initializer)
  }

  read(): ModuleOutline {
    const { ts, file, nodes } = this
    return {
      allImports: Object.keys(scanModule(ts, file.fileName, file.text).importedNames),
      valueImports: file.statements.flatMap((statement) => this.findValueImport(statement) ?? []),
      calledNames: [
        ...new Set(nodes.filter(ts.isCallExpression).map((call) => this.getCalledName(call))),
      ],
      defaultExport: nodes.flatMap((node) => this.findDefaultExport(node) ?? [])[0] ?? null,
    }
  }

  private findValueImport(statement: ts.Statement): string | null {
    const { ts } = this
    if (!hasSpecifier(ts, statement)) return null
    const specifier = statement.moduleSpecifier!
    const clause = ts.isImportDeclaration(statement) ? statement.importClause : statement
    return ts.isStringLiteral(specifier) && !clause?.isTypeOnly ? specifier.text : null
  }

  private getCalledName({ expression }: ts.CallExpression): string {
    const { ts } = this
    if (ts.isPropertyAccessExpression(expression)) return expression.name.text
    return ts.isIdentifier(expression)
      ? (this.importedNames.get(expression.text) ?? expression.text)
      : ''
  }

  private findDefaultExport(node: ts.Node): DefaultExport | null {
    const { ts } = this
    if (ts.isExportAssignment(node)) return this.describe(node.expression)
    if (ts.isExportSpecifier(node) && node.name.text === 'default')
      return node.parent.parent.moduleSpecifier
        ? { type: 'imported' }
        : this.describe(node.propertyName ?? node.name)
    if (
      ts.isPropertyAccessExpression(node) &&
      node.name.text === 'exports' &&
      node.expression.getText() === 'module'
    )
      return ts.isBinaryExpression(node.parent)
        ? this.describe(node.parent.right)
        : { type: 'other' }
    // The modifier of a function or a class.
    return node.kind === ts.SyntaxKind.DefaultKeyword ? { type: 'other' } : null
  }

  /** @param followed The variables that led here, which may form a cycle. */
  private describe(value: ts.Expression, followed: readonly string[] = []): DefaultExport {
    const { ts } = this
    if (
      ts.isParenthesizedExpression(value) ||
      ts.isAssertionExpression(value) ||
      ts.isSatisfiesExpression(value) ||
      ts.isAwaitExpression(value)
    )
      return this.describe(value.expression, followed)
    if (ts.isCallExpression(value)) return { type: 'call', name: this.getCalledName(value) }
    if (ts.isObjectLiteralExpression(value) && value.properties.some(ts.isSpreadAssignment))
      return {
        type: 'copy',
        keys: value.properties.flatMap(({ name }) => (name && 'text' in name ? name.text : [])),
      }
    if (!ts.isIdentifier(value) || followed.includes(value.text)) return { type: 'other' }
    const initializer = this.variables.get(value.text)
    if (initializer) return this.describe(initializer, [...followed, value.text])
    return { type: this.importedNames.has(value.text) ? 'imported' : 'other' }
  }
}
