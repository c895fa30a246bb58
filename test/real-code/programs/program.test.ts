import { writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, it } from 'vitest'
import {
  always,
  at,
  clockJump,
  cluster,
  crash,
  defineNode,
  explain,
  later,
  ms,
  type NodeSpec,
  noCrash,
  pause,
  resume,
  rewind,
  type ScenarioParts,
  Simulation,
  scenario,
  seconds,
  simulate,
  upgrade,
  verify,
} from '../../../src/engine.ts'
import { type ProgramOptions, program, signal } from '../../../src/entries/host.ts'
import * as probe from '../../../src/entries/probe.ts'
import { findImportedFiles } from '../../../src/platform/runner/loader/imported-files.ts'
import { batchFromRun } from '../../../src/search/campaign/batch.ts'
import { listIdleCallbacks } from '../../../src/search/campaign/batch-verdict.ts'
import { decideCampaign } from '../../../src/search/campaign/verdict.ts'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'
import '../../../src/front-ends/testing/vitest.ts'
import { inlineProgram, runAndGetOutput, writeTempFile } from './inline-programs.ts'

function singleNodeScenario(n1: NodeSpec, more: Partial<ScenarioParts<{ n1: NodeSpec }>> = {}) {
  return scenario({ title: 'A program', nodes: { n1 }, until: seconds(5), ...more })
}

const getOutput = (code: string, options?: ProgramOptions) =>
  runAndGetOutput(singleNodeScenario(inlineProgram(code, options)))

describe('a Node.js program', () => {
  it('gets its time and randomness from the seed', () => {
    const world = singleNodeScenario(
      inlineProgram(
        `log(new Date()); log(Math.random(), crypto.randomUUID(), process.pid, process.hrtime())`,
      ),
    )
    expect(runAndGetOutput(world, 1)[0]).toBe('2025-01-01T00:00:00.000Z')
    expect(runAndGetOutput(world, 1)).toEqual(runAndGetOutput(world, 1))
    expect(runAndGetOutput(world, 2)).not.toEqual(runAndGetOutput(world, 1))
  })

  it('shares no globals or modules with other nodes, other incarnations or the simulator', () => {
    const node = inlineProgram(
      `log(typeof leaked, fs.patched, Math.patched); leaked = fs.patched = Math.patched = 1`,
    )
    const faults = [at(ms(1), crash('n1', { lasts: ms(1) }))]
    expect(
      runAndGetOutput(scenario({ title: 'Two', nodes: cluster(2, node), faults, until: ms(9) })),
    ).toEqual(Array(3).fill('undefined undefined undefined'))
    expect('leaked' in globalThis).toBe(false)
  })

  it('has timers that a pause delays, and a jump of the clock does not', () => {
    const node = inlineProgram(
      `const begun = Date.now(); for (const delay of [100, 300]) setTimeout(() => log(performance.now(), Date.now() - begun), delay)`,
    )
    const faults = [
      at(ms(50), clockJump('n1', seconds(9))),
      at(ms(200), pause('n1', { lasts: ms(500) })),
    ]
    expect(runAndGetOutput(singleNodeScenario(node, { faults }))).toEqual(['100 9100', '700 9700'])
  })

  it('sees virtual timestamps on events, including those that Node.js creates', () => {
    const code = `setTimeout(() => log(new Event('a').timeStamp), 3)
      AbortSignal.timeout(2).onabort = (event) => log(event.timeStamp)`
    expect(getOutput(code)).toEqual(['2', '3'])
    expect(new Event('outside').timeStamp).toBeGreaterThan(3)
  })

  it('fires many timers by time, and then in the order in which they were set', () => {
    const code = `const fired = []
      for (let i = 0; i < 500; i++) { const delay = Math.ceil(Math.random() * 30); setTimeout(() => fired.push(delay * 1000 + i), delay) }
      process.on('exit', () => log(fired.length, fired.every((n, i) => i === 0 || fired[i - 1] < n)))`
    expect(getOutput(code)).toEqual(['500 true'])
  })

  it('keeps its files across an upgrade', () => {
    const versions = { next: inlineProgram(`log(fs.readFileSync('a', 'utf8'))`) }
    const faults = [at(seconds(1), upgrade('n1', 'next'))]
    expect(
      runAndGetOutput(
        singleNodeScenario(inlineProgram(`fs.writeFileSync('a', 'old', { flush: true })`), {
          versions,
          faults,
        }),
      ),
    ).toEqual(['old'])
  })

  it('imports by the paths of its tsconfig.json', { tags: 'slow' }, () => {
    const file = writeTempFile(`import '@/other'`, 'main.ts')
    writeFileSync(resolve(file, '../other.ts'), `console.log('found')`)
    writeFileSync(
      resolve(file, '../tsconfig.json'),
      `{ "compilerOptions": { "paths": { "@/*": ["./*"] } } }`,
    )
    expect(runAndGetOutput(singleNodeScenario(program(file)))).toEqual(['found'])
  })

  it('is TypeScript, and its stacks have its lines', { tags: 'slow' }, () => {
    const file = writeTempFile(
      `enum Role { Leader }\ninterface A {\n}\nawait 0\nthrow new Error(Role[0] as string)`,
      'typed.ts',
    )
    expect(simulate(singleNodeScenario(program(file)), { seed: 1 }).violations[0]!.stack).toMatch(
      /Leader\n.*typed\.ts:5:/,
    )
  })
})

describe('the end of a process', () => {
  it.each([
    [`setTimeout(() => null.a)`, 'TypeError'],
    [`Promise.reject(new RangeError('lost'))`, 'RangeError: lost'],
    [`console.error('no config'); process.exit(2)`, 'exited with 2: no config'],
    [`process.exitCode = 3`, 'exited with 3'],
    [`await new Promise(() => {})`, 'exited with 13: it awaits'],
    [`require('left-out')`, "Cannot find module 'left-out' from /app/main.js"],
  ])('by %s is a violation', (code, message) => {
    expect(getOutput(code)).toEqual([expect.stringContaining(message)])
  })

  it('under a supervisor causes a restart that keeps unsynced files', () => {
    expect(
      getOutput(`fs.appendFileSync('a', 'x'); log(fs.readFileSync('a', 'utf8')); throw 1`, {
        restartAfter: seconds(2),
      }),
    ).toEqual(['x', 'xx', 'xxx'])
  })

  it('is caused by an unhandled signal or SIGKILL', () => {
    const code = `setInterval(log, 1000, 'alive'); process.on('SIGTERM', log); process.on('SIGKILL', log)`
    const n1 = inlineProgram(code, { signals: [{ at: ms(1_500), signal: 'SIGKILL' }] })
    const operator = defineNode('operator', {
      initial: () => ({}),
      boot: (_, ctx) => ctx.send('n1', signal('SIGTERM')),
    })
    expect(
      runAndGetOutput(
        scenario({ title: 'Signals', nodes: { n1, operator: operator() }, until: seconds(5) }),
      ),
    ).toEqual(['SIGTERM', 'alive'])
    expect(getOutput(code, { signals: [{ at: 1, signal: 'SIGINT' }] })).toEqual([])
  })
})

describe('the last reports of a process', () => {
  const supervised = { restartAfter: ms(300) }
  const slowDisk = { storage: { fsync: ms(1) } }
  const provide = 'let n = 0; probe.expose(() => ({ n, now: Date.now() }));'
  const block = `fs.writeFileSync('a', '', { flush: true });`

  function run(code: string, options: ProgramOptions = {}, more = {}, isAllowed = (n) => n !== 1) {
    const node = inlineProgram(code, { ...options, state: { n: 0 } })
    const holds = [always('allowed', node, ([state]) => isAllowed(state!.n))]
    const world = singleNodeScenario(node, { until: ms(100), holds, ...more })
    const simulation = new Simulation(world, { seed: 1 })
    const result = simulation.run()
    const violated = result.violations.map(({ property }) => property)
    return { violated, state: simulation.states.n1, result }
  }

  it.each([
    [`${provide} n = 1; process.exit(0)`, {}],
    [`${provide} process.on('exit', () => n++)`, {}],
    [`${provide} process.once('beforeExit', () => setTimeout(() => n++, ++n))`, {}],
    [`${provide} n = 1; process.kill(process.pid, 'SIGKILL')`, supervised],
    [
      `${provide} process.on('SIGINT', () => process.kill(process.pid, (n = 1) && 9)); setInterval(() => {}, 9)`,
      { signals: [{ at: 1, signal: 'SIGINT' }] },
    ],
    [`${provide} n = 1; throw 1`, supervised],
    [`${provide} n = 1`, supervised],
    ['probe.expose(() => new (class { get n() { return 1 } })())', {}],
    [`probe.expose({ n: 1 }); process.exit(1)`, supervised],
    [`${block} probe.expose({ n: 1 })`, supervised],
  ])('reach the properties: %s %j', (code, options) => {
    expect(run(code, options, slowDisk)).toMatchObject({ violated: ['allowed'], state: { n: 1 } })
  })

  it.for([
    ['const all = { a: 1 }; probe.expose(() => all); setTimeout(() => delete all.a)', 0, undefined],
    ['const all = { a: 1 }; probe.expose(() => all); setTimeout(() => delete all.a)', null, null],
    ['probe.expose({ a: 1 }); probe.expose(() => ({ b: 1 })); setTimeout(log)', 0, 1],
    ['probe.expose({ a: undefined })', 0, undefined],
    ['probe.expose({ a: undefined })', null, null],
    ['probe.expose({ a: null })', 0, null],
    ['', new Date(1), new Date(1)],
    ['probe.expose({ a: { length: 1, b: 2, toJSON: () => [3] } })', { length: 0 }, [3]],
    ["probe.expose({ a: { b: 1, toJSON: () => 'text' } })", { c: 0 }, 'text'],
    [
      'probe.expose({ a: { b: new Set([1]), toJSON: () => ({ b: [1] }) } })',
      { b: new Set() },
      { b: new Set([1]) },
    ],
    ['probe.expose({ a: { b: new Set([1]), toJSON: () => ({ b: [1] }) } })', { b: [] }, { b: [1] }],
    [
      'probe.expose({ a: { b: 1, c: Promise.resolve(), toJSON: () => ({ b: 1 }) } })',
      { b: 0, c: null },
      { b: 1 },
    ],
    ['probe.expose({ a: { toJSON: () => ({ toJSON: () => ({ b: 1 }) }) } })', { b: 0 }, { b: 1 }],
    ['probe.expose({ a: { toJSON: true } })', { b: 0 }, { toJSON: true }],
    [
      'probe.expose({ a: new (class { d = 3; get b() { return 1 } toJSON() { return { c: 2 } } })() })',
      { b: 0 },
      { b: 1, c: 2 },
    ],
    ['probe.expose(new (class { a = new Set([1]); toJSON() { return { a: [1] } } })())', [], [1]],
    [
      'probe.expose(new (class { a = new Set([1]); toJSON() { return { a: [1] } } })())',
      new Set(),
      new Set([1]),
    ],
    ['probe.expose(new (class { a() {} toJSON() { return { a: 1 } } })())', 0, 1],
    ['probe.expose(() => new (class { toJSON() { return { a: 1 } } })())', 0, 1],
    ['probe.expose(() => new (class { get a() { return 1 } toJSON() {} })())', 0, 1],
    [
      'probe.expose({ a: { b: new (class { get c() { return 1 } })() } })',
      { b: { c: 0 } },
      { b: { c: 1 } },
    ],
    ['probe.expose({ a: Buffer.from([1]) })', Buffer.alloc(0), Uint8Array.of(1)],
    ['probe.expose({ a: Buffer.from([1]) })', null, { type: 'Buffer', data: [1] }],
    ['probe.expose({ a: [new Date(2)] })', [Buffer.alloc(0)], ['1970-01-01T00:00:00.002Z']],
    [
      'probe.expose({ a: new (class { b = 1; done = () => {} })() })',
      { b: 0, done: null },
      { b: 1 },
    ],
    ['probe.expose(new (class { a = [1, 2]; toJSON() { return { a: [2] } } })())', [], [1, 2]],
    ['probe.expose({ a: new Date(2) })', new Date(1), new Date(2)],
    ['probe.expose({ a: new Date(2) })', '', '1970-01-01T00:00:00.002Z'],
    ['probe.expose(() => false && { a: 1 })', 0, 0],
    ['probe.expose({ a: [/b/i] })', 0, [{ pattern: '/b/i' }]],
    ['probe.expose({ a: 1, ids: (function* () {})() })', 0, 1],
    ['probe.expose({ a: new (class { #b; *[Symbol.iterator]() { yield this.#b } })() })', 0, {}],
    ["probe.expose({ a: new URLSearchParams('b=1') })", null, [['b', '1']]],
    ["probe.expose({ a: { h: new Headers({ b: '1' }) } })", null, { h: [['b', '1']] }],
    ['probe.expose(new (class extends Map { a = 1 })())', 0, 1],
    [
      'probe.expose({ a: new Error(1) })',
      { name: '', message: '' },
      { name: 'Error', message: '1' },
    ],
    [
      'let b = 1; probe.expose(() => b && { a: 1 }); setTimeout(() => b--); setTimeout(probe.expose, 5, { a: 2 })',
      0,
      2,
    ],
    [
      'let b = 1; probe.expose(() => !!b || { a: 2 }); probe.expose(() => b && { a: 1 }); setTimeout(() => b--)',
      0,
      2,
    ],
    [
      'const b = new (class { c = 1; get a() { return this.c ?? 2 } })(); probe.expose(() => b); setTimeout(() => delete b.c)',
      0,
      2,
    ],
    ['probe.expose({ a: [new TypeError(1)] })', [], [{ name: 'TypeError', message: '1' }]],
    [
      'probe.expose({ a: new (class { b = 1; get c() { return 2 } })() })',
      { c: 0 },
      { b: 1, c: 2 },
    ],
  ])('have the current value: %s from %j', ([code, initial, expected]) => {
    const node = inlineProgram(code, { state: { a: initial } })
    const simulation = new Simulation(singleNodeScenario(node, { until: ms(100) }), { seed: 1 })
    simulation.run()
    expect(simulation.states.n1.a).toEqual(expected)
  })

  it.for([
    'async () => ({ n: 1 })',
    "() => new Map([['n', 1]])",
    '() => [1]',
    '() => 2 || 0',
    'new (class extends Set { toJSON() { return [1] } })([1])',
    'true',
    '() => {}',
    '[1].keys()',
  ])('are refused: %s', (fields) => {
    const { violations } = run(`probe.expose(${fields})`).result
    expect(violations).toMatchObject([{ message: expect.stringContaining('to get a record') }])
  })

  it.for([
    'expose({ a: new Map().keys() })',
    'expose(() => ({ a: { b: new Set([1]).values() } }))',
    "invoke({ f: 'list' }).complete([1].values())",
    "expose({ a: Object.create({ [Symbol.toStringTag]: 'Iterator Helper' }) })",
    'isSimulated; try { probe.expose({ a: [].keys() }) } catch {}',
  ])('may not contain an iterator: %s', (call) => {
    expect(() => run(`probe.${call}`)).toThrow('got an iterator')
  })

  it.for([
    'invoke({ value: new (class { #a; get a() { return this.#a } })() })',
    "invoke({ value: new Blob(['a']) })",
    'invoke({}).complete(Promise.resolve(1))',
  ])('may not record a value whose contents are hidden: %s', (call) => {
    expect(() => run(`probe.${call}`)).toThrow('toJSON')
  })

  it.for([
    ["process.on('uncaughtException', () => {});", {}],
    ['', supervised],
  ])('cannot hide an error of the function: %s %j', ([listen, options]) => {
    const { violated } = run(`${listen} probe.expose(() => ({ n: missing }))`, options)
    expect(violated).toEqual(['no-crash'])
  })

  it.for(['{ n() {} }', '() => new (class { n() {} })()'])(
    'may not contain an uncalled method: %s',
    (fields) => {
      const { violations } = run(`probe.expose(${fields})`).result
      expect(violations).toMatchObject([{ message: expect.stringContaining("data for 'n'") }])
    },
  )

  it.for([
    ['[1]', 0],
    ['[1, 2]', 1],
    ["'text'", 1],
    ['5', 1],
  ])('are reported if toJSON returns %s for a declared record', ([json, warningCount]) => {
    const node = inlineProgram(`probe.expose({ queue: { length: 1, toJSON: () => ${json} } })`, {
      state: { queue: { length: 0 } },
    })
    const subject = singleNodeScenario(node)
    const result = simulate(subject, { seed: 1 })
    expect(result.violations).toEqual([])
    expect(listKeys(result.diagnostics)).toEqual(
      Array(warningCount).fill(expect.stringMatching(/^ignored-input:.*\/length$/)),
    )
  })

  it('are refused even if the program catches the error', () => {
    expect(run('try { probe.expose({ n: Promise.resolve(1) }) } catch {}').violated).toEqual([
      'no-crash',
    ])
  })

  it('may not contain a promise in a nested record', () => {
    const node = inlineProgram('probe.expose({ lock: { holder: Promise.resolve(1) } })', {
      state: { lock: { holder: null } },
    })
    const { violations } = new Simulation(singleNodeScenario(node), { seed: 1 }).run()
    expect(violations).toMatchObject([{ message: expect.stringContaining("data for 'holder'") }])
  })

  it('count as idle in each run that exposes nothing', () => {
    const node = inlineProgram('if (Math.random() < 0.5) probe.expose({ n: 1 })', {
      state: { n: 0 },
    })
    const subject = singleNodeScenario(node)
    const seen = new Set()
    for (let seed = 1; seed <= 8; seed++) {
      const simulation = new Simulation(subject, { seed })
      const { callbackUses } = simulation.run()
      expect(Object.values(callbackUses)).toEqual([simulation.states.n1.n])
      seen.add(simulation.states.n1.n)
    }
    expect(seen.size).toBe(2)
  })

  it('leave a test undecided if all of them, or all that a property watches, are never exposed', () => {
    const create = (kind, code) =>
      inlineProgram(`${code}; setInterval(() => {}, 9)`, { kind, state: { n: 0 } })
    const [silent, exposing] = [create('silent', ''), create('exposing', 'probe.expose({ n: 1 })')]
    const decide = (nodes, ...watched) => {
      const holds = watched.map((kind) => always('small', kind, ([{ n }]) => n < 2))
      const subject = scenario({ title: 'Idle', until: ms(50), nodes, holds })
      const batch = batchFromRun(subject, simulate(subject, { seed: 1 }))
      const { diagnostics } = decideCampaign(subject, batch)
      return diagnostics.map(({ subject, level }) => `${subject} ${level}`)
    }
    expect(decide({ silent })).toEqual(['silent/state error'])
    expect(decide({ silent, exposing }, silent)).toEqual(['silent/state error'])
    expect(decide({ silent, exposing }, exposing)).toEqual(['silent/state warn'])
  })

  it('are reported as idle unless a version exposes them or the program never starts', () => {
    const create = (code) => inlineProgram(`${code}; setInterval(() => {}, 9)`, { state: { n: 0 } })
    const listIdle = (parts) => {
      const subject = scenario({ title: 'Idle', until: ms(50), ...parts })
      return listIdleCallbacks(batchFromRun(subject, simulate(subject, { seed: 1 })))
    }
    expect(listIdle({ nodes: { a: create('') } })).toEqual([
      expect.stringContaining('never calls expose()'),
    ])
    const versions = { next: create('probe.expose({ n: 1 })') }
    const faults = [at(ms(10), upgrade('a', 'next'))]
    expect(listIdle({ nodes: { a: create('') }, versions, faults })).toEqual([])
    expect(listIdle({ nodes: { a: inlineProgram(''), b: later(create('')) } })).toEqual([])
  })

  it('may end an operation with a Response', () => {
    expect(
      run('probe.invoke({ signal: AbortSignal.abort() }).complete(new Response())').violated,
    ).toEqual([])
  })

  it('count as a crash if it kills itself without having received a signal', () => {
    const { result } = run(
      "process.on('uncaughtException', () => process.kill(process.pid)); throw 1",
    )
    expect(result.violations).toMatchObject([
      { property: 'no-crash', message: expect.stringContaining('killed itself with SIGTERM') },
    ])
  })

  it('count as a crash if it kills itself after an unrelated signal', () => {
    const { violated } = run(
      "process.on('SIGHUP', () => {}); setTimeout(() => process.kill(process.pid), 50)",
      { signals: [{ at: 1, signal: 'SIGHUP' }] },
    )
    expect(violated).toEqual(['no-crash'])
  })

  it('reach the properties if its crash is expected', () => {
    const { violated } = run(`${provide} n = 1; throw 1`, {}, { violates: [noCrash] })
    expect(violated).toEqual(['no-crash', 'allowed'])
  })

  it('reach the properties before an event that waited for a blocking call', () => {
    const code = `setInterval(log, 1000); process.on('SIGHUP', () => probe.expose({ n: 2 }))
      ${block} probe.expose({ n: 1 })`
    const signals = [{ at: 0, signal: 'SIGHUP' }]
    expect(run(code, { signals }, slowDisk)).toMatchObject({
      violated: ['allowed'],
      state: { n: 1 },
    })
  })

  it('reach the history if a jump of the clock puts its restart first', () => {
    const code = `if (!fs.existsSync('a')) { const write = probe.invoke('write'); ${block} write.complete(7) }
      else setInterval(log, 1000)`
    const faults = [at(500, clockJump('n1', seconds(1)))]
    const { history } = run(code, { restartAfter: 100 }, { ...slowDisk, faults }).result
    expect(history).toMatchObject([{ output: 7 }])
  })

  describe('of consecutive operations after a blocking call', () => {
    const code = `for (const name of 'abc') { const op = probe.invoke(name); ${block} op.complete() }`
    const getHistory = (faults = []) => run(code, {}, { ...slowDisk, faults }).result.history

    it('keep their order and their times', () => {
      expect(getHistory()).toMatchObject(
        [0, 1, 2].map((index) => ({
          process: 'n1',
          invoked: 2 * index,
          returned: 2 * index + 1,
          invokedAt: ms(index),
          returnedAt: ms(index + 1),
        })),
      )
    })

    it('do not wait for a pause, as messages do not', () => {
      const history = getHistory([at(500, pause('n1', { lasts: ms(50) }))])
      expect(history.map(({ invokedAt }) => invokedAt)).toEqual([0, ms(1), ms(2)])
    })

    it('precede those of the next process', () => {
      const restarting = `if (Date.now() % 1000 > 0) probe.invoke('next'); else { ${code} }`
      const faults = [at(500, crash('n1', { lasts: ms(1) }))]
      const { history } = run(restarting, {}, { ...slowDisk, faults }).result
      expect(history.map(({ input }) => input)).toEqual(['a', 'b', 'c', 'next'])
    })

    it('start after the call even if nothing else is deferred, without an event', () => {
      const { history, hash } = run(`${block} probe.invoke('a')`, {}, slowDisk).result
      expect(history).toMatchObject([{ invokedAt: ms(1) }])
      expect(hash).toBe(run(block, {}, slowDisk).result.hash)
    })

    it('keep their order if the node resumes just as the call returns', () => {
      const overlapping = `${block} probe.invoke('a'); probe.invoke('b').complete()`
      const faults = [at(500, pause('n1')), at(ms(1), resume('n1'))]
      const { history } = run(overlapping, {}, { ...slowDisk, faults }).result
      expect(history.map(({ input }) => input)).toEqual(['a', 'b'])
    })

    it('are indeterminate from a crash on', () => {
      const outcomes = getHistory([at(1500, crash('n1'))]).map(({ outcome }) => outcome)
      expect(outcomes).toEqual(['ok', 'indeterminate', 'indeterminate'])
    })
  })

  it('give way to the initial state under a supervisor', () => {
    const { violated, state } = run(`${provide} n = 2; process.exit(0)`, supervised)
    expect([violated, state]).toEqual([[], { n: 0 }])
  })

  it('are undone by a crash during a blocking call', () => {
    const faults = [at(500, crash('n1'))]
    const code = `${provide} ${block} n = 1; process.exit(0)`
    expect(run(code, supervised, { ...slowDisk, faults }).violated).toEqual([])
  })

  it('omit code that runs after the exit, and a function that throws', () => {
    expect(run(`${provide} try { process.exit(0) } finally { n = 1 }`).violated).toEqual([])
    expect(run('probe.expose(() => ({ n })); process.exit(0); let n').violated).toEqual([])
  })

  it('do not turn the error of a property into a crash', () => {
    const isAllowed = (n) => n === 0 || n.a.b
    expect(() => run(`${provide} n = 1`, supervised, {}, isAllowed)).toThrow(/property 'allowed'/)
  })
})

describe('an unsupported feature is a usage error even if the program catches the error', () => {
  it.each([
    [`require('child_process').spawnSync()`, 'child_process.spawnSync; make each process a node'],
    [`new (require('node:worker_threads').Worker)()`, 'worker_threads.Worker'],
    [`require('tls').createServer()`, 'tls.createServer'],
    [`require('crypto').generateKeyPairSync('dsa')`, "OpenSSL's entropy"],
    [`require('http2').createSecureServer()`, 'The call is at main.js:1.'],
    [`WebAssembly.compileStreaming()`, 'WebAssembly.compileStreaming'],
    [`fs.promises.watch('.')`, 'fs/promises.watch'],
    [`require('v8').promiseHooks.onInit()`, 'v8.promiseHooks.onInit'],
    [`require('dgram').createSocket('udp4').sendto()`, 'dgram.Socket#sendto'],
    [`process.binding('tcp_wrap')`, "process.binding('tcp_wrap')"],
    [
      `Promise.resolve((function* () {}).constructor('yield (async () => {})()')().next().value)`,
      'a promise of Node itself',
    ],
    [`while (performance.now() < 1);`, 'a loop that waits for the clock'],
  ])('%s', (code, message) => {
    expect(() => getOutput(`try { ${code} } catch {}`, { restartAfter: ms(1) })).toThrow(
      expect.objectContaining({
        code: 'unsupported-feature',
        message: expect.stringContaining(message),
      }),
    )
  })
})

describe('the tools of the simulator', () => {
  const counting = () =>
    inlineProgram(
      `let count = 0; probe.expose(() => ({ count })); setInterval(async () => { count += await 1 })`,
      {
        state: { count: 0 },
      },
    )

  it('rewind and replay a program', { tags: 'slow' }, () => {
    const world = singleNodeScenario(counting(), { until: seconds(2) })
    expect(rewind(simulate(world, { seed: 1, record: true }).trace!, ms(1_800))).toEqual({
      n1: { count: 1_800 },
    })
    expect({ scenario: world, seed: 1 }).toReplayIdentically()
  })

  it('refuse a promise for a declared field', () => {
    const run = (state) =>
      simulate(
        singleNodeScenario(inlineProgram('probe.expose({ n: Promise.resolve(1) })', { state })),
        { seed: 1 },
      )
    expect(run({ n: 0 }).violations[0].message).toMatch('got a promise')
    expect(run({}).verdict).toBe('passed')
  })

  it('see the sets, maps and bigints that it exposes', () => {
    const code = `const seen = new Set(); probe.expose(() => ({ seen, sums: new Map([['a', 5n]]), at: new Date(0) }))
      setTimeout(() => seen.add(Infinity), 1)`
    const simulation = new Simulation(singleNodeScenario(inlineProgram(code)), { seed: 1 })
    simulation.run()
    expect(simulation.states.n1).toEqual({
      seen: new Set([Infinity]),
      sums: new Map([['a', 5n]]),
      at: '1970-01-01T00:00:00.000Z',
    })
  })

  it('shrink its operations', () => {
    const node = inlineProgram(
      `for (const n of probe.operations()) setTimeout(probe.expose, n, { n })`,
      {
        state: { n: 0 },
        operations: () => [1, 5, 13, 20],
      },
    )
    const world = singleNodeScenario(node, {
      holds: [always('lucky', node, ([state]) => state!.n !== 13)],
    })
    expect(explain(world, simulate(world, { seed: 1 }).plan, 'lucky').plan.operations).toEqual({
      n1: [13],
    })
  })

  it('explain only the events that its failure needs', () => {
    const code = `setInterval(Math.random, 1); let n = 0
      setTimeout(() => { n = Math.random() }, 10); setTimeout(() => probe.expose({ n }), 20)`
    const node = inlineProgram(code, { state: { n: 0 } })
    const world = singleNodeScenario(node, {
      holds: [always('none', node, ([state]) => state!.n === 0 || `${state!.n}`)],
    })
    const { story } = explain(world, simulate(world, { seed: 1 }).plan, 'none')
    expect(story.map((line) => Number.parseFloat(line))).toEqual([10, 20, 20])
  })

  it('check it with matchers', async () => {
    const node = counting()
    const world = singleNodeScenario(node, {
      until: ms(10),
      holds: [always('few', node, ([state]) => state!.count <= 10)],
    })
    await expect(world).toUphold('few', { seeds: 3 })
  })

  it('watch its files', async () => {
    expect(
      await findImportedFiles(resolve('scenarios/maelstrom/a-broadcast-crosses-partitions.ts')),
    ).toContain(resolve('examples/maelstrom/node.js'))
  })

  it('do not model-check it', () => {
    expect(() => verify(singleNodeScenario(counting(), { verify: {} }))).toThrow(
      /n1 \(main\) is a real program/,
    )
  })
})

it('the probe does nothing outside the simulator', () => {
  expect(probe.buggify('rare path')).toBe(false)
  expect([probe.isSimulated, probe.invoke({}).complete(1), probe.operations()]).toEqual([
    false,
    undefined,
    [],
  ])
})

it.each([
  [() => program('./srever.ts'), /at .*test.real-code.programs.srever\.ts, got no such file/],
  [() => program(writeTempFile('\nlet let')), /main\.js:2, but/],
  [() => inlineProgram('', { evn: {} } as object), /'evn' .* Did you mean 'env'/],
  [() => inlineProgram('', { env: { PORT: 7 } } as object), /env.PORT of .* a string/],
  [() => signal('TERM'), /such as 'SIGTERM'/],
])('an invalid program or option is reported when the scenario loads ($1)', (make, message) => {
  expect(make).toThrow(message)
})
