// Reads from `@types/node` which options the functions of Node.js take.

import { createRequire } from 'node:module'
import ts from 'typescript-6'

const { SymbolFlags, TypeFlags } = ts

/**
 * Returns the options of the modules' functions, constructors and methods, by names such as
 * `net.connect`, `net.Socket`, `net.Socket#connect` and `stream.Readable.from`.
 */
export function readDeclaredOptions(modules: readonly string[]): Map<string, string[]> {
  const entry = createRequire(import.meta.url).resolve('@types/node/index.d.ts')
  const checker = ts
    .createProgram([entry], { lib: ['lib.esnext.d.ts'], types: [], strict: true })
    .getTypeChecker()
  const declared = new Map<string, string[]>()

  function listOptions(parameter: ts.Symbol): string[] {
    if (!/opt|config|settings/i.test(parameter.name)) return []
    const given = checker.getTypeOfSymbol(parameter)
    const type = checker.getBaseConstraintOfType(given) ?? given
    return (type.isUnion() ? type.types : [type])
      .filter(({ flags }) => flags & (TypeFlags.Object | TypeFlags.Intersection))
      .filter(({ symbol }) => !(symbol?.flags & (SymbolFlags.Variable | SymbolFlags.Class)))
      .filter((member) => !checker.isArrayLikeType(member))
      .flatMap((member) => member.getProperties().map(({ name }) => name))
  }

  function add(api: string, symbol: ts.Symbol): void {
    const type = checker.getTypeOfSymbol(symbol)
    const options = [...type.getCallSignatures(), ...type.getConstructSignatures()].flatMap(
      ({ parameters }) => parameters.flatMap(listOptions),
    )
    if (options.length > 0) declared.set(api, [...new Set(options)])
  }

  for (const module of modules) {
    const ambient = checker.getAmbientModules().find(({ name }) => name === `"node:${module}"`)!
    const exported = ambient.exports?.get(ts.InternalSymbolName.ExportEquals)
    const resolve = (symbol: ts.Symbol) =>
      symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol
    const members = [
      ...checker.getExportsOfModule(ambient),
      ...(exported ? checker.getTypeOfSymbol(resolve(exported)).getProperties() : []),
    ]
    for (const member of members) {
      const symbol = resolve(member)
      const api = `${module}.${member.name}`
      if (symbol.flags & SymbolFlags.Value) add(api, symbol)
      const addMethods = (separator: string, table?: ts.SymbolTable) =>
        table?.forEach((method) => {
          if (method.flags & SymbolFlags.Method) add(api + separator + method.name, method)
        })
      addMethods('#', symbol.members)
      addMethods('.', symbol.exports)
    }
  }
  return declared
}
