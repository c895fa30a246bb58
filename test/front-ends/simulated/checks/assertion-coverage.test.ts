import assert, { strictEqual } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { setTimeout as delay } from 'node:timers/promises'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { AssertionCoverage } from '../../../../src/front-ends/simulated/checks/assertion-coverage.ts'
import { trackOwners } from '../../../../src/real-code/inline/run/ownership.ts'

type Body = (sim: Sim) => unknown

const runTwice = (body: Body) =>
  simulated({ seeds: 2, corpus: false, diagnostics: { 'not-checked': 'error' } }, body)

/** Calls a synchronous body, and returns what would be reported. */
const report = (body: (value: number) => unknown) =>
  trackOwners(() => {
    const coverage = new AssertionCoverage(body, false)
    body(0)
    coverage.stop()
    return coverage.describeUnreached()
  })

async function checkLater(value: number) {
  await new Promise(() => {})
  expect(value).toBe(1)
}

const createAccount = () => ({
  withdraw: (amount: number) => assert(amount > 0),
  check: (balance: number) => expect(balance).toBe(1),
})

const sendTo = async (sim: Sim, handler: (message: unknown) => unknown) => {
  sim.node('a', (node) => node.onMessage(handler))
  await sim.sleep(5)
  sim.send('a', 1)
}

const bodiesThatEndEarly: [string, Body, string][] = [
  ['a handler', (sim) => sendTo(sim, (sent) => expect(sent).toBe(1)), 'expect(sent).toBe(1)'],
  ['a chain', (sim) => sendTo(sim, (sent) => expect(`${sent}`).to.equal('1')), '.to.equal('],
  [
    'after a regular expression',
    (sim) => sendTo(sim, (sent) => expect(/`\//.test(`${sent}`)).toBe(false)),
    'toBe(false)',
  ],
  ['a property', (sim) => sendTo(sim, (sent) => expect(sent).to.be.ok), '.to.be.ok'],
  [
    'a property of an awaited value',
    (sim) => sim.node('a', async () => expect(await delay(50, 1)).to.be.ok),
    '.to.be.ok',
  ],
  ['after ?.', (sim) => sendTo(sim, (sent) => [sent?.valueOf(), assert(sent)]), 'assert(sent)'],
  ['assert', (sim) => sendTo(sim, (sent) => assert(sent)), 'assert(sent)'],
  ['a named import', (sim) => sendTo(sim, (sent) => strictEqual(sent, 1)), 'strictEqual(sent, 1)'],
  [
    'an assertion that waits for its argument',
    (sim) => {
      sim.node('a', async () => {
        assert.equal(await delay(50, 1), 1)
      })
    },
    'assert.equal(await',
  ],
  [
    'a function expression',
    async function named(sim) {
      const a = sim.node('a', () => 0)
      await a.run(() => [delay(50, 1).then((late) => expect(late).toBe(1))])
    },
    'expect(late).toBe(1)',
  ],
]

describe('a check that no run reaches', () => {
  it.for(bodiesThatEndEarly)('is reported: %s', { tags: 'slow' }, async ([, body, text]) => {
    const { message } = await runTwice(body).catch((error) => error)
    expect(message).toMatch(/no run reached the check/)
    expect(message).toContain(text)
  })

  it.for(bodiesThatEndEarly)(
    'is reached once the test waits: %s',
    { tags: 'slow' },
    async ([, body]) => {
      const wait = async (sim: Sim) => {
        await body(sim)
        await delay(100)
      }
      expect(await runTwice(wait)).toHaveLength(2)
    },
  )

  it('is reported in forEach(async …), also beside other checks', { tags: 'slow' }, async () => {
    const body: Body = async (sim) => {
      const a = sim.node('a', () => [1, 2])
      await a.run((items) => items.forEach(async (item) => expect(await delay(5, item)).toBe(1)))
      expect(a.value).toHaveLength(2)
    }
    await expect(runTwice(body)).rejects.toThrow(/no run reached the check .*toBe\(1\)/)
  })

  it.for<[string, (value: number) => unknown]>([
    ['beside other checks', (value) => [() => expect(value).toBe(1), expect(value).toBe(0)]],
    ['in a helper function', (value) => checkLater(value)],
    [
      'in a loop over nothing',
      (value) => {
        for (const item of new Array(value)) expect(item).toBe(1)
      },
    ],
    [
      'in a branch',
      (value) => {
        if (value > 0) expect(value).toBe(1)
      },
    ],
    [
      'in a catch block',
      (value) => {
        try {
          value.toFixed()
        } catch (error) {
          expect(error).toBe(1)
        }
      },
    ],
    [
      'if it is a guard that throws',
      (value) => () => {
        if (value !== 1) throw new Error('wrong')
      },
    ],
  ])('is reported %s', ([, body]) => {
    expect(report(body)).toEqual([expect.stringMatching(/no run reached .*[ (]1\)/)])
  })

  it('is not reported in a branch or a fixture, once another has been reached', () => {
    const body = (value: number) => {
      createAccount()
      if (value > 0) expect(value).toBe(1)
      else expect(value).toBe(0)
    }
    expect(report(body)).toEqual([])
  })

  it('is not reported in a deadline that is cleared', () => {
    const body = (value: number) => clearTimeout(setTimeout(() => expect(value).toBe(1), 10))
    expect(report(body)).toEqual([])
  })

  it('is reported in a timer that is not the one that is cleared', () => {
    const body = (value: number) => {
      setTimeout(() => expect(value).toBe(0), 10).unref()
      clearTimeout(undefined)
    }
    expect(report(body).join()).toContain('expect(value).toBe(0)')
  })

  it('is not reported for a property in a try block, an optional call, or a field named like a chain', () => {
    const body = (value: number) => {
      try {
        expect(value + 1).to.be.ok
      } catch (error) {
        return error
      }
      Object(value).onDrop?.((dropped) => expect(dropped).toBe(1))
      return () => Object(value).totals.ok
    }
    expect(report(body)).toEqual([])
  })

  it('is not reported in a handler of errors, once another has been reached', () => {
    const body = (value: number) => [
      { onError: (error: unknown) => expect(error).toBe(1) },
      Promise.resolve().then(null, (error) => expect(error).toBe(1)),
      expect(value).toBe(0),
    ]
    expect(report(body)).toEqual([])
  })

  it('is not reported if it is meant not to be reached, or is only text', () => {
    const body = (value: number) => () => {
      /** expect(value).toBe(2) */
      'expect(value).toBe(3)'.at(value)
      if (value === 4) expect(true).toBe(false)
      if (value === 5) assert.fail()
      assert.ok(false)
    }
    expect(report(body)).toEqual([])
  })
})

it('follows a shared assertion whose function has run often and been collected', {
  tags: 'slow',
}, () => {
  const args = [
    '--import=./config/register-source-hooks.mjs',
    '--expose-gc',
    '--no-baseline-batch-compilation',
    '--no-concurrent-sparkplug',
    'test/real-code/inline/checks/shared-assertion.mjs',
  ]
  const output = execFileSync(process.execPath, args, { encoding: 'utf8' })
  expect(output).toBe('0 unreached\n0 unreached\n1 unreached\n')
})
