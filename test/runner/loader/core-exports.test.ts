import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import * as engine from '../../../src/index.ts'
import * as essentials from '../../../src/runner/loader/core-exports.ts'

it("the essentials are identical to lightcone's exports of the same names", () => {
  expect(Object.entries(engine)).toEqual(expect.arrayContaining(Object.entries(essentials)))
})

it("the essentials cover the starter protocol's imports", () => {
  const [, names] = /import \{([^}]+)\} from 'lightcone'/.exec(
    readFileSync('templates/lock.ts', 'utf8'),
  )!
  expect(Object.keys(essentials)).toEqual(expect.arrayContaining(names!.match(/\w+/g)!))
})
