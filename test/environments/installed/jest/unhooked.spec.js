// biome-ignore-all lint/style/noCommonJs: Jest loads CommonJS by default
const { simulated } = require('lightcone/inline')

const run = (body) => simulated({ seed: 1, corpus: false }, body)

it('Array.fromAsync keeps its node', () =>
  run(async (sim) => {
    const store = sim.fake('store', { get: async (key) => key * 2 })
    expect(await Array.fromAsync([1, 2], (key) => store.get(key))).toEqual([2, 4])
  }))

it('AsyncDisposableStack keeps its node', () =>
  run(async () => {
    const years = []
    const stack = new AsyncDisposableStack()
    for (const _ of [1, 2]) stack.defer(() => years.push(new Date().getUTCFullYear()))
    await stack[Symbol.asyncDispose]()
    expect(years).toEqual([2025, 2025])
  }))
