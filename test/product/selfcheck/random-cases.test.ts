import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { requireNoAlarm } from './random-cases.ts'

test('an alarm shrinks to the smallest case with the same alarm', async () => {
  const check = (size: number) => [{ name: size >= 100 ? 'large' : 'small' }]
  await expect(requireNoAlarm(fc.nat(), 1, check)).rejects.toThrow(/^Alarm: large\s+100$/)
})
