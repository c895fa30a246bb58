import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript-6'

/** For each entry point, its exports; for each export, the facts that a program may rely on. */
export type ApiReport = Record<string, Record<string, string[]>>

/**
 * Describes the public API of a built package. The facts about an export are `value`, `type`,
 * `.member` for each public member, `(n)` for each number of arguments that a function accepts, and
 * `(n).key` for each key of its nth parameter.
 */
export function reportApi(packageFolder: string): ApiReport {
  const entries = Object.entries(listEntryPoints(packageFolder))
  const program = ts.createProgram(
    entries.map(([, file]) => file),
    { module: ts.ModuleKind.NodeNext, strict: true, skipLibCheck: true, types: [] },
  )
  const checker = program.getTypeChecker()

  const isOwnPublicMember = ({ declarations = [] }: ts.Symbol) =>
    declarations.some(
      (declaration) =>
        declaration.getSourceFile().fileName.startsWith(join(packageFolder, 'dist')) &&
        !ts.getJSDocTags(declaration).some(({ tagName }) => tagName.text === 'internal') &&
        (ts.getCombinedModifierFlags(declaration) &
          ts.ModifierFlags.NonPublicAccessibilityModifier) ===
          0,
    )
  const listMembers = (type: ts.Type): string[] =>
    (type.isUnion() ? type.types : [type])
      .flatMap((variant) => checker.getPropertiesOfType(variant).filter(isOwnPublicMember))
      .map(({ name }) => `.${name}`)
      .filter((name) => !/^\.(#|__@)/.test(name))
  const listLiterals = (type: ts.Type): string[] =>
    type.isUnion()
      ? type.types.flatMap((variant) => (variant.isStringLiteral() ? `'${variant.value}'` : []))
      : []
  const describeCall = ({ parameters }: ts.Signature): string[] =>
    [...parameters, undefined].flatMap((parameter, index) => {
      const declaration = parameter?.valueDeclaration as ts.ParameterDeclaration | undefined
      const mayEndHere = !declaration || declaration.questionToken || declaration.dotDotDotToken
      const keys = parameter ? listMembers(checker.getTypeOfSymbol(parameter)) : []
      return [...(mayEndHere ? [`(${index})`] : []), ...keys.map((key) => `(${index + 1})${key}`)]
    })
  const describeExport = (exported: ts.Symbol): string[] => {
    const symbol =
      exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported
    const facts: string[] = []
    if (symbol.flags & ts.SymbolFlags.Value) {
      const type = checker.getTypeOfSymbol(symbol)
      facts.push('value', ...listMembers(type), ...type.getCallSignatures().flatMap(describeCall))
    }
    if (symbol.flags & ts.SymbolFlags.Type) {
      const type = checker.getDeclaredTypeOfSymbol(symbol)
      facts.push('type', ...listMembers(type), ...listLiterals(type))
    }
    return [...new Set(facts)]
  }

  return Object.fromEntries(
    entries.map(([name, file]) => {
      const exports = checker.getExportsOfModule(
        checker.getSymbolAtLocation(program.getSourceFile(file)!)!,
      )
      return [
        name,
        Object.fromEntries(exports.map((symbol) => [symbol.name, describeExport(symbol)])),
      ]
    }),
  )
}

/** The declaration file of each entry point. */
function listEntryPoints(packageFolder: string): Record<string, string> {
  const manifest = JSON.parse(ts.sys.readFile(join(packageFolder, 'package.json'))!)
  const targets = Object.entries<string | { import?: string; default: string }>(
    manifest.exports,
  ).flatMap(([name, entry]) => {
    const target = typeof entry === 'string' ? entry : (entry.import ?? entry.default)
    if (!name.includes('*')) return [[name, target]]
    return readdirSync(join(packageFolder, target, '..'))
      .filter((file) => file.endsWith('.d.ts'))
      .map((file) =>
        [name, target].map((pattern) => pattern.replace('*', file.slice(0, -'.d.ts'.length))),
      )
  })
  return Object.fromEntries(
    targets
      .filter(([, target]) => target!.endsWith('.js'))
      .map(([name, target]) => [
        `lightcone${name!.slice(1)}`,
        join(packageFolder, target!.replace(/\.js$/, '.d.ts')),
      ]),
  )
}
