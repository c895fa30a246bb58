import { dirname } from 'node:path'
import { UsageError } from '../../kernel/errors.ts'
import { type FoundFile, foundFiles, projectFiles, type ScenarioFile } from '../loader/scenario-files.ts'
import { scenarioIfAny } from '../loader/scenario-loader.ts'
import { type PlantedCode, plantedCode } from './instrumented-bundle.ts'
import { importedBy } from './transitive-imports.ts'

/** What is mutated, and the scenarios that judge it. */
export interface Experiment extends PlantedCode {
  readonly scenarios: readonly ScenarioFile[]
}

/**
 * The experiment that arguments ask for. Scenarios judge all protocols that they import, the user's own before lightcone's; a file
 * that has no scenario is a protocol, and judged by the project's scenarios that import it.
 * @throws UsageError for an argument that means no file, and for a protocol that no scenario imports.
 */
export async function experimentOf(given: readonly string[]): Promise<Experiment> {
  const named = foundFiles(given)
  const scenarios = await withScenario(named)
  const isProtocol = ({ path, isNamed }: FoundFile) => isNamed && scenarios.every((one) => one.path !== path)
  const protocols = named.filter(isProtocol).map(({ path }) => path)
  if (scenarios.length > 0) return await experiment(scenarios, protocols)
  const neighbours = foundFiles(protocols.map((path) => dirname(path)))
  const others = [...neighbours, ...projectFiles()].filter(({ path }) => !protocols.includes(path))
  const candidates = await withScenario(others)
  const { imports } = await plantedCode(candidates, { isMutated: () => false, ownProtocols: false })
  const judges = candidates.filter(({ path }) => {
    const imported = importedBy(path, imports)
    return protocols.some((protocol) => imported.has(protocol))
  })
  if (judges.length > 0) return await experiment(judges, protocols)
  throw new UsageError(
    `Expected a scenario, or a protocol that a scenario beside it or of the project imports, got ${given.join(', ')}.`,
  )
}

/** @param protocols what is mutated; all that there are when empty */
async function experiment(
  scenarios: readonly ScenarioFile[],
  protocols: readonly string[],
): Promise<Experiment> {
  const isMutated = (path: string) => protocols.length === 0 || protocols.includes(path)
  const planted = await plantedCode(scenarios, { isMutated, ownProtocols: false })
  if (planted.planting.definesNodes || protocols.length > 0) return { scenarios, ...planted }
  return { scenarios, ...(await plantedCode(scenarios, { isMutated, ownProtocols: true })) }
}

/** Those of the files that have a scenario, none twice. */
async function withScenario(files: readonly FoundFile[]): Promise<ScenarioFile[]> {
  const found = new Map<string, ScenarioFile>()
  for (const { name, path } of files)
    if (!found.has(path) && (await scenarioIfAny({ name, path })) !== null) found.set(path, { name, path })
  return [...found.values()]
}
