// biome-ignore-all lint/style/noCommonJs: Jest loads CommonJS by default
// Also runs under node:test and mocha.
const assert = require('node:assert')
const { simulated } = require('lightcone/inline')

const it = globalThis.it ?? require('node:test').it
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
const runSlowly = (seeds) => simulated({ seeds, corpus: false }, () => block(100))

it('lets real timers fire between runs', async () => {
  await new Promise((resolve) => setTimeout(resolve, 1))
  let runs = 0
  const seen = []
  const timer = setTimeout(() => seen.push(runs) && timer.refresh(), 1)
  await simulated({ seeds: 3, corpus: false }, () => {
    block(20)
    runs++
  })
  clearTimeout(timer)
  assert(seen.some((count) => count > 0 && count < runs))
})

const exceedTimeout = () => Promise.all([runSlowly(30), runSlowly(2)])

if ('expect' in globalThis) it('passes after its timeout', exceedTimeout, 3_000)
else if (!('it' in globalThis)) it('passes after its timeout', { timeout: 3_000 }, exceedTimeout)
else {
  it('times out', () => runSlowly(1e6)).timeout(500)
  it('is not held up by the test that timed out', () => runSlowly(1))
}
