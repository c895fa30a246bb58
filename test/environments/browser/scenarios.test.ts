import { resolve } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { beforeAll, expect, test } from 'vitest'
import { scenarioPaths } from '../../scenarios/scenario-paths.ts'
import { computeOutcomes } from './outcome.ts'
import { openChromium, openPage } from './page.ts'
import { rumourWorld } from './rumour-world.ts'

const seeds = [1, 2]
// Real programs need Node.
const scenarios = scenarioPaths.filter(
  (path) => !/^\.\/scenarios\/(programs|maelstrom)\//.test(path),
)

let page: Page
beforeAll(async () => {
  const browser: Browser = await openChromium()
  const imports = scenarios.map((path, index) => `import scenario${index} from '${path}'`)
  const entries = scenarios.map((path, index) => `'${path}': scenario${index}`)
  page = await openPage(
    browser,
    [
      ...imports,
      `import { rumourWorld } from './test/environments/browser/rumour-world.ts'`,
      `import { computeOutcomes } from './test/environments/browser/outcome.ts'`,
      `const scenarios = { rumourWorld, ${entries.join(', ')} }`,
      `export const run = (name, seeds) => computeOutcomes(scenarios[name], seeds)`,
    ].join('\n'),
  )
  return () => browser.close()
})

function runInChromium(name: string): Promise<unknown> {
  return page.evaluate(`bundled.run(${JSON.stringify(name)}, ${JSON.stringify(seeds)})`)
}

test('a run that exercises all floating-point code is identical in Chromium and Node.js', async () => {
  const inNode = computeOutcomes(rumourWorld, seeds)
  expect(await runInChromium('rumourWorld')).toEqual(inNode)
  expect(new Set(inNode.map(({ hash }) => hash)).size).toBe(seeds.length)
})

test.each(scenarios)('%s is the same in Chromium as in Node', async (path) => {
  const { default: scenario } = await import(resolve(path))
  expect(await runInChromium(path)).toEqual(computeOutcomes(scenario, seeds))
})
