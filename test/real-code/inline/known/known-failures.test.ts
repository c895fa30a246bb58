import { serviceFaults } from 'lightcone'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'

/** A lost reply repeats the mail, or the charge. */
const run = (
  check: (counts: Record<string, number>, sim: Sim) => void,
  options: SimulatedOptions = {},
) =>
  simulated(
    {
      faults: [serviceFaults({ kinds: ['drop'] })],
      seeds: 2,
      corpus: false,
      diagnostics: 'error',
      ...options,
    },
    async (sim) => {
      const counts: Record<string, number> = { mail: 0, pay: 0 }
      for (const name in counts) sim.node(name, (node) => node.onMessage(() => ++counts[name]!))
      for (const name in counts) while (!(await sim.call(name, { type: 'do' }).catch(() => null)));
      check(counts, sim)
    },
  )

test('keepGoing explains each distinct failure', { tags: 'slow' }, async () => {
  const { message, errors } = await run(
    ({ mail, pay }) => {
      expect(mail, 'one mail').toBe(1)
      expect(pay, 'one charge').toBe(1)
    },
    { keepGoing: true },
  ).catch((error) => error)
  expect(message).toMatch(/^2 distinct failures:\n1. one mail.*\n2. one charge/)
  expect(errors[0].message).toContain('from test to mail')
  expect(errors[1].message).toContain('from test to pay')
})

test('a known failure passes without a warning, and does not hide the next check', async () => {
  await run(({ mail }, sim) => sim.knownFailure('twice', () => expect(mail).toBe(1)))
  const both = run(({ mail }, sim) => {
    sim.knownFailure('twice', () => expect(mail).toBe(1))
    expect(mail, 'the next check').toBe(1)
  })
  await expect(both).rejects.toThrow(/^the next check/)
})

test.for([
  ['never fails', () => expect(1).toBe(1), 'not-exercised:known'],
  ['throws another error', () => JSON.parse('{'), 'JSON'],
  ['is asynchronous', async () => {}, 'returned a promise'],
] as const)('a known failure that %s is reported', async ([, check, text]) => {
  await expect(run((_, sim) => sim.knownFailure('known', check))).rejects.toThrow(text)
})
