import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ProtocolScript } from '../../../failures/recording/recording.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { libraryRoot, resolvePackagePath } from '../../package-paths.ts'

/**
 * Returns the path of a built browser asset.
 * @throws UsageError if the assets have not been built.
 */
export function findViewerAsset(
  name: `${'classroom' | 'typescript' | 'viewer'}/${string}`,
): string {
  const candidates = [join(libraryRoot, name), resolvePackagePath(`dist/${name}`)]
  const found = candidates.find(existsSync)
  if (found === undefined)
    throw new UsageError(
      `Expected the page to be built, but there is no ${candidates[0]}; run: npm run build`,
    )
  return found
}

/**
 * Returns the viewer's protocol-specific visualizations, each with the node kinds that it draws.
 */
export function readProtocolViews(): readonly ProtocolScript[] {
  return JSON.parse(readViewerAsset('views.json'))
}

export function readViewerAsset(name: string): string {
  return readFileSync(findViewerAsset(`viewer/${name}`), 'utf8')
}
