import { readFileSync, writeFileSync } from 'node:fs'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { readFailure, saveFailure } from '../../../src/platform/corpus/corpus.ts'
import { describeErrorOrigin } from '../../../src/simulator/kernel/error-origin.ts'
import { removeUrlPasswords } from '../../../src/simulator/kernel/url-passwords.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'
import { emptyFolder } from '../../real-code/programs/inline-programs.ts'

it.each([
  ['redis://:hunter@cache', 'redis://:***@cache'],
  ['amqp://me@home:hun:t@er@queue/a', 'amqp://me@home:***@queue/a'],
  [
    'postgres://db/shop?user=app&password=hunter&ssl=1',
    'postgres://db/shop?user=app&password=***&ssl=1',
  ],
  ["expected 'postgres://app:hunt…' to be", "expected 'postgres://app:***…' to be"],
  ['http://web:80/@me or http://web:80…', 'http://web:80/@me or http://web:80…'],
])('%s is digested as %s', (text, saved) => {
  expect([text, saved].map(removeUrlPasswords)).toEqual([saved, saved])
})

it("an error's origin, which campaign logs store, has no password", () => {
  expect(describeErrorOrigin('cannot reach redis://:hunter@cache')).not.toContain('hunter')
})

it('a saved failure has no password, replays, and matches an older file that has one', async () => {
  const corpus = emptyFolder()
  const url = 'postgres://app:hunter@db/shop'
  const fail = () =>
    catchFailure(
      simulated({ seeds: 1, title: 'connect', corpus, save: true }, async (sim) => {
        const driver = { connect: (_url: string) => ({ async ping() {} }) }
        await sim.fake('db', driver).connect(url).ping()
        throw new Error(`cannot reach ${url}`)
      }),
    )
  const path = /Keep: +commit (.*?\.json)/.exec((await fail()).message)![1]!
  const text = readFileSync(path, 'utf8')
  expect(text).not.toContain('hunter')
  expect((await fail()).message).toContain(`${path} still fails.`)

  const failure = readFailure(path)
  const message = `a handler of test (test) threw Error: cannot reach ${url}`
  writeFileSync(path, text.replace(/"messageDigest": "\w+"/, `"message": "${message}"`))
  expect(readFailure(path)).toEqual(failure)
  expect(saveFailure(corpus, failure)).toEqual({ path, isNew: false })
})
