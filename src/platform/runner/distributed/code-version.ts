import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { publicModules, resolveLibraryModule } from '../../package-paths.ts'
import { version } from '../../version.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { sourceDigest } from '../loader/source-digest.ts'

/** Lets two machines confirm that they run the same code. */
export interface CodeVersion {
  /** lightcone's version, and the hash of its build. */
  readonly engine: string
  /** `code` is the hash of the scenario's file and its imports. */
  readonly scenarios: readonly { readonly name: string; readonly code: string }[]
}

const HASH_DIGITS = 16

export async function computeCodeVersion(files: readonly ScenarioFile[]): Promise<CodeVersion> {
  const scenarios = []
  for (const file of files) scenarios.push({ name: file.name, code: await hashScenario(file) })
  return { engine: getEngineVersion(), scenarios }
}

/** Whether results come from another build of lightcone whose version is not a later one. */
export function isEarlierBuild({ engine }: CodeVersion): boolean {
  const order = engine.split('+')[0]!.localeCompare(version, 'en', { numeric: true })
  return order <= 0 && engine !== getEngineVersion()
}

/**
 * Returns the local files whose hashes match a code version, in its order.
 * @param findCandidates returns the files that a name may refer to; throws if there are none
 * @throws UsageError describing the first mismatch.
 */
export async function findMatchingFiles(
  { engine, scenarios }: CodeVersion,
  findCandidates: (name: string) => readonly ScenarioFile[],
  needsSameBuild = true,
): Promise<ScenarioFile[]> {
  if (needsSameBuild && engine !== getEngineVersion())
    throw new UsageError(
      `Expected lightcone ${engine}, which the run uses, got ${getEngineVersion()}; install from the same lockfile everywhere.`,
    )
  const files = []
  for (const { name, code } of scenarios) {
    const candidates = findCandidates(name)
    const hashes = await Promise.all(candidates.map(hashScenario))
    const match = candidates[hashes.indexOf(code)]
    if (match === undefined)
      throw new UsageError(
        `Expected the code of '${name}' to have the hash ${code}, which the run uses, got ${hashes[0]}; check out the same commit everywhere.`,
      )
    files.push({ name, path: match.path })
  }
  return files
}

async function hashScenario(file: ScenarioFile): Promise<string> {
  return (await sourceDigest(file)).slice(0, HASH_DIGITS)
}

/**
 * Includes a build hash, because two commits can share a version number. Hashing the entry points
 * suffices: they import the other chunks by content hash.
 */
function getEngineVersion(): string {
  const hash = createHash('sha256')
  for (const name of ['platform/runner/workers/run-worker', ...Object.values(publicModules).sort()])
    hash.update(readFileSync(resolveLibraryModule(name)))
  return `${version}+${hash.digest('hex').slice(0, HASH_DIGITS)}`
}
