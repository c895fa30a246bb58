import { expect, it } from 'vitest'
import {
  announceFailure,
  createFailureAnnouncer,
  createProgressPrinter,
} from '../../../src/front-ends/testing/shrinking-progress.ts'
import { at, crash, seconds } from '../../../src/lightcone.ts'
import { CredentialFilter } from '../../../src/platform/credentials/credential-filter.ts'

const createPlan = (count: number, conditions: number[] = []) => ({
  faults: Array.from({ length: count }, (_, index) => at(seconds(index + 1), crash('n1'))),
  conditions,
})

it('stays silent while shrinking is quick, and then reports at most every ten seconds', () => {
  const lines: string[] = []
  let now = 0
  const { progress: print } = createProgressPrinter(new CredentialFilter(), () => now, {
    write: (text) => lines.push(text),
  })
  for (; now < 25_000; now += 1_000)
    print({ faults: 2, operations: 0, nodes: 3, pins: 0 }, now / 1_000, createPlan(2))
  expect(lines.map((text) => /tried: (\d+)/.exec(text)![1])).toEqual(['10', '20'])
})

it('announces the first failure once, if the campaign goes on for a second', () => {
  let now = 0
  const announced: unknown[] = []
  const onProgress = createFailureAnnouncer(
    (_plan, property, origin) => announced.push([now, property, origin.text]),
    () => now,
  )
  const failure = { violation: { property: 'safe' }, runs: [{ plan: { seed: '7' } }] }
  for (; now < 5_000; now += 500) onProgress({ failures: now < 2_000 ? [] : [failure] })
  expect(announced).toEqual([[3_000, 'safe', expect.stringContaining('seed 7')]])
})

it('does not say that no fault is left, since operations may inject some', () => {
  const lines: string[] = []
  let now = 0
  const { progress: print } = createProgressPrinter(new CredentialFilter(), () => now, {
    write: (text) => lines.push(text),
  })
  now = 10_000
  print({ faults: 0, operations: 9, nodes: 3, pins: 0 }, 12, createPlan(0))
  expect(lines).toEqual([expect.stringMatching(/plans tried: 12, operations left: 9\n$/)])
})

function printProgress(plan, filter = new CredentialFilter()) {
  let [now, line] = [0, '']
  const { progress: print } = createProgressPrinter(filter, () => now, {
    write: (text) => (line += text),
  })
  now = 10_000
  print({ faults: plan.faults.length + plan.conditions.length, operations: 3 }, 12, plan)
  return line
}

it.each([
  [createPlan(2), /faults left: 2 \(at 1 s crash n1.*; at 2 s crash n1.*\), operations left: 3\n$/],
  [createPlan(4), /faults left: 4 \(.*at 4 s crash n1/],
  [createPlan(0, [2]), /faults left: 1 \(the conditional faults\[2\]\)/],
  [createPlan(5), /faults left: 5, operations/],
  [createPlan(4, [0]), /faults left: 5, operations/],
])('names the remaining faults once there are at most four (%#)', (plan, pattern) => {
  expect(printProgress(plan)).toMatch(pattern)
})

it('hides a credential in the name of a remaining fault', () => {
  const filter = new CredentialFilter()
  filter.learn({ password: 'opensesame' })
  const call = { from: 'a', to: 'b', name: 'GET /opensesame', nth: 1, action: { type: 'drop' } }
  const plan = { faults: [{ at: 0, fault: { type: 'call', ...call } }], conditions: [] }
  expect(printProgress(plan, filter)).toMatch(/GET \/<secret \w+>/)
})

it('goes on reporting while no simpler plan is found', () => {
  const lines: string[] = []
  let now = 0
  const output = { write: (text) => lines.push(text) }
  const { progress, onStep } = createProgressPrinter(new CredentialFilter(), () => now, output)
  progress({ faults: 1, operations: 0 }, 3, createPlan(1))
  for (; now < 25_000; now += 1_000) onStep(false)
  const line = expect.stringMatching(/still shrinking .*, faults left: 1 \(at 1 s crash n1/)
  expect(lines).toEqual([line, line])
})

function announce(error: string, details) {
  const texts: string[] = []
  const failure = { property: 'no-crash', message: `a handler of test threw ${error}` }
  const announcement = { origin: 'Seed 1 fails.', path: 'a.json', ...details }
  announceFailure('store', failure, announcement, { write: (text) => texts.push(text) })
  expect(texts).toHaveLength(1)
  return texts[0]!.trimEnd().split('\n')
}

const suiteError = "ConformanceError: 'validity' is violated.\nA read:\n  At 1 s\nThe faults"

it('announces an error in three lines', () => {
  const lines = announce('Error: first\nsecond', {})
  expect(lines).toHaveLength(3)
  expect(lines[0]).toBe("lightcone: 'store' fails: Error: first …")
})

it("announces a suite's finding, and says that it is not shrunk", () => {
  expect(announce(suiteError, { finding: 'A read:\n  At 1 s' })).toEqual([
    "lightcone: 'store' fails: ConformanceError: 'validity' is violated.",
    '  A read:',
    '    At 1 s',
    expect.stringContaining('the run before shrinking'),
    '  Seed 1 fails.',
    expect.stringContaining('a.json'),
  ])
})

it('keeps the summary and the latest requests of a long finding, within twelve lines', () => {
  const requests = Array.from({ length: 12 }, (_, index) => `  ${index} ${'x'.repeat(300)}`)
  const lines = announce(suiteError, { finding: ['A read:', ...requests].join('\n') })
  expect(lines).toHaveLength(12)
  expect(lines.slice(1, 3)).toEqual(['  A read:', '    …'])
  expect(lines[8]).toMatch(/^ {4}11 x{190,200}…$/)
})
