import { formatPath } from '../../../platform/corpus/project.ts'
import {
  describeAmbiguousName,
  type FoundFile,
  requireProjectFiles,
  resolveArguments,
} from '../../../platform/runner/loader/scenario-files.ts'
import {
  type LoadedScenario,
  loadScenario,
  tryLoadScenario,
} from '../../../platform/runner/loader/scenario-loader.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { console } from '../output/console.ts'

/**
 * Loads the scenarios that the arguments name, or all of the project's if there are no arguments.
 * Files in a folder that export no scenario are skipped with a warning.
 * @throws UsageError if an argument matches nothing or a file fails to load.
 */
export async function loadScenarios(args: readonly string[]): Promise<LoadedScenario[]> {
  args.forEach(warnOfAmbiguousName)
  return await loadFoundFiles(args.length > 0 ? resolveArguments(args) : requireProjectFiles())
}

export function warnOfAmbiguousName(name: string): void {
  const warning = describeAmbiguousName(name)
  if (warning !== null) console.error(`! ${warning}`)
}

/** Loads scenario files, skipping those that were found in a folder and export no scenario. */
export async function loadFoundFiles(files: readonly FoundFile[]): Promise<LoadedScenario[]> {
  const loaded: LoadedScenario[] = []
  const skipped: string[] = []
  for (const { name, path, isNamed } of files) {
    const file = { name, path }
    const scenario = isNamed ? await loadScenario(file) : await tryLoadScenario(file)
    if (scenario === null) skipped.push(formatPath(path))
    else loaded.push({ file, scenario })
  }
  if (skipped.length === 0) return loaded
  const names = `${skipped.slice(0, 5).join(', ')}${skipped.length > 5 ? ', …' : ''}`
  const summary = `${skipped.length} ${skipped.length === 1 ? 'file' : 'files'} without a scenario: ${names}`
  if (loaded.length === 0)
    throw new UsageError(`Expected 'export default scenario({ … })', got ${summary}.`)
  console.error(`Skipped ${summary}`)
  return loaded
}
