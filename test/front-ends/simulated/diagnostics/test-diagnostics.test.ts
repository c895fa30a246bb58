// A test that has checked nothing is undecided under the default levels, and a correct one passes.

import assert from 'node:assert/strict'
import { createServer } from 'node:http'
import * as fc from 'fast-check'
import { linearizable, ms, registerModel, seconds, serviceFaults } from 'lightcone'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { withdraw } from '../../../real-code/inline/checks/other-code.ts'
import { catchFailure, runOnce } from '../../../real-code/inline/run-once.ts'
import { inlineProgram } from '../../../real-code/programs/inline-programs.ts'

type Body = (sim: Sim) => unknown

const run = (body: Body, options: SimulatedOptions = {}) =>
  simulated({ seeds: 2, corpus: false, budget: 0, ...options }, body)

const get = (url: string) => fetch(url, { signal: AbortSignal.timeout(2_000) }).catch(() => null)
const withFaults = { faults: [serviceFaults({ kinds: ['drop'] })] }

const requestFrom = (status: number, port: number) => async (sim: Sim) => {
  sim.node('api', () => createServer((_, response) => response.writeHead(status).end()).listen(80))
  assert.notEqual((await get(`http://api:${port}/admin`))?.status, 204)
}

const withMailStub = (caller) => async (sim: Sim) => {
  let mails = 0
  sim.node('mail', () => createServer((_, response) => response.end(`${++mails}`)).listen(80))
  sim.node('api', caller)
  await sim.sleep(seconds(3))
  assert.equal(mails, 0)
}

interface Case {
  readonly key: string
  readonly options?: SimulatedOptions
  /** Whether it says what never happened, which one seed cannot show. */
  readonly needsSeeds?: true
  /** The mended body fails, because it finds what the other missed, or else it passes. */
  readonly createBody: (isMended: boolean) => Body
  readonly finding?: RegExp
}

function createListCase(check: (delivered: unknown[]) => unknown, finding: RegExp): Case {
  return {
    key: 'surviving-state:expect/list',
    options: withFaults,
    createBody(isMended) {
      const delivered: unknown[] = []
      return async (sim) => {
        if (isMended) delivered.length = 0
        sim.node('mail', (node) => node.onMessage((mail) => delivered.push(mail) > 0))
        await sim.call('mail', 'receipt').catch(() => {})
        await sim.endFaults()
        await check(delivered)
      }
    },
    finding,
  }
}

const cases: Record<string, Case> = {
  'no assertion is reached': {
    key: 'not-checked:assertion-1',
    needsSeeds: true,
    createBody: (isMended) => async (sim) => {
      sim.node('ledger', (node) => node.onMessage((amount) => assert.equal(amount, 10)))
      sim.send('ledger', 20)
      if (isMended) await sim.sleep(ms(100))
    },
    finding: /20 !== 10/,
  },
  'a console.assert fails': {
    key: 'hidden-failure:console.assert',
    createBody: (isMended) => () => console.assert(isMended),
  },
  'the body returns false': {
    key: 'ignored-input:body-result',
    createBody: (isMended) => async () => isMended,
  },
  'an expect has no matcher': {
    key: 'suspicious-code:expect/matcher',
    createBody: (isMended) => () => {
      const expectation = expect(false)
      if (isMended) expectation.toBe(true)
    },
    finding: /expected false/,
  },
  'an expect gets a promise': {
    key: 'suspicious-code:expect/promise',
    createBody: (isMended) => async () => {
      const result = Promise.resolve(false)
      expect(isMended ? await result : result).toBeTruthy()
    },
    finding: /expected false/,
  },
  'a task is a generator': {
    key: 'ignored-input:generator',
    createBody: (isMended) => (sim) =>
      sim.node('a', () => 0).run(isMended ? async () => {} : async function* () {}),
  },
  'an invariant reads a field of a handle': {
    key: 'suspicious-code:handle/isBroken',
    createBody: (isMended) => async (sim) => {
      const node = sim.node('a', () => ({ isBroken: true }))
      sim.always(() => !Object(isMended ? node.value : node).isBroken)
    },
    finding: /returned false/,
  },
  'a node never has the value that is checked': {
    key: 'suspicious-code:a/value',
    needsSeeds: true,
    createBody: (isMended) => async (sim) => {
      const node = sim.node('a', () => (isMended ? { isBroken: true } : undefined))
      sim.always(() => !node.value?.isBroken)
    },
    finding: /returned false/,
  },
  'an invariant misses the last message': {
    key: 'dropped-work:last-message',
    createBody: (isMended) => async (sim) => {
      let count = 0
      sim.node('a', (node) => node.onMessage(() => count++))
      sim.always(() => count === 0)
      await (isMended ? sim.call('a', 1) : sim.send('a', 1))
    },
    finding: /returned false/,
  },
  'a property misses the last message': {
    key: 'dropped-work:last-message',
    options: { holds: [linearizable(registerModel({ initial: 0 }))] },
    createBody: (isMended) => async (sim) => {
      const read = (node, value) => node.record({ f: 'read' }, async () => value)
      sim.node('a', async (node) => {
        node.onMessage(() => read(node, 1))
        await read(node, 0)
      })
      await sim.sleep(ms(10))
      await (isMended ? sim.call('a', 1) : sim.send('a', 1))
    },
    finding: /linearizability is violated/,
  },
  'the port is wrong': {
    key: 'not-exercised:successful-call',
    options: withFaults,
    needsSeeds: true,
    createBody: (isMended) => async (sim) => {
      await requestFrom(204, isMended ? 80 : 8_080)(sim)
    },
    finding: /204/,
  },
  'the path is wrong': {
    key: 'not-exercised:successful-call',
    options: withFaults,
    needsSeeds: true,
    createBody: (isMended) => requestFrom(isMended ? 200 : 404, 80),
  },
  'a program calls its stub by another name': {
    key: 'not-exercised:host/mailer',
    needsSeeds: true,
    createBody(isMended) {
      const url = isMended ? 'http://mail' : 'http://mailer'
      return withMailStub(inlineProgram(`fetch('${url}').catch(() => {})`))
    },
    finding: /1 !== 0/,
  },
  'a node calls its stub by another name': {
    key: 'not-exercised:host/mailer',
    needsSeeds: true,
    createBody: (isMended) => withMailStub(() => get(isMended ? 'http://mail' : 'http://mailer')),
    finding: /1 !== 0/,
  },
  'allSettled hides a mistake in a task': {
    key: 'hidden-failure:task',
    needsSeeds: true,
    createBody: (isMended) => async (sim) => {
      const node = sim.node('a', () => ({ campaign: () => true }))
      await node.run(() => 'connected')
      const method = isMended ? 'campaign' : 'elect'
      const [result] = await Promise.allSettled([node.run((elector) => elector[method]())])
      assert.ok(!Object(result).value, 'elected')
    },
    finding: /elected/,
  },
  'the faults end before the first call': {
    key: 'not-exercised:serviceFaults()',
    options: withFaults,
    needsSeeds: true,
    createBody: (isMended) => async (sim) => {
      sim.node('echo', (node) => node.onMessage((message) => message))
      if (!isMended) await sim.endFaults()
      await sim.call('echo', 1)
    },
    finding: /did not reply/,
  },
  'a program never starts': {
    key: 'failing-program:worker',
    needsSeeds: true,
    createBody(isMended) {
      const env = isMended ? { MAIL_URL: 'http://mail' } : {}
      const code = 'new URL(process.env.MAIL_URL)'
      const worker = inlineProgram(code, { restartAfter: seconds(1), env })
      return async (sim) => {
        sim.node('worker', worker)
        await sim.sleep(seconds(3))
      }
    },
  },
  'endFaults is not awaited': {
    key: 'dropped-work:sim.endFaults',
    createBody: (isMended) => async (sim) => {
      const ending = sim.endFaults()
      if (isMended) await ending
    },
  },
  "a fake's data outlives a run": {
    key: 'surviving-state:db',
    options: withFaults,
    createBody(isMended) {
      const shared = new Map<string, string>()
      return async (sim) => {
        const rows = isMended ? new Map<string, string>() : shared
        const db = sim.fake('db', { put: async (key: string) => rows.set(key, 'paid').has(key) })
        await db.put('order').catch(() => {})
        await sim.endFaults()
        expect(rows.get('order')).toBe('paid')
      }
    },
    finding: /to be 'paid'/,
  },
  'a checked list outlives a run': createListCase(
    (delivered) => expect(delivered).toContain('receipt'),
    /to include 'receipt'/,
  ),
  'a list that must not be empty outlives a run': createListCase(
    (delivered) => expect.poll(() => delivered).not.toHaveLength(0),
    /to not have a length of \+0/,
  ),
  'an invariant returns a problem that is no list': {
    key: 'ignored-input:sim.always/result',
    createBody: (isMended) => async (sim) => {
      const accounts = [{ balance: 0 }]
      sim.always(() => accounts[isMended ? 'filter' : 'find'](({ balance }) => balance < 0))
      accounts[0].balance--
      await sim.sleep(1)
    },
    finding: /balance: -1/,
  },
}

describe.for(Object.entries(cases))('if %s', { tags: 'slow' }, ([, testCase]) => {
  const { key, options, needsSeeds, createBody, finding } = testCase

  it('the test is undecided, and names the key that accepts this', async () => {
    const { message } = await catchFailure(run(createBody(false), options))
    expect(message).toMatch(/^The test is undecided/)
    expect(message).toContain(`{ '${key}': 'off' }`)
    await run(createBody(false), { ...options, diagnostics: { [key]: 'off' } })
  })

  it(`one named seed ${needsSeeds ? 'passes' : 'is undecided too'}`, async () => {
    const test = runOnce(createBody(false), options)
    await (needsSeeds ? test : expect(test).rejects.toThrow(key))
  })

  it(`the mended test ${finding ? 'finds the bug' : 'passes'}`, async () => {
    const test = run(createBody(true), options)
    await (finding ? expect(test).rejects.toThrow(finding) : test)
  })
})

describe('a correct test passes', { tags: 'slow' }, () => {
  it('if it retries a check', () =>
    run(async (sim) => {
      let isReady = false
      setTimeout(() => (isReady = true), 50)
      for (;;)
        try {
          return assert.ok(isReady)
        } catch {
          await sim.sleep(ms(10))
        }
    }))

  it('if it checks a constant list or one that it clears, and collects the outcomes of all runs', async () => {
    const [allowed, log, outcomes] = [new Set([1, 2]), [] as number[], [] as number[]]
    await run(async (sim) => {
      await sim.sleep(1)
      log.length = 0
      sim.always(() => expect(log).not.toContain(0))
      do log.push(1 + Math.round(Math.random()))
      while (Math.random() < 0.5)
      await sim.sleep(1)
      expect(allowed).toContain(log[0])
      outcomes.push(log.length)
    })
    expect(outcomes).not.toEqual([])
  })

  it('if it checks only that a log of all runs lacks an entry', () => {
    const log: string[] = []
    return run(async (sim) => {
      log.push('signed in')
      await sim.sleep(1)
      expect(log).not.toContain('password')
      expect.soft(log).not.toContainEqual(expect.stringMatching(/password/))
    })
  })

  it.for([undefined, null, 0, '', true])('if an invariant returns %j', (result) =>
    run((sim) => sim.always(() => result)),
  )

  it('if the code under test validates with assert', () =>
    run(async (sim) => {
      sim.node('bank', (node) =>
        node.onMessage((amount: number) => {
          try {
            return withdraw(amount)
          } catch (error) {
            return Object(error).message
          }
        }),
      )
      assert.match(await sim.call('bank', -1), /positive/)
    }))

  it.for([401, 409])('if it tests a refusal with %i', (status) =>
    run(requestFrom(status, 80), withFaults),
  )

  it('if a host is absent, but every server is used', () =>
    run(async (sim) => {
      sim.node('worker', () => [createServer().listen(9_090), get('http://telemetry')])
      await requestFrom(200, 80)(sim)
    }))

  it('if a server stays idle, but every host is known', () => run(withMailStub(() => {})))

  it('if it expects the TypeError of a task, or the task also succeeds', () =>
    run(async (sim) => {
      const node = sim.node('a', () => null as never as string)
      await assert.rejects(node.run((text) => text.trim()))
      await expect(node.run((text) => text.at(0))).rejects.toThrow(TypeError)
      await node.run((text) => text.length).catch((error) => expect(error.name).toBe('TypeError'))
      await Promise.allSettled([null, 'a'].map((text) => node.run(() => text!.length)))
      await Promise.allSettled([node.run(() => fetch('http://absent'))])
    }))

  it('if a check in a catch is not reached', () =>
    run(async (sim) => {
      sim.node('echo', (node) => node.onMessage((message) => message))
      const reply = await sim
        .call('echo', 1)
        .catch((error) => assert.equal(error.name, 'TimeoutError'))
      assert.equal(reply, 1)
    }))

  it('if a handler with a check is meant to stay idle', () =>
    run(async (sim) => {
      const alerts: string[] = []
      sim.node('pager', (node) =>
        node.onMessage((alert: string) => {
          assert.ok(alert)
          alerts.push(alert)
        }),
      )
      await sim.sleep(ms(100))
      assert.deepEqual(alerts, [])
    }))

  it('if it has no invariant that its last message could break', () =>
    run(async (sim) => {
      sim.node('a', (node) => node.onMessage(() => {}))
      new Promise(sim.onMessage).then(() => {})
      sim.send('a', 'stop')
    }))

  it('if it compares two promises', () =>
    run(() => expect(Promise.resolve()).not.toBe(Promise.resolve())))
})

const createCommands = (isAllowed: boolean) =>
  fc.commands([fc.constant({ check: () => isAllowed, async run() {}, toString: () => 'write' })])

const setup = () => ({ model: {}, real: {} })
const note = '[never-ran:commands]'

const runCommands = (options: SimulatedOptions, body: Body) => run(body, { seeds: 5, ...options })

describe.each([
  ['alone', (commands) => commands, (operations) => operations],
  ['in a tuple', (commands) => fc.tuple(fc.nat(), commands), ([, commands]) => commands],
  ['in a record', (commands) => fc.tuple(fc.record({ commands })), ([it]) => it.commands],
])('generated commands %s', (_, wrap, unwrap) => {
  const runModel = (sim) => fc.asyncModelRun(setup, unwrap(sim.operations))

  it('are undecided if no precondition ever holds', () =>
    expect(runCommands({ operations: wrap(createCommands(false)) }, runModel)).rejects.toThrow(
      note,
    ))

  it('are undecided if the body does not run them', () =>
    expect(
      runCommands({ operations: wrap(createCommands(true)) }, (sim) =>
        expect(unwrap(sim.operations)).toBeDefined(),
      ),
    ).rejects.toThrow(note))

  it('pass if some run', () => runCommands({ operations: wrap(createCommands(true)) }, runModel))
})

it('in one named seed, the note about commands fails no strict test', () =>
  simulated(
    { seed: 1, corpus: false, operations: createCommands(false), diagnostics: 'error' },
    async (sim) => {
      await fc.asyncModelRun(setup, sim.operations)
      expect(sim.operations).toBeInstanceOf(Array)
    },
  ))

it('operations that are no commands get no such note', () =>
  runCommands({ operations: fc.array(fc.bigInt()) }, (sim) => expect(sim.operations).toBeDefined()))
