import { stripVTControlCharacters } from 'node:util'
import { expect, it } from 'vitest'
import { explainFailure } from '../../../src/front-ends/testing/explained-failure.ts'
import { ScenarioCall } from '../../../src/front-ends/testing/scenario-call.ts'
import { parseSearchToken, parseToken } from '../../../src/platform/corpus/token.ts'
import { at, crash } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'
import lock from './lock-server.ts'
import { withoutTokens } from './vitest/message-of.ts'

const faults = [at(ms(80), crash('server', { lasts: ms(2) }))]
const property = 'mutual exclusion'
const failing = {
  scenario: lock,
  plan: { ...planOf(lock, 1), faults },
  property,
  call: new ScenarioCall(lock, {}, { kind: 'seeds', testFile: import.meta.filename }),
}
const code = (number: number) => (text: string) => `\x1b[${number}m${text}\x1b[0m`
const palette = { violated: code(31), heading: code(1), faint: code(2) }

it('colours highlight headings, times and violations without changing the text', {
  tags: 'slow',
}, async () => {
  const coloured = explainFailure(failing).text(palette)
  await expect(withoutTokens(coloured)).toMatchFileSnapshot('lock-in-colours.txt')
  expect(stripVTControlCharacters(coloured)).toBe(explainFailure(failing).text())
})

it('a plan that is too long for a token gets one that repeats its search', {
  tags: 'slow',
}, () => {
  const seed = planOf({ ...lock, until: seconds(60) }, 7)
  const long = {
    ...failing,
    scenario: { ...lock, until: seconds(60) },
    plan: seed,
    search: { seed: 7 },
  }
  const text = explainFailure(long, { budget: 0 }).text()
  const [token] = /lc1_[\w-]+/.exec(text)!
  expect(parseSearchToken(token)).toMatchObject({ search: { seed: 7 } })
  expect(() => parseToken(token)).toThrow('repeats the search of a test')
})

it('a long script is truncated to fit a screen, and a long trace keeps its last events', {
  tags: 'slow',
}, () => {
  const many = Array.from({ length: 50 }, (_, index) =>
    at(ms(80 + index), crash('server', { lasts: 500 })),
  )
  const text = explainFailure(
    { ...failing, plan: { ...planOf(lock, 4), faults: many } },
    { budget: 0 },
  ).text()
  expect(text).toContain(' With { budget: seconds(60) } it may get smaller.\nReplay: ')
  expect(text).toMatch(/\n {2}fault#4: at [^\n]*\n {2}… 46 faults more\n/)
  expect(text).toMatch(/holds: false → true.*\n\nInputs of this run/)
})
