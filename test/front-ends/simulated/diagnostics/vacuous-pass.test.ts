import { races } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'

it('says that races() cannot reorder a plain fake beside the work that it delays', async () => {
  const options = {
    seeds: 2,
    corpus: false,
    faults: [races()],
    diagnostics: { 'not-explored': 'error' },
  }
  const storeDigest = (isNode) => async (sim) => {
    const fake = { put: async () => true }
    const store = isNode ? sim.fake('store', fake) : fake
    await crypto.subtle.digest('SHA-256', new Uint8Array(1))
    expect(await store.put()).toBe(true)
  }
  await expect(simulated(options, storeDigest(false))).rejects.toThrow('no node called another')
  await simulated(options, storeDigest(true))
})
