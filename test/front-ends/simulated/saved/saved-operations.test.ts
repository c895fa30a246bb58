import * as fc from 'fast-check'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { createCorpus } from '../../testing/temporary-corpus.ts'

const digits = fc.integer({ min: 0, max: 9 })
const [gone, changed, unknown] = [
  /still fails\. But the option operations no longer generates .* delete \S+\.json\./,
  /still fails\. But the option operations has changed since.* delete \S+\.json\./,
  /still fails\. If the option operations no longer generates/,
]
const objects = fc.constantFrom({ a: 1 }, { b: 2 })
const records = (key) => fc.array(fc.record({ [key]: digits }))

it.each([
  ['the same', fc.array(digits), fc.array(digits), /still fails\. Add /],
  ['wider', fc.array(digits), fc.array(fc.nat(99)), /still fails\. Add /],
  ['narrower', fc.array(digits), fc.array(fc.integer({ min: 1, max: 9 })), gone],
  ['filtered', fc.array(digits), fc.array(digits.filter((it) => it > 0)), gone],
  ['renamed', records('amount'), records('cents'), gone],
  ['mapped', fc.array(digits), fc.array(digits.map((it) => it + 1)), changed],
  ['unable to recognize copies', fc.array(objects), fc.array(objects), unknown],
  ['the same function', () => [0], () => [0], /still fails\. Add /],
  ['another function', () => [0], () => [1], changed],
])(
  'the report of a saved failure whose arbitrary is %s',
  { tags: 'slow' },
  async (_, before, after, text) => {
    const { corpus } = createCorpus()
    const run = (operations) =>
      simulated({ operations, seeds: 5, title: 'empty', corpus }, (sim) => {
        expect(sim.operations).toEqual([])
      })
    await expect(run(before)).rejects.toThrow('Keep:   commit')
    await expect(run(after)).rejects.toThrow(text)
  },
)

it('a failure is not saved if its arbitrary cannot generate it again', {
  tags: 'slow',
}, async () => {
  const { corpus, readPlans } = createCorpus()
  let count = 0n
  const operations = fc.tuple(digits.map(() => count++))
  await expect(simulated({ operations, corpus }, () => expect.fail())).rejects.toThrow(
    'It cannot be saved',
  )
  expect(readPlans()).toEqual([])
})

it('the reason why it is not saved hides credentials', { tags: 'slow' }, async () => {
  let count = 0n
  const operations = fc.tuple(digits.map(() => ['postgres://app:madeUpPw9f8e7d6c5b@db/x', count++]))
  const { corpus } = createCorpus()
  const { message } = await simulated({ operations, corpus }, () => expect.fail()).catch((it) => it)
  expect(message).toMatch(/^Keep: .*postgres:..app:<secret/m)
  expect(message).not.toContain('madeUpPw')
})
