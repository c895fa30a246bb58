import { inspect } from 'node:util'
import { expect, it } from 'vitest'
import { runOnce } from '../run-once.ts'

it('inspecting a promise does not print its owner', () =>
  runOnce(() => {
    expect(inspect(Promise.resolve(1))).not.toMatch(/Incarnation|run:/)
  }))
