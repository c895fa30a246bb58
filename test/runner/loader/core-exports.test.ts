import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import * as engine from '../../../src/index.ts'
import * as essentials from '../../../src/runner/loader/core-exports.ts'

it('are what lightcone exports by these names', () => {
  expect(Object.entries(engine)).toEqual(expect.arrayContaining(Object.entries(essentials)))
})

it('are all that a first protocol needs', () => {
  const [, names] = /import \{([^}]+)\} from 'lightcone'/.exec(readFileSync('templates/lock.ts', 'utf8'))!
  expect(Object.keys(essentials)).toEqual(expect.arrayContaining(names!.match(/\w+/g)!))
})
