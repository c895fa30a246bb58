import * as fc from 'fast-check'
import { expect } from 'vitest'
import { checkSynchronously } from '../../../../src/front-ends/testing/fast-check/compatibility.ts'

const foreignValues = [
  undefined,
  null,
  'text',
  0.5,
  -1,
  {},
  [1.5, 2],
  [null],
  [{}],
  [[]],
  [{ at: 0, fault: {} }],
]

/**
 * Tests fast-check's contract: generation depends on the seed alone; generated and shrunk values
 * meet the constraints; shrinking terminates; and `canShrinkWithoutContext` claims only values
 * that meet the constraints.
 * @param outside well-formed values that break the constraints
 */
export function expectLawful<Value>(
  arbitrary: fc.Arbitrary<Value>,
  isWithin: (value: Value) => boolean,
  outside: readonly unknown[] = [],
): void {
  const { numRuns = 100 } = fc.readConfigureGlobal()
  const expectWithin = (value: Value) => {
    if (!isWithin(value)) expect.unreachable(`outside the constraints: ${JSON.stringify(value)}`)
  }
  const samples = listSamples(arbitrary)
  expect(samples).toHaveLength(numRuns)
  expect(JSON.stringify(listSamples(arbitrary))).toBe(JSON.stringify(samples))
  samples.forEach(expectWithin)

  // Each pattern of failures leads the shrinker down another path.
  for (let seed = 1; seed <= numRuns / 4; seed++) {
    const seen: Value[] = []
    const passes = (value: Value) => {
      seen.push(value)
      if (seen.length > 20_000) return true
      return seen.length > 1 && seen.length % (seed + 1) !== 0
    }
    const parameters = { seed, numRuns: 1 }
    expect(checkSynchronously(fc.noBias(arbitrary), passes, parameters).failed).toBe(true)
    expect(seen.length).toBeLessThan(20_000)
    seen.forEach(expectWithin)
  }

  for (const value of [...foreignValues, ...outside])
    expect(arbitrary.canShrinkWithoutContext(value), JSON.stringify(value)).toBe(false)
  for (const value of samples.filter((one) => arbitrary.canShrinkWithoutContext(one)).slice(0, 3))
    for (const shrunk of arbitrary.shrink(value, undefined).take(50)) expectWithin(shrunk.value)
}

function listSamples<Value>(arbitrary: fc.Arbitrary<Value>): Value[] {
  const samples: Value[] = []
  checkSynchronously(arbitrary, (value) => samples.push(value) > 0, { seed: 1 })
  return samples
}
