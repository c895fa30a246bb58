// Lowers an ES module of plain JavaScript without the compiler. See `module-bindings.ts`.

import type { CompiledFile } from '../../../platform/compiler/compile.ts'
import { markOffset } from './column-shifts.ts'
import { formatAsyncWrap, type Lowered, Lowering } from './lowering.ts'
import { formatImport, hasOwnName, ModuleBindings } from './module-bindings.ts'
import { getChildren, type SyntaxNode } from './syntax.ts'

type LoweredModule = Lowered &
  Pick<CompiledFile, 'isModule' | 'hasTopLevelAwait' | 'importedNames' | 'staticImports'>

/** Returns `null` if the module has syntax that only the compiler converts, such as decorators. */
export function lowerModule(source: string, program: SyntaxNode): LoweredModule | null {
  const lowering = new ModuleLowering(source, program)
  const lowered = lowering.run()
  const { needsCompiler, hasTopLevelAwait, bindings } = lowering
  const { importedNames, staticImports } = bindings
  return needsCompiler
    ? null
    : { ...lowered, isModule: true, hasTopLevelAwait, importedNames, staticImports }
}

class ModuleLowering extends Lowering {
  readonly bindings: ModuleBindings
  needsCompiler = false
  hasTopLevelAwait = false
  private functionDepth = 0
  /** Where the latest expression statement starts. */
  private statementStart = -1

  constructor(source: string, program: SyntaxNode) {
    super(source, program, { isStrict: true, tracksShifts: true })
    this.bindings = new ModuleBindings(source, program)
  }

  protected override lowerProgram(): string {
    const { bindings, source } = this
    const statements = getChildren(this.program)
    for (const specifier of bindings.staticImports) this.dependencies.push([specifier, 'import'])
    let text = bindings.formatExports()
    for (const statement of statements) {
      const { type, async, id, generator } = statement.declaration ?? statement
      if (type === 'FunctionDeclaration' && async)
        text += formatAsyncWrap(id?.name ?? bindings.defaultName, generator)
    }
    // Leading imports stay on their lines. The others move up, before the first other statement.
    const links = [...bindings.links.values()]
    let offset = 0
    for (const statement of statements) {
      text += source.slice(offset, statement.start)
      text += links.splice(0, bindings.links.has(statement) ? 1 : links.length).join('')
      text += this.lowerTopLevel(statement)
      offset = statement.end
    }
    return text
  }

  private lowerTopLevel(statement: SyntaxNode): string {
    const { type, start, end, declaration } = statement
    if (!/^(Import|Export)/.test(type))
      return markOffset(start) + this.lowerNode(statement, this.program)
    if (!declaration) return `;${this.lineBreaksBetween(start, end)}`
    const before = this.lineBreaksBetween(start, declaration.start)
    const after = this.lineBreaksBetween(declaration.end, end)
    return `;${before}${this.lowerExported(declaration, statement)};${after}`
  }

  private lowerExported(node: SyntaxNode, statement: SyntaxNode): string {
    const { defaultName } = this.bindings
    if (hasOwnName(node)) return this.lowerNode(node, statement)
    if (node.type !== 'FunctionDeclaration')
      return `var ${defaultName}=${markOffset(node.start)}${this.lowerNode(node, statement)}`
    const keyword = node.async || node.generator ? 'function*' : 'function'
    return `${keyword} ${defaultName}${this.lowerSignatureAndBody(node)}`
  }

  protected override lowerNode(node: SyntaxNode, parent: SyntaxNode): string {
    switch (node.type) {
      case 'ExpressionStatement':
        this.statementStart = node.start
        break
      case 'Decorator':
      case 'AccessorProperty':
        this.needsCompiler = true
        break
      case 'VariableDeclaration':
        this.needsCompiler ||= node.kind!.endsWith('using')
        break
      case 'ImportExpression':
        if (node.source.type === 'Literal')
          this.bindings.importedNames[String(node.source.value)] = null
        return super.lowerNode(node, parent).replace('$lcLink', '$lcImport')
    }
    return super.lowerNode(node, parent)
  }

  protected override lowerIdentifier(node: SyntaxNode, parent: SyntaxNode): string {
    const { imports, exportedVariables } = this.bindings
    const imported = this.freeIdentifiers.has(node) ? imports.get(node.name) : undefined
    const text = imported ? formatImport(imported) : super.lowerIdentifier(node, parent)
    // The compiler calls exported variables like imports, which decides their column in a stack.
    if (!imported && !exportedVariables.has(node.name)) return text
    const isCalled = parent.type === 'CallExpression' ? parent.callee === node : parent.tag === node
    if (!isCalled) return text
    // The call must get no `this`, and its parenthesis must not continue the previous line.
    return `${node.start === this.statementStart ? '0,' : ''}(0,${text})${markOffset(node.end)}`
  }

  protected override locateAwait(node: SyntaxNode): string {
    this.hasTopLevelAwait ||= this.functionDepth === 0
    return super.locateAwait(node)
  }

  protected override withFunctionContext(node: SyntaxNode, write: () => string): string {
    this.functionDepth++
    const text = super.withFunctionContext(node, write)
    this.functionDepth--
    return text
  }
}
