import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { writeTempFile } from '../../real-code/programs/inline-programs.ts'

/** Runs a seed that polls for this long, in a small heap. Each iteration retains a kilobyte. */
function poll(durationMs: number) {
  const entry = pathToFileURL(join(builtPackage(), 'dist/entries/inline.js'))
  const script = `
import assert from 'node:assert'
import { simulated } from '${entry}'
const [{ verdict, plan }] = await simulated({ seed: 1, corpus: false, diagnostics: 'error' }, async () => {
  const retained = []
  for (const end = Date.now() + ${durationMs}; Date.now() < end; await new Promise(setImmediate))
    retained.push(Array(128).fill(0))
  assert(retained.length > 0)
})
console.log(JSON.stringify({ verdict, isThrottled: 'throttleLoopsAfter' in plan }))`
  const args = ['--max-old-space-size=400', writeTempFile(script, 'main.mjs')]
  const { stdout, stderr, status } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  expect(status, stderr).toBe(0)
  return { ...JSON.parse(stdout), hasNote: /^Note: .*\[slowed-run:heap]$/m.test(stderr) }
}

test('a seed whose setImmediate loop would exhaust the heap is repeated with a slower loop', () => {
  expect(poll(50_000)).toEqual({ verdict: 'passed', isThrottled: true, hasNote: true })
})

test('a long loop that fits in the heap keeps its speed', () => {
  expect(poll(600)).toEqual({ verdict: 'passed', isThrottled: false, hasNote: false })
})
