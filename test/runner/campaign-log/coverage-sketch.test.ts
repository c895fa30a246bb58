import { expect, it } from 'vitest'
import { Coverage } from '../../../src/runner/campaign-log/coverage-sketch.ts'

const upTo = (length: number) => Array.from({ length }, (_, at) => at)

it('counts few situations exactly, each once', () => {
  expect(new Coverage([{ situations: upTo(3_000) }, { situations: upTo(4_000) }]).size).toBe(4_000)
})

it('estimates many within three standard errors, from a tenth of them', () => {
  const coverage = new Coverage()
  const situations = coverage.add(upTo(300_000))
  expect(Math.abs(coverage.size / 300_000 - 1)).toBeLessThan(3 / 64)
  expect(situations.length).toBeLessThan(30_000)
  expect(new Coverage([{ situations }]).size).toBe(coverage.size)
})
