import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ProtocolScript } from '../../course/site-parts.ts'
import { UsageError } from '../../kernel/errors.ts'
import { ownFolder, resolvePackagePath } from '../package-paths.ts'

/** Where a file is that a page is made of. @throws UsageError when the page has not been built. */
export function builtPageFile(name: `${'classroom' | 'studio'}/${string}`): string {
  const places = [join(ownFolder, name), resolvePackagePath(`dist/${name}`)]
  const found = places.find((place) => existsSync(place))
  if (found === undefined)
    throw new UsageError(`Expected the page to be built, but there is no ${places[0]}; run: npm run build`)
  return found
}

export function builtViews(): readonly ProtocolScript[] {
  return JSON.parse(readFileSync(builtPageFile('studio/views.json'), 'utf8')) as ProtocolScript[]
}
