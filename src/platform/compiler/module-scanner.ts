import type ts from 'typescript-6'
import type { ModuleSyntax } from './module-syntax.ts'
import type { TypeScript } from './typescript.ts'

export function scanModule(ts: TypeScript, fileName: string, text: string): ModuleSyntax {
  // Append `export {}` to parse the file as a module: in a script, `await (x)` is a call.
  const file = ts.createSourceFile(fileName, `${text}\n;export {}`, ts.ScriptTarget.ESNext)
  const statements = file.statements.slice(0, -1)
  const syntax: ModuleSyntax = {
    hasImportOrExport: statements.some((statement) => isImportOrExport(ts, statement)),
    hasExportEquals: false,
    hasTopLevelAwait: false,
    hasImportMeta: false,
    hasDynamicImport: false,
    hasDecorators: false,
    hasLegacyDecorators: false,
    staticImports: [],
    importedNames: {},
  }
  // Iterate with a work list, because generated code can nest deeply enough to overflow the stack.
  const pending = statements.map((node): [ts.Node, boolean] => [node, true])
  for (const [node, isTopLevel] of pending) {
    if (isTopLevel && isAwait(ts, node)) syntax.hasTopLevelAwait = true
    if (isImportMeta(ts, node)) syntax.hasImportMeta = true
    if (ts.isDecorator(node)) syntax.hasDecorators = true
    if (hasLegacyDecorator(ts, node)) syntax.hasLegacyDecorators = true
    if (ts.isExportAssignment(node) && node.isExportEquals) syntax.hasExportEquals = true
    if (isDynamicImport(ts, node)) syntax.hasDynamicImport = true
    addImports(ts, node, syntax)
    ts.forEachChild(node, (child) => {
      pending.push([child, isTopLevel && !ts.isFunctionLike(node)])
    })
  }
  return syntax
}

export function isImportMeta(ts: TypeScript, node: ts.Node): boolean {
  return ts.isMetaProperty(node) && node.keywordToken === ts.SyntaxKind.ImportKeyword
}

export function isDynamicImport(ts: TypeScript, node: ts.Node): node is ts.CallExpression {
  return ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword
}

/** Whether a statement loads another module. */
export function hasSpecifier(
  ts: TypeScript,
  node: ts.Node,
): node is ts.ImportDeclaration | ts.ExportDeclaration {
  return (
    ts.isImportDeclaration(node) ||
    (ts.isExportDeclaration(node) && node.moduleSpecifier !== undefined)
  )
}

function isImportOrExport(ts: TypeScript, node: ts.Statement): boolean {
  if (ts.isImportDeclaration(node) || ts.isExportDeclaration(node) || ts.isExportAssignment(node))
    return true
  const modifiers = ts.canHaveModifiers(node) ? ts.getModifiers(node) : undefined
  return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) ?? false
}

function hasLegacyDecorator(ts: TypeScript, node: ts.Node): boolean {
  if (!ts.isParameter(node) && !ts.isPropertyDeclaration(node)) return false
  if (!node.modifiers?.some(ts.isDecorator)) return false
  const { DeclareKeyword, AbstractKeyword } = ts.SyntaxKind
  return (
    ts.isParameter(node) ||
    node.modifiers.some(({ kind }) => kind === DeclareKeyword || kind === AbstractKeyword)
  )
}

function isAwait(ts: TypeScript, node: ts.Node): boolean {
  if (ts.isVariableDeclarationList(node))
    return (node.flags & ts.NodeFlags.BlockScoped) === ts.NodeFlags.AwaitUsing
  return (
    ts.isAwaitExpression(node) || (ts.isForOfStatement(node) && node.awaitModifier !== undefined)
  )
}

function addImports(
  ts: TypeScript,
  node: ts.Node,
  { staticImports, importedNames }: ModuleSyntax,
): void {
  const loaded = findLoadedSpecifier(ts, node)
  if (loaded !== undefined && ts.isStringLiteralLike(loaded)) importedNames[loaded.text] = null
  if (!hasSpecifier(ts, node) || !node.moduleSpecifier || !ts.isStringLiteral(node.moduleSpecifier))
    return
  const { text } = node.moduleSpecifier
  staticImports.push(text)
  const bindings = ts.isImportDeclaration(node)
    ? node.importClause?.namedBindings
    : node.exportClause
  const isNamespace = bindings ? !('elements' in bindings) : ts.isExportDeclaration(node)
  const elements = bindings && 'elements' in bindings ? bindings.elements : []
  const known = Object.hasOwn(importedNames, text) ? importedNames[text] : []
  const names = elements.map(({ propertyName, name }) => (propertyName ?? name).text)
  importedNames[text] = isNamespace || !known ? null : [...known, ...names]
}

/** The `x` of `import(x)`, `require(x)` and `import a = require(x)`. */
function findLoadedSpecifier(ts: TypeScript, node: ts.Node): ts.Expression | undefined {
  if (ts.isExternalModuleReference(node)) return node.expression
  if (!ts.isCallExpression(node)) return undefined
  const isRequire = ts.isIdentifier(node.expression) && node.expression.text === 'require'
  return isRequire || node.expression.kind === ts.SyntaxKind.ImportKeyword
    ? node.arguments[0]
    : undefined
}
