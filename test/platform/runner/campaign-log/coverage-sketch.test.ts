import { expect, it } from 'vitest'
import { CoverageSketch } from '../../../../src/platform/runner/campaign-log/coverage-sketch.ts'

const upTo = (length: number) => Array.from({ length }, (_, index) => index)

it('counts a few coverage points exactly, ignoring duplicates', () => {
  expect(new CoverageSketch([{ situations: upTo(3_000) }, { situations: upTo(4_000) }]).size).toBe(
    4_000,
  )
})

it('estimates many points within three standard errors while storing under a tenth', () => {
  const coverage = new CoverageSketch()
  const situations = coverage.add(upTo(300_000))
  expect(Math.abs(coverage.size / 300_000 - 1)).toBeLessThan(3 / 64)
  expect(situations.length).toBeLessThan(30_000)
  expect(new CoverageSketch([{ situations }]).size).toBe(coverage.size)
})
