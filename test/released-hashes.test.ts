import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { cases } from './cases.ts'
import { hashRuns, importScenario, recordedRuns } from './released/scenario-hashes.ts'

// Every scenario that 5c2a81a shipped still has its properties and gives the same runs. A hash may
// change only where the released run was wrong: see released/5c2a81a/corrected/README.md.

const folder = 'test/released/5c2a81a'
const readJson = (path: string) => JSON.parse(readFileSync(`${folder}/${path}`, 'utf8'))

const released: Record<string, string[]> = readJson('hashes.json')
const releasedProperties: Record<string, string[]> = readJson('properties.json')
const corrections = readdirSync(`${folder}/corrected`)
  .filter((file) => file.endsWith('.json'))
  .flatMap((file) =>
    Object.entries<{ reason: string; hashes: string[] }>(readJson(`corrected/${file}`)),
  )
const corrected = new Map(corrections)

test.for(Object.keys(released))('%s', async (name) => {
  const scenario = await importScenario(name)
  const properties = [...scenario.holds, ...scenario.violates].map((property) => property.name)
  expect(properties).toEqual(expect.arrayContaining(releasedProperties[name]!))

  const count = cases(recordedRuns.length, 1)
  const expected = (corrected.get(name)?.hashes ?? released[name]!).slice(0, count)
  const actual = hashRuns(scenario, count)
  const hint =
    `${actual}` === `${expected}` ? '' : `"hashes": ${JSON.stringify(hashRuns(scenario))}`
  expect(actual, hint).toEqual(expected)
})

test('each corrected scenario is listed once, has a reason and differs from the release', () => {
  expect(corrected.size).toBe(corrections.length)
  for (const [name, { reason, hashes }] of corrections) {
    expect(reason, name).toMatch(/\w/)
    expect(released[name], name).toHaveLength(hashes.length)
    expect(hashes, name).not.toEqual(released[name])
  }
})
