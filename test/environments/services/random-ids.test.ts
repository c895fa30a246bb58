import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'

it.each([
  ['nanoid-5', ({ nanoid }) => nanoid()],
  ['nanoid-5', ({ customAlphabet }) => customAlphabet('abc', 30)()],
  ['nanoid-6', ({ nanoid }) => nanoid()],
  ['uuid-8', ({ v4 }) => v4()],
])('the ids of %s follow the seed', async (name, createId) => {
  const exports = await import(name)
  async function listIds(seed: number): Promise<string[]> {
    let ids: string[] = []
    await simulated({ seed, corpus: false }, async () => {
      ids = Array.from({ length: 200 }, () => createId(exports))
      ids.push(crypto.randomUUID())
    })
    createId(exports)
    return ids
  }
  const [first, other, again] = [await listIds(1), await listIds(2), await listIds(1)]
  expect(again).toEqual(first)
  expect(new Set([...first, ...other]).size).toBe(402)
})
