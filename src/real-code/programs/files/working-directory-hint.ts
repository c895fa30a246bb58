import { existsSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { withoutDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { home } from '../../shared/machine.ts'
import { currentProcess } from '../emulated-process.ts'
import type { LaunchConfig } from '../launch.ts'

/** For each program, the real folder that has an entry of some name. */
const foldersByName = new WeakMap<LaunchConfig, Map<string, string | null>>()
const MAX_CACHED_NAMES = 1_000

/** Warns if the option `cwd` would have given the program a file that it did not find. */
export function suggestWorkingDirectory(missingPath: string): void {
  const { launch, gaps } = currentProcess()
  if (launch.cwd !== undefined || !missingPath.startsWith(`${home}/`)) return
  const name = missingPath.slice(home.length + 1)
  const known = getOrCreate(foldersByName, launch, () => new Map())
  if (known.size === MAX_CACHED_NAMES) known.clear()
  const folder = getOrCreate(known, name, () => findRealFolder(launch, name))
  if (folder === null) return
  const cwd = relative(launch.callerFolder, folder).replaceAll('\\', '/') || '.'
  gaps.warn(
    'cwd',
    `did not find '${name}', because it starts in the empty folder ${home}. To start it where that file is, give program() the option cwd: '${cwd}'.`,
  )
}

function findRealFolder({ image, entry, callerFolder }: LaunchConfig, name: string): string | null {
  const folders = [image.root, callerFolder, dirname(entry.path)]
  return (
    withoutDeterminismGuard(() => folders.find((folder) => existsSync(join(folder, name)))) ?? null
  )
}
