import { relative } from 'node:path'
import { UsageError } from '../../kernel/errors.ts'
import { type FoundFile, foundFiles, requireProjectFiles } from '../../runner/loader/scenario-files.ts'
import { type LoadedScenario, loadScenario, scenarioIfAny } from '../../runner/loader/scenario-loader.ts'
import { console } from '../output/console.ts'

/**
 * The scenarios that the arguments mean; without any, the project's own. Of folders, files that have none are left out,
 * and told of on standard error.
 * @throws UsageError for an argument that means none, and for a file that does not load.
 */
export async function loadScenarios(given: readonly string[]): Promise<LoadedScenario[]> {
  return await loadedOf(given.length > 0 ? foundFiles(given) : requireProjectFiles())
}

/** The scenarios of files, but for those that were found in a folder and have none. */
export async function loadedOf(files: readonly FoundFile[]): Promise<LoadedScenario[]> {
  const loaded: LoadedScenario[] = []
  const skipped: string[] = []
  for (const { name, path, isNamed } of files) {
    const file = { name, path }
    const scenario = isNamed ? await loadScenario(file) : await scenarioIfAny(file)
    if (scenario === null) skipped.push(relative(process.cwd(), path))
    else loaded.push({ file, scenario })
  }
  if (skipped.length === 0) return loaded
  const names = `${skipped.slice(0, 5).join(', ')}${skipped.length > 5 ? ', …' : ''}`
  const which = `${skipped.length} ${skipped.length === 1 ? 'file' : 'files'} without a scenario: ${names}`
  if (loaded.length === 0) throw new UsageError(`Expected 'export default scenario({ … })', got ${which}.`)
  console.error(`Skipped ${which}`)
  return loaded
}
