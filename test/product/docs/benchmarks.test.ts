import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'

// This benchmark bundles internal modules, so a new import in src can break it.
test('the benchmark of counterexamples explains and checks a failure', { tags: 'slow' }, () => {
  const args = ['bench/main.ts', 'steps', 'reusesIds']
  const output = execFileSync(process.execPath, args, { encoding: 'utf8' })
  expect(output).toMatch(/^reusesIds .*(?:fails +){4}holds/m)
})
