import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { version } from '../../corpus/version.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { sourceDigest } from '../loader/source-digest.ts'
import { importedModules, ownModule } from '../package-paths.ts'

/** By what two machines know that they run the same. */
export interface CodeVersion {
  /** lightcone's version, and the hash of its build. */
  readonly engine: string
  /** Each with the hash of its file and all that this imports. */
  readonly scenarios: readonly { readonly name: string; readonly code: string }[]
}

const digits = 16

export async function codeVersionOf(files: readonly ScenarioFile[]): Promise<CodeVersion> {
  const scenarios = []
  for (const file of files) scenarios.push({ name: file.name, code: await codeOf(file) })
  return { engine: engineVersion(), scenarios }
}

/**
 * The files on this machine that have that very code, in its order.
 * @param named the files that a name may mean; it throws if there is none
 * @throws UsageError naming the first thing that differs.
 */
export async function filesWith(
  { engine, scenarios }: CodeVersion,
  named: (name: string) => readonly ScenarioFile[],
): Promise<ScenarioFile[]> {
  if (engine !== engineVersion())
    throw new UsageError(
      `Expected lightcone ${engine}, as the run has it, got ${engineVersion()}; install from the same lockfile everywhere.`,
    )
  const files = []
  for (const { name, code } of scenarios) {
    const candidates = named(name)
    const codes = await Promise.all(candidates.map(codeOf))
    const same = candidates[codes.indexOf(code)]
    if (same === undefined)
      throw new UsageError(
        `Expected the code of '${name}' to have the hash ${code}, as the run has it, got ${codes[0]}; check out the same commit everywhere.`,
      )
    files.push({ name, path: same.path })
  }
  return files
}

async function codeOf(file: ScenarioFile): Promise<string> {
  return (await sourceDigest(file)).slice(0, digits)
}

/** Two commits of one version have other protocols. Entry points import the rest by names that are hashes of its text. */
function engineVersion(): string {
  const hash = createHash('sha256')
  for (const name of ['cli/main', 'runner/workers/run-worker', ...Object.values(importedModules).sort()])
    hash.update(readFileSync(ownModule(name)))
  return `${version}+${hash.digest('hex').slice(0, digits)}`
}
