import type { Declaration } from './instrumentation.ts'
import type { PlantedCode } from './instrumented-bundle.ts'
import { importedBy } from './transitive-imports.ts'
import type { Original } from './trial.ts'

/**
 * The numbers of the mutants that are in the code of nodes: in what some node ran, and in all that this uses. The rest of a file
 * are its properties, and whatever else looks at nodes.
 */
export function mutantsOfNodes(
  { planting: { mutants, declarations }, imports }: Pick<PlantedCode, 'planting' | 'imports'>,
  originals: readonly Original[],
): number[] {
  const byName = new Map<string, Declaration[]>()
  for (const declaration of declarations)
    for (const name of declaration.names) byName.set(name, [...(byName.get(name) ?? []), declaration])
  const numbers = mutants.map((_, index) => index + 1)
  const ofNodes = new Set(
    numbers
      .filter((number) => originals.some(({ reached }) => reached[number] === 1))
      .map((number) => declarations[mutants[number - 1]!.declaration]!),
  )
  // What is found on the way is gone through as well.
  for (const { path, uses } of ofNodes)
    for (const name of uses)
      for (const declaration of byName.get(name) ?? [])
        if (importedBy(path, imports).has(declaration.path)) ofNodes.add(declaration)
  return numbers.filter((number) => ofNodes.has(declarations[mutants[number - 1]!.declaration]!))
}
