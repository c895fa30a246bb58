import assert from 'node:assert'
import { createRequire } from 'node:module'
import { setTimeout as delay } from 'node:timers/promises'
import { crash, ms, percentile, registerModel } from 'lightcone'
import 'lightcone/vitest'
import type { Sim } from 'lightcone/inline'
import { chai, assert as chaiAssert, expect, it, vi } from 'vitest'
import { UnavailableStateError } from '../../../../src/simulator/kernel/errors.ts'
import { listWarnings, runOnce } from '../run-once.ts'
import { retry, runJob, withdraw } from './other-code.ts'

/** Runs `body` with a node's handle, and returns the message of the failure or warning, if any. */
function findMessage(body) {
  const test = async (sim) => {
    const node = sim.node('a', () => 0)
    await body(node, sim)
    await sim.sleep(ms(50))
  }
  const diagnostics = { 'hidden-failure': 'error', 'not-checked': 'off' } as const
  return runOnce(test, { budget: 0, diagnostics }).then(
    () => undefined,
    ({ message }) => message,
  )
}

expect.extend({
  toFail: () => ({ pass: false, message: () => 'planted' }),
  toBeOne(value) {
    try {
      expect(value).toBe(1)
      return { pass: true, message: () => 'one' }
    } catch {
      return { pass: false, message: () => 'planted' }
    }
  },
  toFailLater: async () => ({ pass: false, message: () => 'planted' }),
})

/** A second copy of chai, which vitest does not know, like that of a project under mocha. */
const otherChai: typeof chai = await import(
  `${createRequire(import.meta.url).resolve('chai')}?copy`
)

const checks = {
  'a custom matcher': async () => expect(1).toFail(),
  'an async custom matcher': async () => expect(1).toFailLater(),
  expect: async () => expect(1, 'planted').toBe(2),
  assert: async () => assert.equal(1, 2, 'planted'),
  resolves: () => expect(Promise.resolve(1), 'planted').resolves.toBe(2),
}
const failure = /^planted.*This check failed on 'a'/s

it.for(Object.entries(checks))(
  'a hidden failure of %s fails the run',
  { tags: 'slow' },
  async ([, check]) => {
    const holdError = () => [check().finally(() => delay(100))]
    const hiders = [
      (node) => node.run(() => check().catch(() => {})),
      (node) => node.run(() => Promise.allSettled([check()])),
      (node) => node.run(check).catch(() => {}),
      (node) => Promise.allSettled([node.run(check)]),
      (node) => node.run(holdError),
      async (node, sim) => {
        await node.run(holdError)
        await sim.inject(crash('a'))
        await sim.sleep(ms(500))
      },
    ]
    for (const hide of hiders) expect(await findMessage(hide)).toMatch(failure)
  },
)

it("the body's own hidden failure fails the run, unless it expects that error", async () => {
  expect(await findMessage(() => checks.expect().catch(() => {}))).toMatch(/^planted.*on 'test'/s)
  const last = runOnce(() => checks.assert().catch(() => {}), { budget: 0 })
  await expect(last).rejects.toThrow(/^planted.*on 'test'/s)
  expect(await findMessage(() => expect(checks.assert()).rejects.toThrow())).toBeUndefined()
  const inspect = () => checks.assert().catch((error) => expect(error).toBeInstanceOf(Error))
  expect(await findMessage(inspect)).toBeUndefined()
})

it.for<[string, () => unknown]>([
  ['expect.fail', () => expect.fail('planted')],
  ['assert.fail', () => assert.fail('planted')],
  ['a matcher', () => expect(true, 'planted').toBe(false)],
])('%s fails the run if the catch for a missing error inspects it', async ([, fail]) => {
  const body = () => {
    try {
      fail()
    } catch (error) {
      expect(error).toBeInstanceOf(Error)
    }
  }
  await expect(runOnce(body, { budget: 0 })).rejects.toThrow(/^planted.*on 'test'/s)
})

it.for(['expect', 'assert'])('a stub that the body calls through a queue fails with %s', (name) =>
  expect(findMessage(() => runJob(checks[name]))).resolves.toMatch(/^planted.*on 'test'/s),
)

it("a stub's later success does not make up for its failure", async () => {
  const check = (count: number) => runJob(() => expect(count, 'planted').toBe(2))
  const sendTwice = async (node) => {
    for (const count of [1, 2]) await node.run(() => check(count))
  }
  expect(await findMessage(sendTwice)).toMatch(failure)
  expect(await findMessage(() => Promise.all([1, 2].map(check)))).toMatch(/^planted/)
})

it('a check fails a run that goes on after the body has returned', async () => {
  const holds = [percentile('low', 'latency', 50, { below: 1 })]
  const body = (sim: Sim) => sim.node('a', () => [delay(50).then(() => runJob(checks.expect))])
  await expect(runOnce(body, { holds, budget: 0 })).rejects.toThrow(failure)
})

it('an assert of the code under test gets only a warning', async () => {
  const body = (sim: Sim) => sim.node('bank', () => {}).run(() => runJob(() => withdraw(-1)))
  expect(await listWarnings(body)).toEqual(['hidden-failure:assertion'])
})

it('ignores an assert that a task expects to throw, but not a hidden one beside it', async () => {
  const expectErrors = async () => {
    expect(() => assert.equal(1, 2)).toThrow()
    expect(() => assert.equal(1, 2)).to.throw()
    assert.throws(() => assert.equal(1, 2))
    await expect(checks.assert()).rejects.toThrow()
    await assert.rejects(checks.assert)
  }
  expect(await findMessage((node) => node.run(expectErrors))).toBeUndefined()
  const hide = () => checks.assert().catch(expectErrors)
  expect(await findMessage((node) => node.run(hide))).toMatch(failure)
})

it("ignores a node's assert only if the body that expects an error receives it", async () => {
  const check = (task) => (node) => expect(node.run(task)).rejects.toThrow()
  expect(await findMessage(check(checks.assert))).toBeUndefined()
  const replaceError = () => checks.assert().catch(() => Promise.reject(new Error('other')))
  expect(await findMessage(check(replaceError))).toMatch(failure)
})

it('leaves assertion errors as they were', async () => {
  await runOnce(() => {})
  const error = await checks.assert().catch((thrown) => thrown)
  expect(error).toBeInstanceOf(assert.AssertionError)
  expect(error).toBeInstanceOf(Error)
  expect(error.stack.split('\n')[1]).toContain('hidden-failures.test.ts')
})

it.for<[string, (count: number) => unknown]>([
  ['toBe', (count) => expect(count).toBe(3)],
  ['not', (count) => expect([1, 2]).not.toContain(count)],
  ['toEqual', (count) => expect({ count }).toEqual({ count: 3 })],
  ['toThrow', (count) => expect(() => JSON.parse(count < 3 ? '1' : '{')).toThrow()],
  ['resolves', (count) => expect(Promise.resolve(count)).resolves.toBe(3)],
  ['a custom matcher', (count) => expect(count).toBeOneOf([3])],
  ["vitest's assert", (count) => chaiAssert.equal(count, 3)],
])('a retried check with %s gets only a warning, unless it never passes', async ([, check]) => {
  expect(await findMessage(() => retry(3, check))).toMatch(/^The test is undecided.*Ignore this/s)
  expect(await findMessage(() => retry(2, check))).toContain("This check failed on 'test'")
})

it('sim.until may catch the failures of a check', async () => {
  const wait = (node, sim: Sim) => {
    let count = 0
    const isReady = () => {
      try {
        return [expect(count).toBe(1)]
      } catch {}
    }
    return Promise.all([sim.until(isReady), node.run(() => count++)])
  }
  expect(await findMessage(wait)).toMatch(/^The test is undecided/)
})

/** Each body passes if its value is 2, and hides a failure otherwise. */
const alternatives: Record<string, (value: number, sim: Sim) => unknown> = {
  'try and catch'(value) {
    try {
      expect(value).toBe(1)
    } catch {
      try {
        expect(value, 'planted').toBe(2)
      } catch {}
    }
  },
  'a custom matcher that catches': (value) =>
    runJob(() => expect(value === 2 ? value : 1, 'planted').not.toBeOne()),
  'Promise.any'(value, sim) {
    const attempts = [1, value].map((own) => sim.node(`n${own}`, () => own).run(expectTwo))
    return Promise.any(attempts).catch(() => {})
  },
  'vi.waitFor over several nodes'(value, sim) {
    const nodes = ['a', 'b'].map((name) => sim.node(name, () => [0, value]))
    const check = (values: number[]) => expectTwo(values.shift())
    return vi.waitFor(() => Promise.all(nodes.map((node) => node.run(check)))).catch(() => {})
  },
  async 'a loop around run'(value, sim) {
    const node = sim.node('a', () => [0, value])
    await retry(2, () => node.run((values) => assert.equal(values.shift(), 2, 'planted')))
  },
}

const expectTwo = (value: unknown) => expect(value, 'planted').toBe(2)

it.for(Object.entries(alternatives))('%s passes if an alternative does', async ([, body]) => {
  await runOnce((sim) => body(2, sim))
  await expect(runOnce((sim) => body(3, sim), { budget: 0 })).rejects.toThrow('planted')
})

it('a later check replaces neither expect.fail nor the check of a stub', async () => {
  const missError = () => {
    try {
      expect.fail('planted')
    } catch {
      expect(1).toBe(1)
    }
  }
  const callStub = () => {
    try {
      expectTwo(1)
    } catch {}
    expect(1).toBe(1)
  }
  for (const body of [missError, callStub])
    await expect(runOnce(body, { budget: 0 })).rejects.toThrow('planted')
})

it.for(['hidden-failure', 'hidden-failure:assertion'])('the key %s accepts a caught check', (key) =>
  runOnce(() => runJob(checks.expect), { diagnostics: { [key]: 'off' } }),
)

const readOf = (output: number) => [
  { process: 'a', input: { f: 'write', value: 1 }, invoked: 0, returned: 1, outcome: 'ok' },
  { process: 'a', input: { f: 'read' }, output, invoked: 2, returned: 3, outcome: 'ok' },
]

/** Each check passes for 1. */
const otherChecks: Record<string, (value) => unknown> = {
  toBeLinearizable: (value) => expect(readOf(value)).toBeLinearizable(registerModel()),
  toBeGreaterThan: (value) => expect(value).toBeGreaterThan(0),
  'not.toMatch': (value) => expect(value && 'a').not.toMatch(/b/),
  toHaveProperty: (value) => expect(value && { value }).toHaveProperty('value'),
  'resolves.toBeLessThan': (value) => expect(Promise.resolve(value)).resolves.toBeLessThan(2),
  "chai's expect": (value) => otherChai.expect(value).to.equal(1),
  "chai's assert": (value) => otherChai.assert.isOk(value),
}

it.for(Object.entries(otherChecks))(
  'a hidden failure of %s fails the run, whatever its error',
  async ([, check]) => {
    const findFor = (value?: number) =>
      findMessage((node) => node.run(() => runJob(() => check(value))))
    expect(await findFor()).toContain("This check failed on 'a'")
    expect(await findFor(1)).toBeUndefined()
  },
)

it.for(Object.entries(otherChecks))('%s may be polled, or expected to fail', async ([, check]) => {
  const values = [undefined, 1]
  const body = async () => {
    let attempt = 0
    await vi.waitFor(() => check(values[attempt++]))
    await assert.rejects(async () => check(undefined))
  }
  expect(await findMessage(body)).toBeUndefined()
})

it('a retry of a matcher that rejects its value, or of chai, gets only a warning', async () => {
  for (const check of [otherChecks.toBeGreaterThan, otherChecks["chai's expect"]]) {
    const body = async () => {
      for (const value of [undefined, 1])
        try {
          check(value)
        } catch {
          await delay(1)
        }
    }
    expect(await findMessage(body)).toMatch(/^The test is undecided.*Ignore this/s)
  }
})

it('a matcher of an invariant may meet a locked table', async () => {
  const body = (_, sim: Sim) => {
    let isLocked = true
    const query = () => {
      if (isLocked) throw new UnavailableStateError('locked')
      return true
    }
    sim.always(() => expect(query).toSatisfy((read) => read()))
    isLocked = false
  }
  expect(await findMessage(body)).toBeUndefined()
})

it('stack traces begin where they would without lightcone', async () => {
  expect(otherChai.AssertionError).not.toBe(chai.AssertionError)
  await runOnce(() => {})
  const capture = (start?) => {
    const holder = { stack: '' }
    Error.captureStackTrace(holder, start)
    throw holder
  }
  const throwers = [
    capture,
    () => capture(capture),
    () => capture(new Proxy(capture, {})),
    () => expect(1).toBe(2),
  ]
  for (const thrower of throwers) {
    const { stack } = await Promise.resolve()
      .then(thrower)
      .catch((error) => error)
    expect(stack.split('\n')[1]).toContain('hidden-failures.test.ts')
  }
})
