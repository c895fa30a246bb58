import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { dependsOnMode } from '../../config/test-selection.ts'

it.each([
  ['runs only there', 'test/product/exhaustive/isolation.test.ts'],
  ['calls cases()', 'test/scenarios/consistent-hashing.test.ts'],
  ['uses fast-check', 'test/simulator/kernel/map-packed.test.ts'],
  ['uses them only through a helper', 'test/catalogue/protocols/scheduling/bugs.test.ts'],
])('the exhaustive mode runs a file that %s', (_, path) => {
  expect(dependsOnMode(path)).toBe(true)
})

it('the exhaustive mode leaves out a file whose cases are fixed', () => {
  expect(dependsOnMode('test/product/cyclic-states.test.ts')).toBe(false)
})

it('tests learn the mode only from cases(), so their imports show whether they depend on it', () => {
  const readsMode = (path: string) => /\bMODE\b/.test(readFileSync(`test/${path}`, 'utf8'))
  const paths = readdirSync('test', { recursive: true, encoding: 'utf8' }).filter(
    (path) => /\.[cm]?[jt]sx?$/.test(path) && !/node_modules|__failures__/.test(path),
  )
  expect(paths.filter(readsMode)).toEqual(['cases.ts'])
})
