// TypeScript's CommonJS output already has live bindings and hoisted function exports. These
// transformers add the remaining ES module semantics, so that a module can run as a function body.
// The loader provides the `$lc…` and `$meta` variables.
import type ts from 'typescript-6'
import { hasSpecifier, isDynamicImport, isImportMeta } from './module-scanner.ts'
import type { TypeScript } from './typescript.ts'

export type Transformer = ts.TransformerFactory<ts.SourceFile>

/** Rewrites `import(x)` to `$lcImport(x)`, and `import.meta` to `$meta()`. */
export function replaceImportExpressions(ts: TypeScript): Transformer {
  return (context) => {
    const { createCallExpression, createIdentifier } = context.factory
    const visit = (original: ts.Node): ts.Node => {
      const node = ts.visitEachChild(original, visit, context)
      const call = (name: string, args: readonly ts.Expression[]) =>
        ts.setTextRange(createCallExpression(createIdentifier(name), undefined, args), node)
      if (isImportMeta(ts, node)) return call('$meta', [])
      return isDynamicImport(ts, node) ? call('$lcImport', node.arguments.slice(0, 1)) : node
    }
    return (file) => ts.visitEachChild(file, visit, context)
  }
}

/** Moves imports above all other statements, because an ES module evaluates them first. */
export function hoistImports(ts: TypeScript): Transformer {
  return ({ factory }) =>
    (file) => {
      const imports = file.statements.filter((statement) => hasSpecifier(ts, statement))
      if (imports.every((statement, index) => file.statements[index] === statement)) return file
      const others = file.statements.filter((statement) => !hasSpecifier(ts, statement))
      return factory.updateSourceFile(file, [...imports, ...others])
    }
}

/**
 * Runs after TypeScript's own transformers, and undoes `esModuleInterop` for `import * as x`: the
 * generated `__importStar(require(…))` becomes `require(…)`, whose result may be called.
 */
export function unwrapNamespaceImports(ts: TypeScript): Transformer {
  return (context) => {
    const unwrap = (node: ts.Node): ts.Node =>
      ts.isCallExpression(node) ? node.arguments[0]! : ts.visitEachChild(node, unwrap, context)
    const visit = (statement: ts.Node): ts.Node => {
      const original = ts.getOriginalNode(statement)
      const clause = ts.isImportDeclaration(original) ? original.importClause : undefined
      const isNamespace = clause?.namedBindings?.kind === ts.SyntaxKind.NamespaceImport
      return isNamespace && !clause.name && ts.isVariableStatement(statement)
        ? unwrap(statement)
        : statement
    }
    return (file) => ts.visitEachChild(file, visit, context)
  }
}

/**
 * Runs after TypeScript's own transformers, and lets the module wait for each static import: the
 * generated `require(x)` becomes `await $lcLink(x)` or `yield x`.
 */
export function suspendAtImports(ts: TypeScript, keyword: 'await' | 'yield'): Transformer {
  return (context) => {
    const { factory } = context
    const isGenerated = (node: ts.Node, name: string) =>
      ts.isIdentifier(node) &&
      node.text === name &&
      node.pos < 0 &&
      ts.getOriginalNode(node) === node

    // Rename the generated `exports` and `Object`, because an ES module may declare these names
    // itself, as bundles and schema libraries do.
    const substitute = context.onSubstituteNode
    context.enableSubstitution(ts.SyntaxKind.Identifier)
    context.onSubstituteNode = (hint, node) => {
      if (hint === ts.EmitHint.Expression && isGenerated(node, 'exports'))
        return factory.createIdentifier('$lcExports')
      if (hint === ts.EmitHint.Expression && isGenerated(node, 'Object'))
        return factory.createIdentifier('$lcObject')
      return substitute(hint, node)
    }

    const visit = (node: ts.Node): ts.Node => {
      if (!ts.isCallExpression(node) || !isGenerated(node.expression, 'require'))
        return ts.visitEachChild(node, visit, context)
      if (keyword === 'yield') return factory.createYieldExpression(undefined, node.arguments[0])
      const load = factory.createCallExpression(
        factory.createIdentifier('$lcLink'),
        undefined,
        node.arguments,
      )
      return factory.createAwaitExpression(load)
    }
    return (file) =>
      factory.updateSourceFile(
        file,
        file.statements.map((statement) =>
          hasSpecifier(ts, ts.getOriginalNode(statement))
            ? (visit(statement) as ts.Statement)
            : statement,
        ),
      )
  }
}
