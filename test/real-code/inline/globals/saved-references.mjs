// Saves the real functions, and then loads the entry point whose URL is the argument.
import assert from 'node:assert/strict'
import crypto from 'node:crypto'
import { promisify } from 'node:util'

const saveFunctions = () => [
  Date.now,
  setTimeout.bind(null, () => {}),
  promisify(crypto.scrypt).bind(null, 'password', 'salt', 8, { N: 16 }),
  crypto.randomBytes.bind(null, 16),
  promisify(crypto.randomFill).bind(null, Buffer.alloc(4)),
  promisify(crypto.checkPrime).bind(null, 7n),
  promisify(crypto.hkdf).bind(null, 'sha256', 'key', 'salt', 'info', 8),
  promisify(crypto.generateKey).bind(null, 'hmac', { length: 64 }),
  promisify(crypto.generateKeyPair).bind(null, 'ed25519', {}),
]
const savedEarly = saveFunctions()
const [RealDate, now, random, randomInt] = [Date, Date.now, Math.random, crypto.randomInt]
const { instant } = Temporal.Now
const { simulated } = await import(process.argv[2])
const runOnce = (body) => simulated({ seed: 1, corpus: false }, body)

const leaks = [
  [() => new RealDate(), /real Date at/],
  [() => now(), /real Date.now at/],
  [() => instant(), /real Temporal.Now.instant at/],
  [() => random(), /real Math.random at/],
  [() => randomInt(2), /real crypto.randomInt at/],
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

// The advice, to import lightcone first, works in a test with a fake.
const runWithFake = (use) =>
  runOnce(async (sim) => {
    const db = sim.fake('db', { get: async () => 1 })
    await use()
    assert.equal(await db.get(), 1)
  })
for (const use of savedEarly)
  await assert.rejects(runWithFake(use), /Import lightcone\/inline before/)
for (const use of saveFunctions()) await runWithFake(use)
