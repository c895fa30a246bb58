// biome-ignore-all lint/style/noCommonJs: tests Jest with CommonJS.
const assert = require('node:assert')
const imported = require('@jest/globals')
const { simulated } = require('lightcone/inline')

const { test } = imported
const run = (body) => simulated({ seeds: 2, corpus: false }, body)

imported.describe.each([
  ['the global expect', globalThis.expect],
  ['an imported expect', imported.expect],
])('%s', (_, expect) => {
  test.each([
    ['a matcher', async () => expect(1).toBe(2)],
    ['not', async () => expect(1).not.toBe(1)],
    ['resolves', () => expect(Promise.resolve(1)).resolves.toBe(2)],
    ['rejects', () => expect(Promise.resolve(1)).rejects.toThrow()],
    ['assert', async () => assert.equal(1, 2)],
  ])('a caught failure of %s fails the run', (_name, check) =>
    expect(
      run((sim) => sim.node('stub', () => {}).run(() => check().catch(() => {}))),
    ).rejects.toThrow("This check failed on 'stub'"),
  )

  test('a retried check and an expected error pass', () =>
    run(async (sim) => {
      const fail = async () => assert.equal(1, 2)
      await sim
        .node('a', () => {})
        .run(async () => {
          expect(() => assert.equal(1, 2)).toThrow()
          await expect(fail()).rejects.toThrow()
          await fail().catch((error) => expect(error).toBeDefined())
        })
      for (let attempt = 1; ; attempt++)
        try {
          return expect(attempt).toBe(3)
        } catch {
          await sim.sleep(1)
        }
    }))

  test('a check that another replaces passes', () =>
    run(async (sim) => {
      const node = sim.node('a', () => {})
      await Promise.any([1, 2].map((value) => node.run(() => expect(value).toBe(2))))
      try {
        expect(2).toBe(1)
      } catch {
        expect(2).toBe(2)
      }
    }))

  test('an expect without a matcher leaves the test undecided', () =>
    expect(run(() => [expect(false)])).rejects.toThrow('[suspicious-code:expect/matcher]'))

  test('a matcher whose argument throws passes', () =>
    run(() => assert.throws(() => expect(1).toBe(JSON.parse('{')), SyntaxError)))

  test('an expect of a promise that is not awaited does too', () =>
    expect(run(() => expect(Promise.resolve(0)).toBeTruthy())).rejects.toThrow('Add await'))

  test('an assertion that is not awaited fails the run', () =>
    expect(
      run((sim) => sim.node('a', () => [expect(sim.sleep(50)).resolves.toBe(1)])),
    ).rejects.toThrow('toBe'))
})
