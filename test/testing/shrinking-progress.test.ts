import { expect, it } from 'vitest'
import {
  announceFailure,
  createFailureAnnouncer,
  createProgressPrinter,
} from '../../src/testing/shrinking-progress.ts'

it('stays silent while shrinking is quick, and then reports at most every ten seconds', () => {
  const lines: string[] = []
  let now = 0
  const print = createProgressPrinter(() => now, { write: (text) => lines.push(text) })
  for (; now < 25_000; now += 1_000)
    print({ faults: 2, operations: 0, nodes: 3, pins: 0 }, now / 1_000)
  expect(lines.map((text) => /tried: (\d+)/.exec(text)![1])).toEqual(['10', '20'])
})

it('announces the first failure once, if the campaign goes on for a second', () => {
  let now = 0
  const announced: unknown[] = []
  const onProgress = createFailureAnnouncer(
    (_plan, property, origin) => announced.push([now, property, origin]),
    () => now,
  )
  const failure = { violation: { property: 'safe' }, runs: [{ plan: { seed: '7' } }] }
  for (; now < 5_000; now += 500) onProgress({ failures: now < 2_000 ? [] : [failure] })
  expect(announced).toEqual([[3_000, 'safe', expect.stringContaining('seed 7')]])
})

it('does not say that no fault is left, since operations may inject some', () => {
  const lines: string[] = []
  let now = 0
  const print = createProgressPrinter(() => now, { write: (text) => lines.push(text) })
  now = 10_000
  print({ faults: 0, operations: 9, nodes: 3, pins: 0 }, 12)
  expect(lines).toEqual([expect.stringMatching(/plans tried: 12, operations left: 9\n$/)])
})

it.each([
  ["ConformanceError: 'validity' is violated.\nA read:\n  At 1 s", "'validity' is violated."],
  ['Error: first\nsecond', 'Error: first …'],
])('announces %j in three lines', (error, end) => {
  const texts: string[] = []
  const failure = { property: 'no-crash', message: `a handler of test threw ${error}` }
  announceFailure('store', failure, 'Seed 1 fails.', 'a.json', {
    write: (text) => texts.push(text),
  })
  const lines = texts.join('').trimEnd().split('\n')
  expect(lines).toHaveLength(3)
  expect(lines[0]!.slice(-end.length)).toBe(end)
})

it('indents each line that says which runs failed', () => {
  const texts: string[] = []
  const origin = 'Seed 1 fails.\nA different failure occurs in seed 2.'
  announceFailure('store', { property: 'safe', message: '' }, origin, undefined, {
    write: (text) => texts.push(text),
  })
  expect(texts).toEqual([
    "lightcone: 'store' fails: safe is violated\n  Seed 1 fails.\n  A different failure occurs in seed 2.\n",
  ])
})
