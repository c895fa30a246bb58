import { matchesGlob } from 'node:path'
import { expect, test } from 'vitest'
import { runOnce } from '../run-once.ts'

test("the first call of path.matchesGlob draws none of a node's random numbers", async () => {
  const drawn = new Set<number>()
  for (const _ of [1, 2])
    await runOnce(() => {
      expect(matchesGlob('a/b.js', '**/*.js')).toBe(true)
      drawn.add(Math.random())
    })
  expect(drawn.size).toBe(1)
})
