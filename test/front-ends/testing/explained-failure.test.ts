import { stripVTControlCharacters } from 'node:util'
import { expect, it } from 'vitest'
import { explainFailure } from '../../../src/front-ends/testing/explained-failure.ts'
import { readFailure } from '../../../src/platform/corpus/corpus.ts'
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
  isDeclared: true,
  file: 'lock',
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

it('a plan that is too long for a token is kept in a file, and found again by its seed', {
  tags: 'slow',
}, () => {
  const seed = planOf({ ...lock, until: seconds(60) }, 7)
  const long = {
    ...failing,
    scenario: { ...lock, until: seconds(60) },
    plan: seed,
    searchOptions: 'seeds: [7, 7]',
  }
  const text = explainFailure(long, { budget: 0 }).text()
  expect(text).toMatch(/npx lightcone replay \S+\.json\n/)
  expect(text).toMatch(/copy that file.*\n.*\{ replay: pathOfTheCopy \}/)
  expect(readFailure(/replay (\S+\.json)/.exec(text)![1]!).schedule).toBeDefined()
  expect(text).toContain('finds it again with { seeds: [7, 7] }')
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
  expect(text).toContain('\nWith more time it may get smaller: { budget: seconds(60) }.\n\n')
  expect(text).toMatch(/\n {4}fault#\d+: at [^\n]*\n {4}… 47 faults more\n/)
  expect(text).toMatch(/holds: false → true.*\n\nCounterexample/)
})

it('a scenario without a file of its own needs one for the command line, and says so', {
  tags: 'slow',
}, () => {
  const text = explainFailure({ ...failing, file: null }).text()
  expect(withoutTokens(text)).toContain(
    'To see it again, event by event, or with --report run.html as a page, with the scenario exported by default from my-scenario.ts:\n  npx lightcone replay lc1_… my-scenario.ts\n',
  )
})

it('an undeclared property must be added for the command line, and is passed directly in a test', {
  tags: 'slow',
}, () => {
  const text = explainFailure({ ...failing, isDeclared: false }).text()
  expect(text).toContain(
    'event by event, add the property to the holds list of the scenario:\n  npx lightcone replay lc1_',
  )
  expect(text).toContain('expect(myScenario).toUphold(myProperty, { token: theTokenAbove })')
  expect(text.match(/lc1_/g)).toHaveLength(1)
})
