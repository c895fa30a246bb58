// The imports and exports of an ES module, as the code that links it. A service has thousands of
// installed modules, and TypeScript takes several times as long to convert one as lowering does. So
// lowering converts them itself, to the form that the compiler gives the user's own files.

import { addDeclaredNames, getChildren, type SyntaxNode } from './syntax.ts'

interface ImportedValue {
  /** The variable that holds the module's namespace. */
  readonly module: string
  /** `null` for the namespace itself. */
  readonly name: string | null
}

const quote = JSON.stringify

/** The name of an import or export, which may be written as a string. */
const getName = (node: SyntaxNode): string => node.name ?? String(node.value)

export class ModuleBindings {
  readonly staticImports: string[] = []
  /** The names imported from each specifier; `null` where the whole namespace is used. */
  readonly importedNames: Record<string, string[] | null> = Object.create(null)
  /** The code that loads the module of each `import` or `export … from` statement. */
  readonly links = new Map<SyntaxNode, string>()
  /** By the name of their variable. */
  readonly imports = new Map<string, ImportedValue>()
  /** The variables of `export const`, `export let` and `export var`. */
  readonly exportedVariables = new Set<string>()
  /** The variable for a default export without a name. */
  readonly defaultName: string
  /** The variable or import behind each export. */
  private readonly exports = new Map<string, string | ImportedValue>()

  constructor(source: string, program: SyntaxNode) {
    let suffix = 1
    while (source.includes(`default_${suffix}`)) suffix++
    this.defaultName = `default_${suffix}`
    for (const statement of getChildren(program))
      if (statement.source) this.addLink(statement)
      else if (statement.type.startsWith('Export')) this.addLocalExports(statement)
  }

  /** Returns the statement that defines the exports. It precedes the links, because of cycles. */
  formatExports(): string {
    const getters = [...this.exports.keys()].sort().map((name) => {
      const local = this.exports.get(name)!
      const value = typeof local === 'string' ? (this.imports.get(local) ?? local) : local
      // In a cycle, the module behind a re-export may not be linked yet.
      const code = typeof value === 'string' ? value : `${value.module}&&${formatImport(value)}`
      return `[${quote(name)},()=>${code}]`
    })
    return `$lc.defineExports($lcExports,[${getters}]);`
  }

  private addLink(statement: SyntaxNode): void {
    const specifier = String(statement.source.value)
    const module = `$lcModule${this.links.size}`
    let code = `var ${module}=yield $lcLink(${quote(specifier)});`
    this.staticImports.push(specifier)
    if (!(specifier in this.importedNames)) this.importedNames[specifier] = []
    const read = (name: string | null) => {
      if (name === null) this.importedNames[specifier] = null
      else this.importedNames[specifier]?.push(name)
      return { module, name }
    }
    if (statement.exported) this.exports.set(getName(statement.exported), read(null))
    else if (statement.type === 'ExportAllDeclaration')
      code += `$lc.exportAll($lcExports,${read(null).module});`
    for (const { type, local, imported, exported } of statement.specifiers ?? [])
      if (exported) this.exports.set(getName(exported), read(getName(local)))
      else if (imported) this.imports.set(local.name, read(getName(imported)))
      else this.imports.set(local.name, read(type === 'ImportDefaultSpecifier' ? 'default' : null))
    this.links.set(statement, code)
  }

  private addLocalExports({ type, declaration, specifiers = [] }: SyntaxNode): void {
    if (type === 'ExportDefaultDeclaration') {
      this.exports.set(
        'default',
        hasOwnName(declaration!) ? declaration!.id!.name : this.defaultName,
      )
      return
    }
    const names = new Set<string>()
    addDeclaredNames(declaration, names)
    if (declaration?.type === 'VariableDeclaration')
      addDeclaredNames(declaration, this.exportedVariables)
    for (const name of names) this.exports.set(name, name)
    for (const { local, exported } of specifiers) this.exports.set(getName(exported!), local.name)
  }
}

/** Whether what follows `export` or `export default` declares its own variables. */
export function hasOwnName({ type, id }: SyntaxNode): boolean {
  return type.endsWith('Declaration') && id !== null
}

/** Returns the expression that reads an import. */
export function formatImport({ module, name }: ImportedValue): string {
  if (name === null) return module
  return /^[a-z_$][\w$]*$/i.test(name) ? `${module}.${name}` : `${module}[${quote(name)}]`
}
