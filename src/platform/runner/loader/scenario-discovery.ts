// Tells scenarios from the tests and helpers beside them by their syntax, since those must not run.

import { UsageError } from '../../../simulator/kernel/errors.ts'
import { readOutline } from '../../compiler/module-outline.ts'
import { resolveInProject } from '../../compiler/resolve.ts'
import { formatPath } from '../../corpus/project.ts'

const testRunners = ['vitest', 'node:test']
const testFileName = /\.(?:test|spec)\.m?[jt]s$/
const scenarioKeys = ['nodes', 'holds', 'violates', 'faults', 'until']

/**
 * Whether a file imports a test runner, or is named like a test and has no default export.
 * @throws UsageError for a scenario that would be taken for a test, and so be skipped.
 */
export function isTest(path: string, text: string): boolean {
  const hasTestName = testFileName.test(path)
  // Most files need not be parsed.
  if (!hasTestName && !testRunners.some((runner) => text.includes(runner))) return false
  const { valueImports, defaultExport } = readOutline(path)
  if (!testRunners.some((runner) => valueImports.includes(runner)))
    return hasTestName && defaultExport === null
  const exportsScenario =
    defaultExport?.type === 'copy' ||
    (defaultExport?.type === 'call' && /scenario$/i.test(defaultExport.name))
  if (exportsScenario && !hasTestName)
    throw new UsageError(
      `Expected the scenario ${formatPath(path)} not to import a test runner; use node:assert instead of expect.`,
    )
  return true
}

export function mayDefineScenario(path: string): boolean {
  const { defaultExport, calledNames } = readOutline(path)
  return defaultExport !== null || calledNames.includes('scenario')
}

/**
 * Whether a file that fails to load is meant to be a scenario: it imports lightcone, sets a
 * scenario's option on a copy, or derives its default export from a file that imports lightcone.
 */
export function isBrokenScenario(path: string): boolean {
  const { allImports, defaultExport } = readOutline(path)
  if (allImports.some(isLightcone)) return true
  if (defaultExport === null || defaultExport.type === 'other') return false
  const setsOption =
    defaultExport.type === 'copy' && defaultExport.keys.some((key) => scenarioKeys.includes(key))
  if (setsOption && allImports.some((specifier) => /^[.#@~]/.test(specifier))) return true
  const files = new Set([path])
  for (const file of files)
    for (const specifier of readOutline(file).allImports) {
      if (isLightcone(specifier)) return true
      if (specifier.startsWith('.'))
        files.add(resolveInProject(specifier, { path: file, aliases: null }) ?? file)
    }
  return false
}

function isLightcone(specifier: string): boolean {
  return specifier.split('/')[0] === 'lightcone'
}
