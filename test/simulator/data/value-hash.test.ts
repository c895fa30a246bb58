import { type Sim, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { readFailure } from '../../../src/platform/corpus/corpus.ts'
import { ValueHash } from '../../../src/simulator/data/value-hash.ts'
import { catchFailure } from '../../real-code/inline/run-once.ts'
import { emptyFolder } from '../../real-code/programs/inline-programs.ts'
import { createBytes, createChain, createDiamonds, createPeers, listBinaries } from './graphs.ts'

const hash = (value: unknown, isExact = true) => new ValueHash(isExact).hash({ value })

// The hashes of the long chain were computed with a larger stack.
it.each<[string, () => unknown, number[]]>([
  ['short binary data', () => listBinaries(createBytes(248)), [-492428756, 263985552]],
  ['long binary data', () => listBinaries(createBytes(65_528)), [219517740, 1394969893]],
  ['a slice of a buffer', () => createBytes(1_000).subarray(8, 900), [-282148640, -1341294931]],
  ['a cyclic graph', () => createPeers(7), [1393733163, 1393733163]],
  [
    'a cycle through a set',
    () => createChain(40, new Set([createPeers(3)])),
    [-32688140, -1237415650],
  ],
  ['many paths to an object', () => createDiamonds(15), [-748001139, -748001139]],
  [
    'a long chain',
    () => createChain(20_000, [1.5, 'a', new Set([1]), { b: undefined }, createBytes(8)]),
    [-8226789, 1848401619],
  ],
])('%s has the hashes of 0.7.0', (_, create, hashes) => {
  expect([hash(create()), hash(create(), false)]).toEqual(hashes)
})

it('the hash of large binary data depends on its type and on each byte', () => {
  const hashes = [0, 1, 40_003, 79_999].flatMap((index) => {
    const bytes = createBytes(80_000)
    bytes[index]! ^= 0x80
    return [...listBinaries(bytes).slice(1), new Set([bytes])].map((value) => hash(value))
  })
  expect(new Set(hashes).size).toBe(hashes.length)
})

it("a buffer's hash does not depend on the rest of Node's pool, or of a large buffer", () => {
  const expected = hash(Buffer.alloc(2, 'a'))
  expect(hash(Buffer.from('aa'))).toBe(expected)
  expect(hash(Buffer.alloc(100_000, 'a').subarray(5, 7))).toBe(expected)
})

it('a failure with a large buffer that 0.7.0 saved replays, and keeps its stored hashes', async () => {
  const replay = 'test/simulator/data/large-buffer-0.7.0.json'
  async function upload(sim: Sim) {
    await sim.fake('store', { async put(_body: Buffer) {} }).put(Buffer.alloc(100_000, 'a'))
    throw new Error('lost')
  }
  await expect(simulated({ title: 'upload', replay, corpus: false }, upload)).rejects.toThrow(
    /^lost/,
  )

  const options = { seeds: 1, corpus: emptyFolder(), save: true }
  const { message } = await catchFailure(simulated(options, upload))
  const { hash, trail } = readFailure(/Keep: +commit (.*?\.json)/.exec(message)![1]!)
  expect(readFailure(replay)).toMatchObject({ hash, trail })
})
