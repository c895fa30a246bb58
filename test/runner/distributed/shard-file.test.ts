import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import {
  readShardResults,
  serializeShardResult,
  sliceKey,
} from '../../../src/runner/distributed/shard-file.ts'
import { getSeedLabel } from '../../../src/runner/workers/run-worker.ts'

it.each([
  ['seeds', { isGuided: false }, 3],
  ['systematic', { isGuided: true, isSystematic: true }, 'systematic 3'],
  ['guided', { isGuided: true }, 'game 3'],
  ['guided', { isGuided: true, isJitter: true }, 'jitter 3'],
  ['guided', { isGuided: true, isRough: true }, 'rough run 3'],
  ['guided', { kind: 'rough' }, 'rough run 3'],
])('a hang that a part stores under %s with %j is that of %s', async (field, marks, label) => {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-part-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const path = join(folder, 'part-1.jsonl')
  const run = { shards: 1, seeds: { first: 1, last: 5 }, scenarios: [] }
  const runError = { type: 'stuck', seed: 3, ...marks }
  const result = { seeds: { runError: null }, guided: null, [field]: { runError } }
  writeFileSync(path, serializeShardResult(run, 1, [{ scenario: 0, first: 1, result }]).join(''))
  const { results } = await readShardResults([path])
  expect(getSeedLabel(results.get(sliceKey(0, 1))![field].runError)).toBe(label)
})
