import { dirname } from 'node:path'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { publicModules } from '../../package-paths.ts'
import {
  type FoundFile,
  listProjectFiles,
  resolveArguments,
  type ScenarioFile,
} from '../loader/scenario-files.ts'
import { tryLoadScenario } from '../loader/scenario-loader.ts'
import {
  type InstrumentedCode,
  instrumentScenarios,
  listExportedUnits,
} from './instrumented-bundle.ts'
import { collectTransitiveImports } from './node-mutants.ts'

/** The instrumented code and the scenarios that test it. */
interface MutationTarget extends InstrumentedCode {
  readonly scenarios: readonly ScenarioFile[]
}

/**
 * Resolves the arguments of `mutate`. For a scenario, the protocols it imports are mutated: the
 * user's if any, else the built-in ones. Any other file is a protocol, and is tested by the
 * project's scenarios that import it. An entry point such as `lightcone/kafka` selects that built-in
 * code, and nothing else.
 * @throws UsageError if an argument matches no file, or no scenario imports a protocol.
 */
export async function resolveMutationTarget(args: readonly string[]): Promise<MutationTarget> {
  const entryPoints = args.filter(isEntryPoint)
  if (entryPoints.length > 0) return await resolveBuiltInTarget(entryPoints, args)
  const named = resolveArguments(args)
  const scenarios = await filterScenarioFiles(named)
  const isProtocol = ({ path, isNamed }: FoundFile) =>
    isNamed && scenarios.every((scenario) => scenario.path !== path)
  const protocols = named.filter(isProtocol).map(({ path }) => path)
  if (scenarios.length > 0) return await instrumentTarget(scenarios, protocols)
  const neighbours = resolveArguments(protocols.map(dirname))
  const others = [...neighbours, ...listProjectFiles()].filter(
    ({ path }) => !protocols.includes(path),
  )
  const candidates = await filterScenarioFiles(others)
  const { imports } = await instrumentScenarios(candidates, {
    isMutated: () => false,
    builtIns: [],
  })
  const importers = candidates.filter(({ path }) => {
    const imported = collectTransitiveImports(path, imports)
    return protocols.some((protocol) => imported.has(protocol))
  })
  if (importers.length > 0) return await instrumentTarget(importers, protocols)
  throw new UsageError(
    `Expected a scenario, or a protocol that a scenario beside it or of the project imports, got ${args.join(', ')}.`,
  )
}

function isEntryPoint(argument: string): boolean {
  return argument.startsWith('lightcone/') && Object.hasOwn(publicModules, argument)
}

async function resolveBuiltInTarget(
  entryPoints: readonly string[],
  args: readonly string[],
): Promise<MutationTarget> {
  const paths = args.filter((argument) => !isEntryPoint(argument))
  const scenarios = paths.length > 0 ? await filterScenarioFiles(resolveArguments(paths)) : []
  if (scenarios.length === 0)
    throw new UsageError(
      `Expected the scenarios that test ${entryPoints.join(' and ')}, as in: lightcone mutate ${entryPoints[0]} my-scenario.ts`,
    )
  const scope = { isMutated: () => false, builtIns: entryPoints.flatMap(listExportedUnits) }
  return { scenarios, ...(await instrumentScenarios(scenarios, scope)) }
}

/** @param protocols the files to mutate; empty for all */
async function instrumentTarget(
  scenarios: readonly ScenarioFile[],
  protocols: readonly string[],
): Promise<MutationTarget> {
  const isMutated = (path: string) => protocols.length === 0 || protocols.includes(path)
  const instrumented = await instrumentScenarios(scenarios, { isMutated, builtIns: [] })
  if (instrumented.instrumenter.definesNodes || protocols.length > 0)
    return { scenarios, ...instrumented }
  return {
    scenarios,
    ...(await instrumentScenarios(scenarios, { isMutated, builtIns: 'all' })),
  }
}

/** Returns the files that export a scenario, without duplicates. */
async function filterScenarioFiles(files: readonly FoundFile[]): Promise<ScenarioFile[]> {
  const found = new Map<string, ScenarioFile>()
  for (const { name, path } of files)
    if (!found.has(path) && (await tryLoadScenario({ name, path })) !== null)
      found.set(path, { name, path })
  return [...found.values()]
}
