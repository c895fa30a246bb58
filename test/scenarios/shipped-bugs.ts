import { browserModules } from '../../src/platform/package-paths.ts'
import type { PlantedBug } from '../../src/protocols/problems/planted-bug.ts'
import type { PlantedBugNote } from '../../src/simulator/node/variants/originals.ts'

/** Lists the entries of the tables, such as `raftBugs`, that the entry points export. */
export async function listShippedBugs(): Promise<(PlantedBug & PlantedBugNote)[]> {
  const names = new Map<PlantedBug, string>()
  for (const module of Object.values(browserModules)) {
    const url = new URL(`../../src/${module}.ts`, import.meta.url)
    for (const [key, table] of Object.entries(await import(/* @vite-ignore */ url.href)))
      if (key.endsWith('Bugs'))
        for (const [name, bug] of Object.entries(table as object)) names.set(bug, name)
  }
  return [...names].map(([bug, name]) => ({ ...bug, name }))
}
