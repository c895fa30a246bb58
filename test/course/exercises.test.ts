import { basename } from 'node:path'
import { expect, it } from 'vitest'
import { exercises } from './exercise-suite.ts'

// test/product/exhaustive grades their answers.
it.each(exercises)('$name has a task, hints and a discussion', ({ text }) => {
  expect(text.task).not.toBe('')
  expect(text.afterwards).not.toBe('')
  expect(text.hints.length).toBeGreaterThan(0)
})

it('gives no two exercises the same short name, by which commands and uploads find them', () => {
  expect(new Set(exercises.map(({ name }) => basename(name))).size).toBe(exercises.length)
})
