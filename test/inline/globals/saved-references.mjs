// Saves the real functions, and then loads the entry point whose URL is the argument.
import assert from 'node:assert/strict'

const [RealDate, now, random] = [Date, Date.now, Math.random]
const { simulated } = await import(process.argv[2])
const runOnce = (body) => simulated({ seed: 1, corpus: false }, body)

const leaks = [
  [() => new RealDate(), /real Date at/],
  [() => now(), /real Date.now at/],
  [() => random(), /real Math.random at/],
]
const earlierTests = [
  () => {},
  (sim) => assert.ok(sim),
  (sim) => {
    if (!sim) assert.ok(sim)
  },
]
for (const earlierTest of earlierTests)
  for (const [leak, message] of leaks) {
    await runOnce(earlierTest)
    const repeat = (count) => {
      for (let index = 0; index < count; index++) leak()
    }
    // Many calls remove the breakpoints, and let V8 optimize the call.
    for (const rounds of [1, 1_000]) {
      for (let round = 0; round < rounds; round++) repeat(50)
      await assert.rejects(
        runOnce(() => repeat(1)),
        message,
      )
    }
  }
