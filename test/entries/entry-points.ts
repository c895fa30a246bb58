import { readdirSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type * as TypeScript from 'typescript-6'

const sources = fileURLToPath(new URL('../../src/', import.meta.url))

/** The source file of each entry point that exports functions. */
export const entryPoints = [
  'lightcone.ts',
  'course.ts',
  'front-ends/testing/fast-check.ts',
  ...readdirSync(`${sources}entries`)
    .filter((file) => file.endsWith('.ts'))
    .map((file) => `entries/${file}`),
]
  // The probe functions take no options.
  .filter((file) => file !== 'entries/probe.ts')
  .map((file) => `${sources}${file}`)

/**
 * The exported functions and classes that take options, according to their types: those with a
 * parameter whose type has an optional key or is named like an options type.
 */
export async function findFunctionsWithOptions(): Promise<string[]> {
  const { default: ts } = await import('typescript-6')
  const program = ts.createProgram(entryPoints, {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ESNext,
    types: [],
  })
  const checker = program.getTypeChecker()
  const takesOptions = (parameter: TypeScript.Symbol) => {
    const declared = checker.getTypeOfSymbol(parameter)
    const type = checker.getNonNullableType(declared)
    const name = checker.typeToString(type)
    const bound = checker.typeToString(checker.getBaseConstraintOfType(type) ?? type)
    if (dataTypes.test(name) || dataTypes.test(bound)) return false
    const hasOptionalKey = type.getProperties().some(({ flags }) => flags & ts.SymbolFlags.Optional)
    return hasOptionalKey || /^\[?(options\??: )?\w*(Options|Parts|Constraints)\b/.test(name)
  }
  return entryPoints.flatMap((file) =>
    checker
      .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!)
      .filter((exported) => {
        if (exported.declarations?.some(ts.isTypeOnlyExportDeclaration)) return false
        const type = checker.getTypeOfSymbol(exported)
        const signatures = [...type.getCallSignatures(), ...type.getConstructSignatures()]
        return signatures.some(({ parameters }) => parameters.some(takesOptions))
      })
      .map(({ name }) => name),
  )
}

/** Types with optional keys that are not options: values that lightcone or a user's code made. */
const dataTypes =
  /^(Scenario|Plan|Trace|Node(Kind|Spec|Factory)|Model|Quorums|Fault|StateMachine|ProgramContext|Property|Pick<Trace|Deciders|Kind|Spec)\b/
