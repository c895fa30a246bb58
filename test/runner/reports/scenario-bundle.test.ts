import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { portableModules } from '../../../src/runner/package-paths.ts'
import { packScenario } from '../../../src/runner/reports/scenario-bundle.ts'

async function problemOf(code: string): Promise<string | null> {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-pack-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'world.ts')
  writeFileSync(path, code)
  return (await packScenario(path, null)).problem
}

it('packs every protocol and system into a page', async () => {
  const lines = Object.keys(portableModules).map((id, index) => `export * as entry${index} from '${id}'`)
  expect(await problemOf(lines.join('\n'))).toBeNull()
})

it.each([
  ["import 'node:fs'", /page: it imports node:fs, which no browser has\.$/],
  ["import 'left-out'", /page: it imports left-out, which is not there\.$/],
  [
    "\nexport { nothing } from 'lightcone/raft'",
    /page: in world\.ts: "nothing" is not exported .*\(line 2, column 10\)\.$/,
  ],
])('says why %j cannot be packed', async (code, sentence) => {
  expect(await problemOf(code)).toMatch(sentence)
})
