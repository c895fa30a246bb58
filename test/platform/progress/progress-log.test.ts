import { expect, it } from 'vitest'
import { createProgressLog } from '../../../src/platform/progress/progress-log.ts'

/** Returns the lines of work that reports every second, for this many seconds. */
function printFor(seconds: number): string[] {
  const lines: string[] = []
  let now = 0
  const log = createProgressLog(() => now, { write: (line) => lines.push(line) }, 5_000)
  for (; now <= 1_000 * seconds; now += 1_000) log((elapsedMs) => `${elapsedMs / 1_000} s`)
  return lines
}

it('prints nothing for short work', () => {
  expect(printFor(4)).toEqual([])
})

it('prints after the first delay, and then every ten seconds', () => {
  expect(printFor(20)).toEqual(['lightcone: 5 s\n', 'lightcone: 15 s\n'])
})

it('prints every five minutes in the end', () => {
  expect(printFor(8 * 3_600).length - printFor(7 * 3_600).length).toBe(12)
})
