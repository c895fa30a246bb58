import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { browserModules } from '../../../../src/platform/package-paths.ts'
import { bundleScenario } from '../../../../src/platform/runner/reports/scenario-bundle.ts'

function bundleSource(code: string) {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-pack-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'world.ts')
  writeFileSync(path, code)
  return bundleScenario(path, null)
}

const getBundleError = async (code: string) => (await bundleSource(code)).problem

it('bundles every protocol and system for the browser', { tags: 'slow' }, async () => {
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
])('explains why %j cannot be bundled', { tags: 'slow' }, async (code, message) => {
  expect(await getBundleError(code)).toMatch(message)
})

it("keeps calls to a user's function that has the name of a pure one of the library", {
  tags: 'slow',
}, async () => {
  const { code } = await bundleSource(`
    const registered: string[] = []
    function always(name: string) { registered.push(name) }
    always('needed for its side effect')
    export default { registered }`)
  expect(code).toContain('needed for its side effect')
})
