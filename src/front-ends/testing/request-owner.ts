// Decides which test file takes the failure that the environment names. Test files in several folders
// may have one name, and tests of one title.

import { realpathSync } from 'node:fs'
import { basename, sep } from 'node:path'
import { locateOwnerFile, type ReplayRequest } from '../../platform/corpus/inline-failure.ts'
import { projectFolder } from '../../platform/corpus/project.ts'
import { ProjectFiles } from './project-files.ts'

/**
 * For a test file with the name that the failure has. Returns `possible` if another file fits as well,
 * as for a token up to 0.10.0, which has no path.
 */
export function classifyOwner(
  named: ReplayRequest,
  testFile: string,
): 'own' | 'possible' | 'other' {
  const owner = locateOwnerFile(named)
  if (owner !== undefined) return realpathSync(owner) === realpathSync(testFile) ? 'own' : 'other'
  // The file has moved, or the tests were started in another folder.
  const savedParts = named.failure.testPath?.split('/').reverse() ?? []
  const countSharedParts = (path: string) => {
    const parts = path.split(sep === '/' ? '/' : /[\\/]/).reverse()
    return [...savedParts, null].findIndex((part, index) => part !== parts[index])
  }
  const namesakes = new ProjectFiles(projectFolder(), Infinity)
    .find(basename(testFile))
    .filter((path) => realpathSync(path) !== realpathSync(testFile))
  const lead = countSharedParts(testFile) - Math.max(...namesakes.map(countSharedParts))
  return lead > 0 ? 'own' : lead === 0 ? 'possible' : 'other'
}
