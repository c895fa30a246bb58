import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  at,
  crash,
  crashes,
  linearizable,
  ms,
  registerModel,
  seconds,
  serviceFaults,
} from 'lightcone'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, onTestFinished, test } from 'vitest'
import type { FaultSelector } from '../../../../src/real-code/inline/known/fault-selectors.ts'
import { atCall } from '../../../../src/simulator/faults/call-fault.ts'
import type { CallAction, TimedFault } from '../../../../src/simulator/faults/fault.ts'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'

const lostRequest = { call: 'test → store: a', phase: 'request', kinds: ['drop'] } as const
const restart = { node: 'store', kinds: ['kill'] }

const run = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated(
    { faults: [serviceFaults({ kinds: ['drop', 'kill'] })], seeds: 20, corpus: false, ...options },
    body,
  )

/** Two bugs break one check: `a` is not retried, and a restart forgets the data. */
const twoBugs = (known?: readonly FaultSelector[]) => async (sim: Sim) => {
  const store = sim.node('store', (node) => {
    const saved = new Set<string>()
    node.onMessage<{ type: string }>(({ type }) => saved.add(type).size)
    return saved
  })
  await sim.call('store', { type: 'a' }).catch(() => {})
  while (!(await sim.call('store', { type: 'b' }).catch(() => null)));
  await sim.endFaults()
  const check = () => expect(store.value!.size).toBe(2)
  if (known) sim.knownFailure('data is lost', check, known)
  else check()
}

const getReport = (result: Promise<unknown>): Promise<string> =>
  result.then(
    () => 'The test passed.',
    ({ message }) => message,
  )

const readSelectors = (report: string): FaultSelector[] =>
  new Function(`return [${report.match(/^ {2}\{ .*\},$/gm)!.join('')}]`)()

const atRequest = (name: string, action: CallAction, after = 0) =>
  atCall({ from: 'test', to: 'store', name, nth: 1 }, 'request', action, after)
const withPlan = (...faults: TimedFault[]) => ({
  plan: { seed: '1', faults, conditions: [], operations: {} },
})
const drop = { type: 'drop' } as const
const kill = { type: 'kill', node: 'store', lasts: ms(100) } as const

test('keepGoing lists the failing faults, and a test that accepts them passes', {
  tags: 'slow',
}, async () => {
  const listed = readSelectors(await getReport(run(twoBugs(), { keepGoing: true })))
  expect(listed).toContainEqual(lostRequest)
  expect(listed).toContainEqual({ ...restart, call: 'test → store: b', phase: 'reply' })
  const { callCoverage } = await run(twoBugs(listed), {
    seeds: 100,
    diagnostics: 'error',
  })
  // The lost reply to `a`, and both losses of `b`.
  expect(callCoverage).toMatchObject({ singleFaults: 3, acceptedFaults: 9 })
})

test('a failure that needs two faults is listed by the second', { tags: 'slow' }, async () => {
  const retriesOnce = async (sim: Sim) => {
    sim.node('store', (node) => node.onMessage(() => 1))
    await sim.call('store', { type: 'a' }).catch(() => sim.call('store', { type: 'a' }))
  }
  const faults = [serviceFaults({ kinds: ['drop'] })]
  expect(await getReport(run(retriesOnce, { faults, keepGoing: true }))).toContain(
    "after another fault:\n  { call: 'test → store: a', kinds: ['drop'] },",
  )
})

test.for([
  ['kind', [restart, { ...lostRequest, kinds: ['delay'] }], 'drop'],
  ['call', [restart, { ...lostRequest, call: 'b' }], 'drop'],
  ['phase', [restart, { ...lostRequest, phase: 'reply' }], 'drop'],
  ['node', [lostRequest, { ...restart, node: 'test' }], 'kill'],
] as const)('a fault with another %s fails the test', { tags: 'slow' }, async ([, known, kind]) => {
  expect(readSelectors(await getReport(run(twoBugs(known))))).toMatchObject([{ kinds: [kind] }])
})

test('an accepted fault does not hide another one in its run', async () => {
  const both = withPlan(atRequest('a', drop), atRequest('b', kill))
  expect(readSelectors(await getReport(run(twoBugs([lostRequest]), both)))).toMatchObject([restart])
})

test('an accepted fault does not hide another one in its seed', async () => {
  const options = { seed: 246 }
  const [both] = await run(twoBugs([lostRequest, restart]), options)
  expect(both!.acceptedFailures![0]!.selectors).toHaveLength(2)
  const report = await getReport(run(twoBugs([restart]), options))
  expect(readSelectors(report)).toEqual([lostRequest])
})

test('shrinking does not move a fault to an accepted call', { tags: 'slow' }, async () => {
  const late = withPlan(atRequest('a', kill, seconds(1)))
  const report = await getReport(run(twoBugs([{ call: 'a' }]), late))
  expect(readSelectors(report)).toMatchObject([{ ...restart, call: 'test → store: b' }])
})

test('a repetition whose faults come closer than the test allows does not count', async () => {
  const hold = { type: 'hold', by: ms(400) } as const
  const body = async (sim: Sim) => {
    sim.node('store', (node) => node.onMessage(() => 1))
    let start = Date.now()
    for (const type of ['a', 'b', 'c'])
      await sim.call('store', { type }).catch(() => {
        sim.knownFailure('no retry', () => expect.fail(), [{ call: 'b' }])
        start = Date.now()
      })
    expect(Date.now() - start).toBeLessThan(500)
  }
  const plan = withPlan(atRequest('a', hold), atRequest('b', drop), atRequest('c', hold))
  await run(body, { ...plan, faults: [serviceFaults({ lastFor: [ms(1), ms(400)] })] })
  await expect(run(body, plan)).rejects.toThrow('less than 500')
})

test('a fault that the test prescribes is never removed', async () => {
  const result = await run(
    async (sim) => {
      const store = sim.node('store', () => true)
      await sim.sleep(ms(1))
      await sim.until(() => !store.value)
      sim.knownFailure('down', () => expect.fail(), [{ node: 'store' }])
    },
    { faults: [at(ms(10), crash('store'))], seeds: 1 },
  )
  expect(result[0]!.acceptedFailures).toHaveLength(1)
})

test('the timed faults of seeds and guided runs are accepted by node', {
  tags: 'slow',
}, async () => {
  const options = {
    faults: [crashes({ every: ms(500), downFor: [ms(10), ms(100)] })],
    healAt: seconds(2),
  }
  const { guidedRuns } = await run(twoBugs([{ node: 'store', kinds: ['crash'] }]), options)
  expect(guidedRuns).toBeGreaterThan(0)
  await expect(run(twoBugs([restart]), options)).rejects.toThrow("kinds: ['crash']")
})

test('a saved failure passes once it is accepted', { tags: 'slow' }, async () => {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  const options = { corpus, title: 'store', diagnostics: 'error' } as const
  await expect(run(twoBugs(), options)).rejects.toThrow('Keep:   commit')
  await run(twoBugs([lostRequest, restart]), options)
})

test.for([
  ['a hang', /still waiting/, () => new Promise(() => {})],
  ['an error', /gave up/, () => Promise.reject(new Error('gave up'))],
  ['a violated property', /lineariz/i, async () => 7],
] as const)(
  'a pattern accepts %s, for its faults only',
  { tags: 'slow' },
  async ([, pattern, onError]) => {
    const body = (message: RegExp, selector: FaultSelector) => async (sim: Sim) => {
      sim.knownFailure('no retry', message, [selector])
      sim.node('store', (node) => node.onMessage(() => 1))
      await sim.record({ f: 'write', value: 1 }, () => sim.sleep(ms(1)))
      await sim.record({ f: 'read' }, () => sim.call('store', { type: 'a' }).catch(onError))
    }
    const options = { holds: [linearizable(registerModel())], diagnostics: 'error' } as const
    await run(body(pattern, { call: 'a' }), options)
    await expect(run(body(pattern, lostRequest), options)).rejects.toThrow(pattern)
    await expect(run(body(/other/, { call: 'a' }), options)).rejects.toThrow(pattern)
  },
)

test.for([
  'drop',
  'close',
  'delay',
  'silence',
  'half-open',
  'error-reply',
  'partition',
  'pause',
  'kill',
  'deploy',
] as const)(
  'a fault of the kind %s is accepted under that name',
  { tags: 'slow' },
  async (kind) => {
    const { callCoverage } = await run(
      async (sim) => {
        sim.node('store', () => createServer((_, response) => response.end()).listen(80))
        for (let count = 0; count < 2; count++) {
          const response = await fetch('http://store/', { signal: AbortSignal.timeout(500) }).catch(
            () => null,
          )
          sim.knownFailure('no retry', () => expect(response?.ok).toBe(true), [{ kinds: [kind] }])
        }
      },
      {
        faults: [serviceFaults({ kinds: [kind] })],
        seeds: 2,
        diagnostics: { 'not-exercised': 'error' },
      },
    )
    expect(callCoverage!.acceptedFaults).toBeGreaterThan(0)
  },
)

test.for([
  [undefined, 'a pattern without faults'],
  [[], 'the faults of sim.knownFailure'],
  [[{}], 'a call, a node or kinds'],
  [[{ kind: 'drop' }], 'kinds'],
  [[{ kinds: ['dorp'] }], 'dorp'],
] as const)('the faults %j are refused', async ([faults, text]) => {
  await expect(run((sim) => sim.knownFailure('known', /x/, faults as never))).rejects.toThrow(text)
})

test('a pass names the failures and the faults that it accepted', { tags: 'slow' }, () => {
  const script = `import assert from 'node:assert'
    import { serviceFaults } from './dist/lightcone.js'
    import { simulated } from './dist/entries/inline.js'
    await simulated({ seeds: 1, faults: [serviceFaults()] }, async (sim) => {
      sim.node('store', (node) => node.onMessage(() => 1))
      const reply = await sim.call('store', { type: 'a' }).catch(() => null)
      sim.knownFailure('no retry', () => assert.equal(reply, 1), [{ call: 'a' }, { call: 'b' }])
      sim.knownFailure('fixed', () => {})
      sim.knownFailure('wrong', () => assert.equal(reply, 2))
    })`
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', script], {
    cwd: builtPackage(),
    encoding: 'utf8',
  })
  expect(stdout).toContain(
    "Accepted the known failure 'no retry' after these faults:\n  { call: 'a' }\nAccepted the known failure 'wrong'.",
  )
})

test('a selector that accepts nothing gets a warning', async () => {
  const known = [lostRequest, restart, { call: 'renamed' }]
  await expect(run(twoBugs(known), { diagnostics: 'error' })).rejects.toThrow(
    "never followed { call: 'renamed' }.",
  )
})

test("the faults at a fake's calls are listed by message, and can be accepted", {
  tags: 'slow',
}, async () => {
  const body = (known: readonly FaultSelector[]) => async (sim: Sim) => {
    let count = 0
    const counter = sim.fake('counter', { add: async () => ++count, addOnce: async () => ++count })
    await counter.addOnce().catch(() => {})
    while (!(await counter.add().catch(() => 0)));
    sim.knownFailure('miscounts', () => expect(count).toBe(2), known)
  }
  const options = { faults: [serviceFaults({ kinds: ['drop'] })], keepGoing: true }
  const report = await getReport(run(body([{ call: 'other' }]), options))
  expect(report).toMatch(/\/\/ .*expected 3 to be 2.*\n.*counter: add', phase: 'reply'/)
  expect(report).toMatch(/\/\/ .*expected 1 to be 2.*\n.*counter: addOnce', phase: 'request'/)
  await run(body(readSelectors(report)), options)
})

test('a shard does not warn of the selectors that it has not needed', async () => {
  const known = [lostRequest, restart, { call: 'of another shard' }]
  const { callCoverage } = await run(twoBugs(known), { diagnostics: 'error', shard: '1/2' })
  expect(callCoverage!.acceptedFaults).toBeGreaterThan(0)
})
