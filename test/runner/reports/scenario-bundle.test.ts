import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { browserModules } from '../../../src/runner/package-paths.ts'
import { bundleScenario } from '../../../src/runner/reports/scenario-bundle.ts'

async function getBundleError(code: string): Promise<string | null> {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-pack-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'world.ts')
  writeFileSync(path, code)
  return (await bundleScenario(path, null)).problem
}

it('bundles every protocol and system for the browser', async () => {
  const lines = Object.keys(browserModules).map(
    (id, index) => `export * as entry${index} from '${id}'`,
  )
  expect(await getBundleError(lines.join('\n'))).toBeNull()
})

it.each([
  ["import 'node:fs'", /page: it imports node:fs, which no browser has\.$/],
  ["import 'left-out'", /page: it imports left-out, which is not there\.$/],
  [
    "\nexport { nothing } from 'lightcone/raft'",
    /page: in world\.ts: "nothing" is not exported .*\(line 2, column 10\)\.$/,
  ],
])('explains why %j cannot be bundled', async (code, message) => {
  expect(await getBundleError(code)).toMatch(message)
})
