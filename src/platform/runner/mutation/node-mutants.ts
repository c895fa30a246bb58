import { appendTo } from '../../../simulator/data/collections.ts'
import type { Declaration } from './instrumentation.ts'
import type { InstrumentedCode } from './instrumented-bundle.ts'
import type { BaselineRun } from './trial.ts'

/**
 * Returns the IDs of the mutants in the code of simulated nodes: the declarations that some node
 * executed (`reached`) in a run without mutations, and those they reference. This excludes
 * properties and other observers in the same file.
 */
export function findNodeMutants(
  {
    instrumenter: { mutants, declarations },
    imports,
  }: Pick<InstrumentedCode, 'instrumenter' | 'imports'>,
  baselineRuns: readonly BaselineRun[],
): number[] {
  const byName = new Map<string, Declaration[]>()
  for (const declaration of declarations)
    for (const name of declaration.names) appendTo(byName, name, declaration)
  const mutantIds = mutants.map((_, index) => index + 1)
  const nodeDeclarations = new Set(
    mutantIds
      .filter((mutantId) => baselineRuns.some(({ reached }) => reached[mutantId] === 1))
      .map((mutantId) => declarations[mutants[mutantId - 1]!.declaration]!),
  )
  // Iteration also visits the declarations added along the way.
  for (const { path, uses } of nodeDeclarations)
    for (const name of uses)
      for (const declaration of byName.get(name) ?? [])
        if (collectTransitiveImports(path, imports).has(declaration.path))
          nodeDeclarations.add(declaration)
  return mutantIds.filter((mutantId) =>
    nodeDeclarations.has(declarations[mutants[mutantId - 1]!.declaration]!),
  )
}

/** Returns a file and its transitive imports. */
export function collectTransitiveImports(
  path: string,
  imports: ReadonlyMap<string, readonly string[]>,
): ReadonlySet<string> {
  const files = new Set([path])
  for (const file of files) for (const imported of imports.get(file) ?? []) files.add(imported)
  return files
}
