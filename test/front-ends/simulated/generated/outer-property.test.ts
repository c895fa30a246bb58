import * as fc from 'fast-check'
import { serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { createCorpus } from '../../testing/temporary-corpus.ts'
import { startWallet } from './wallet.ts'

function createProperty(lists, corpus) {
  const faults = [serviceFaults({ kinds: ['drop'] })]
  return fc.property(lists, async (amounts) => {
    await Promise.resolve()
    await simulated({ faults, seeds: 1, corpus }, async (sim) => {
      const deposit = startWallet(sim)
      for (const amount of amounts) await deposit(amount)
    })
  })
}

const parameters = { seed: 1, numRuns: 25, examples: [[[]]] }

it('a property neither blames the empty input nor saves its candidates', {
  tags: 'slow',
}, async () => {
  const { corpus, readPlans } = createCorpus()
  const property = createProperty(fc.array(fc.integer({ min: 99, max: 101 })), corpus)
  const failure = await fc.assert(property, parameters).catch((error) => error)
  expect(failure.message).toContain('Counterexample: [[100]]\n')
  expect(failure.cause.message).toContain('was not saved')
  expect(readPlans()).toEqual([])
})

it('a property fails if none of its inputs makes a call', { tags: 'slow' }, async () => {
  const property = createProperty(fc.constant([]), false)
  const failure = await fc.assert(property, parameters).catch((error) => error)
  expect(failure.cause.message).toContain('no call to fail')
})
