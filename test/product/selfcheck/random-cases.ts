// Turns a seed into one case of a family, and shrinks a case that raises an alarm.

import { inspect } from 'node:util'
import * as fc from 'fast-check'
import { Random } from 'lightcone'
import type { Alarm } from './relations/alarm.ts'

/** The gate checks this many scenarios. */
const defaultCount = 60

/**
 * Lists `LIGHTCONE_SELFCHECK_SEEDS` seeds from `LIGHTCONE_TEST_SEED` on.
 * @param divisor A costly family gets only the first of them: one in so many.
 */
export function listCaseSeeds(divisor = 1): number[] {
  const first = Number(process.env.LIGHTCONE_TEST_SEED ?? 1)
  const count = Number(process.env.LIGHTCONE_SELFCHECK_SEEDS ?? defaultCount)
  if (!Number.isInteger(first) || !Number.isInteger(count) || count < 1)
    throw new Error('Expected whole numbers in LIGHTCONE_TEST_SEED and LIGHTCONE_SELFCHECK_SEEDS.')
  return Array.from({ length: Math.ceil(count / divisor) }, (_, index) => first + index)
}

/** Generates the values of another arbitrary together with what it needs to shrink them. */
class ShrinkableValues<Case> extends fc.Arbitrary<fc.Value<Case>> {
  private readonly cases: fc.Arbitrary<Case>

  constructor(cases: fc.Arbitrary<Case>) {
    super()
    this.cases = cases
  }

  generate(random: fc.Random): fc.Value<fc.Value<Case>> {
    return new fc.Value(this.cases.generate(random, undefined), undefined)
  }

  canShrinkWithoutContext(_value: unknown): _value is fc.Value<Case> {
    return false
  }

  shrink(): never {
    throw new Error('A sample is not shrunk.')
  }
}

export async function drawCase<Case>(
  cases: fc.Arbitrary<Case>,
  seed: number,
): Promise<fc.Value<Case>> {
  const mixed = new Random(`selfcheck ${seed}`).int(0, 2_000_000_000)
  const [drawn] = await fc.sample(new ShrinkableValues(cases), { seed: mixed, numRuns: 1 })
  return drawn!
}

/**
 * This is no property of fast-check, because `simulated` saves no failure inside one.
 * @throws Error with the smallest case found that raises the same alarm as that of the seed.
 */
export async function requireNoAlarm<Case>(
  cases: fc.Arbitrary<Case>,
  seed: number,
  check: (input: Case) => Alarm[] | Promise<Alarm[]>,
): Promise<void> {
  const shrink = async ({ value, context }: fc.Value<Case>, alarm: Alarm): Promise<string> => {
    for (const smaller of cases.shrink(value, context)) {
      const same = (await check(smaller.value)).find(({ name }) => name === alarm.name)
      if (same !== undefined) return shrink(smaller, same)
    }
    return formatAlarm(alarm, value)
  }
  const drawn = await drawCase(cases, seed)
  const [alarm] = await check(drawn.value)
  if (alarm !== undefined) throw new Error(await shrink(drawn, alarm))
}

function formatAlarm({ name, detail }: Alarm, input: unknown): string {
  const details = [detail]
    .flat(2)
    .filter((it) => it !== undefined)
    .map((it) => (typeof it === 'string' ? it : inspect(it, { depth: 6 })))
  return [`Alarm: ${name}`, JSON.stringify(input), ...details].join('\n\n')
}
