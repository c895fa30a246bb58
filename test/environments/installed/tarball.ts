import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/**
 * Packs the package once for all test files, which get its path from `inject('tarball')`. Packing
 * may rebuild `dist`, so two files must not do it concurrently.
 */
export default function packTarball({ provide }) {
  const folder = mkdtempSync(join(realpathSync(tmpdir()), 'lightcone-tarball-'))
  execFileSync('npm', ['pack', '--pack-destination', folder], { stdio: 'pipe' })
  provide('tarball', join(folder, readdirSync(folder)[0]))
  return () => rmSync(folder, { recursive: true })
}
