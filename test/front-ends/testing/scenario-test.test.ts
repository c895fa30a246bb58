// Runs a table of scenarios through every front end, in a project with the built package, and reads
// what vitest prints: an error's `message` can be right while the printed text is not.

import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parseToken } from '../../../src/platform/corpus/token.ts'
import { BuiltCommand } from '../cli/built-command.ts'
import { builtPackage } from '../cli/built-package.ts'

/** A node whose bug needs a crash within 10 µs of its write, which only a guided run hits. */
const createScenario = (parts: string, atWrite = '') => `
import { always, crashes, defineNode, linearizable, ms, registerModel, scenario } from 'lightcone'
interface State {
  isFresh: boolean
  isLost: boolean
}
const node = defineNode<State>('node', {
  initial: () => ({ isFresh: false, isLost: false }),
  persistent: ['isFresh'],
  boot(state, ctx) {
    state.isLost = state.isFresh
    ctx.after(ms(20), 'write')
  },
  timeout: {
    write(state, ctx) {
      state.isFresh = true
      ctx.after(10, 'flush')
      ${atWrite}
    },
    flush(state) {
      state.isFresh = false
    },
  },
})
const kept = always('kept', node, (nodes) => nodes.every(({ isLost }) => !isLost))
const faults = [crashes({ every: ms(40), downFor: [ms(1), ms(5)] })]
export default scenario({
  title: ${JSON.stringify(parts + atWrite)},
  nodes: { a: node(), b: node(), c: node() },
  until: ms(100),
  ${parts}
})`

const program = `
import { always, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
const flag = program('./flag.program.ts', { state: { ok: true } })
const holds = [always('ok', flag, ([state]) => state.ok)]
export default scenario({ title: 'A program', nodes: { p: flag }, until: seconds(1), holds })`

const table = [
  { name: 'passes', source: createScenario('holds: [kept]'), seeds: 3, code: 0 },
  {
    name: 'second',
    source: createScenario(
      "faults, holds: [always('true', node, () => true), kept]",
      'state.isLost = true',
    ),
    seeds: 1,
    code: 1,
  },
  { name: 'throws', source: createScenario('faults', "throw new Error('no')"), seeds: 1, code: 1 },
  { name: 'guided', source: createScenario('faults, holds: [kept]'), seeds: 30, code: 1 },
  { name: 'program', source: program, seeds: 1, code: 1 },
  {
    name: 'vacuous',
    source: createScenario('holds: [linearizable(registerModel())]'),
    seeds: 3,
    code: 2,
  },
  {
    name: 'partly',
    source: createScenario('holds: [kept, linearizable(registerModel())]'),
    seeds: 3,
    code: 2,
  },
  { name: 'undecided', source: createScenario('holds: [kept], events: 4'), seeds: 3, code: 2 },
]

const testFile = `
import { always, at, crash, crashes, defineNode, scriptedScenario, ms, noCrash, percentile, scenario, planOf, faultTrigger, linearizable, registerModel, restart, simulate, sometimes, traceProperty, withParameters } from 'lightcone'
import { check } from 'lightcone/fast-check'
import { lab } from 'lightcone/course'
import { simulated } from 'lightcone/inline'
import { testSuite } from 'lightcone/vitest'
import * as fc from 'fast-check'
import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
${table.map(({ name }) => `import ${name} from './${name}.ts'`).join('\n')}
for (const [name, scenario, seeds] of [${table.map(({ name, seeds }) => `['${name}', ${name}, ${seeds}]`)}]) {
  it('toUphold ' + name, () => expect(scenario).toUphold({ seeds }))
  describe('testSuite ' + name, () => testSuite(scenario, { seeds }))
  // With its own plans, check() makes no guided runs.
  if (name !== 'guided')
    it('check ' + name, () => check(scenario, { runs: 1, plan: fc.constant(planOf(scenario, 1)) }))
  const { faults, holds, events, nodes } = scenario
  it('simulated ' + name, () =>
    simulated({ seeds, faults, holds, events, until: ms(100), save: false }, async (sim) => {
      for (const id in nodes) sim.node(id, nodes[id])
      await sim.sleep(ms(99))
    }), 60_000)
  const tests = [{ name, scenario: () => scenario, seeds, guided: true }]
  it('grader ' + name, () => {
    const exercise = lab({ parts: [{ name: 'A', title: name, points: 1, tests }] })
    writeFileSync(name + '.json', JSON.stringify(exercise.grade({}, { salt: null, effort: 4e6 })))
  }, 60_000)
}
it('toUphold without properties', () => expect({ ...passes, holds: [] }).toUphold({ seeds: 1 }))
it('toUphold with noCrash', () => expect({ ...passes, holds: [noCrash] }).toUphold({ seeds: 1 }))
it('check without properties', () => check({ ...passes, title: 'Bare', holds: [] }, { runs: 1 }))
for (const [title, fault] of [['Idle', null], ['Active', { type: 'pause', node: Object.keys(passes.nodes)[0], lasts: 1 }]])
  it(title, () => {
    const faults = [faultTrigger('t', { onTimer: () => fault, start: 1 })]
    expect({ ...passes, title, faults }).toUphold({ seeds: 1 })
  })
it('a misspelt key', () => expect({ ...passes, untill: 1 }).toUphold({ seeds: 1 }))
it('an inline trigger', () =>
  simulated({ seeds: 2, faults: [faultTrigger('inline', { onSend() {} })] }, (sim) => sim.sleep(1)))
it('work that ends', () => simulated({ seed: 1 }, (sim) => [sim.sleep(ms(5)).then(() => {})]))
it('a late check', () => simulated({ seed: 1 }, (sim) => [setTimeout(() => expect(sim.name).toBe(2), 100)]))
it('a short history', () => expect(simulate(second, { seed: 1 })).toBeLinearizable(registerModel()))
let firstDraw
it('a callback of send', () => simulated({ seeds: 2 }, async (sim) => {
  await sim.sleep(1)
  const draw = Math.random()
  sim.send('test', 1, draw !== (firstDraw ??= draw) && (() => {}))
}))
it('a false result', () => simulated({ seed: 1 }, async () => false))
it('one idle seed', () => simulated({ seed: 1, holds: [linearizable(registerModel())] }, () => {}))
it('a second node', () => simulated({ seed: 1 }, (sim) => sim.inject(restart(sim.node('a', () => {}).name, 'test'))))
it('an unreached check', () => simulated({ seed: 1 }, () => [() => expect(Date.now()).toBe(0)]))
it('a hidden failure of a guided run', () => simulated({ seeds: 60, healAt: ms(900), faults: [crashes({ every: ms(400), downFor: [ms(1), ms(5)] })] }, async (sim) => {
  sim.node('a', (node) => {
    try { expect(node.load('isWriting')).not.toBe(true) } catch {}
    const state = { isWriting: false }
    const setWriting = (isWriting) => node.save('isWriting', (state.isWriting = isWriting))
    setInterval(() => { setWriting(true); setImmediate(() => setWriting(false)) }, 50)
    return state
  })
  await sim.sleep(ms(900))
}), 60_000)
it('a generator as a task', () => simulated({ seed: 1 }, (sim) => sim.node('a', () => 0).run(async function* () {})))
for (const [title, delay] of [['an unanswered send', 0], ['an answered send', ms(500)]])
  it(title, () => simulated({ seed: 1 }, async (sim) => {
    sim.node('echo', (node) => node.onMessage((value, from) => node.send(from, value)))
    void (async () => { for (;;) await new Promise(sim.onMessage) })()
    sim.send('echo', 1)
    await sim.sleep(delay)
  }))
it('a late console.assert', () => simulated({ seeds: 2 }, async (sim) => {
  await sim.sleep(1)
  console.assert(Math.random() === firstDraw)
}))
it('a done callback', () => simulated({ seed: 1 }, (sim, done) => void setTimeout(() => done(), 1)))
it('an async method in a check', () => simulated({ seed: 1 }, async (sim) => {
  const service = { isHealthy: async () => false }
  sim.always(() => [service].every((each) => each.isHealthy()))
}))
it('a task that outlasts the run', () => simulated({ seed: 1, holds: [percentile('low', 'latency', 50, { below: 1 })] }, async (sim) => {
  sim.node('a', () => 0).run(() => new Promise(() => {}))
}))
it('a field of a handle', () => simulated({ seed: 1 }, async (sim) => {
  const nodes = ['a', 'b'].map((name) => sim.node(name, () => ({ isLeader: true })))
  sim.always(() => nodes.filter((node) => node.isLeader).length <= 1)
  await sim.sleep(1)
}))
it('parameters in a copy', () => expect({ ...passes, parameters: { servers: 4 } }).toUphold({ seeds: 1 }))
it('systematic runs in check', async () => {
  const { serviceFaults } = await import('lightcone')
  const greeter = defineNode('greeter', { initial: () => ({}), boot: (_, ctx) => ctx.broadcast({ type: 'hello' }), on: { hello() {} } })
  check(scenario({ title: 'Greetings', nodes: { a: greeter(), b: greeter() }, faults: [serviceFaults()], until: ms(100), holds: [noCrash] }), { runs: 1 })
})
it('an accepted violation', () => check({ ...passes, holds: [traceProperty('p', { memory: () => ({}), atEnd: () => false })] }, { runs: 1, assert: () => true }))
it('an accepted undecided run', () => check({ ...passes, events: 1 }, { runs: 1, assert: () => true }))
it('a condition that is met before the start', () => simulated({ seed: 1 }, async (sim) => {
  const [a, b] = ['a', 'b'].map((name) => sim.node(name, () => ({ name })))
  await sim.until(() => a.value?.name === b.value?.name)
}))
it('a condition that is met while the nodes are down', () => simulated({ seed: 1, faults: ['a', 'b'].map((name) => at(5, crash(name))) }, async (sim) => {
  const [a, b] = ['a', 'b'].map((name) => sim.node(name, () => ({ name })))
  await sim.sleep(1)
  await sim.until(() => a.value?.name === b.value?.name)
}))
it('a field of nodes that are down', () => simulated({ seed: 1, faults: ['a', 'b'].map((name) => at(5, crash(name))) }, async (sim) => {
  const nodes = ['a', 'b'].map((name) => sim.node(name, () => ({ isBusy: true })))
  await sim.sleep(1)
  await sim.until(() => !nodes.some((node) => node.value?.isBusy))
}))
it('a correct wait for the first node', () => simulated({ seed: 1 }, async (sim) => {
  const slow = sim.node('a', () => new Promise((resolve) => setTimeout(resolve, 5, { name: 'a' })))
  const nodes = [slow, sim.node('b', () => ({ name: 'b' }))]
  await sim.until(() => nodes.some((node) => node.value?.name))
  await sim.until(() => slow.value)
}))
it('a last message under an invariant', () => simulated({ seed: 1 }, async (sim) => {
  let count = 0
  sim.node('a', (node) => node.onMessage(() => void count++))
  sim.always(() => count === 0)
  sim.send('a', 1)
}))
it('a node that never returns', () => simulated({ seed: 1 }, async (sim) => {
  const node = sim.node('a', () => new Promise(() => {}))
  sim.always(() => !node.value?.isBroken)
}))
it('a bare expect in the body', () => simulated({ seed: 1 }, async (sim) => {
  expect(1).toBe(1)
  expect(sim.name === 'other')
}))
it('an unawaited sleep', () => simulated({ seed: 1 }, async (sim) => void sim.sleep(1000)))
it('an unawaited call', () => simulated({ seed: 1 }, async (sim) => {
  sim.node('a', (node) => node.onMessage(() => ({ error: 'lost' })))
  expect(sim.call('a', 1).error).toBeUndefined()
}))
it('a correct observer', () => simulated({ seed: 1 }, async (sim) => {
  await Promise.race([sim.sleep(1), sim.sleep(1000)])
  let count = 0
  sim.always(() => { count += 1 })
  sim.always(() => { if (count < 0) throw count })
}))
it('an unawaited receive', () => simulated({ seed: 1 }, async (sim) => {
  void (async () => expect(await new Promise(sim.onMessage)).toBe(1))()
}))
it('a correct receive loop', () => simulated({ seed: 1 }, async (sim, _optional) => {
  sim.node('a', (node) => void setTimeout(() => node.send('test', 1), 5))
  console.assert(true)
  await new Promise(async (resolve) => { for (;;) resolve(await new Promise(sim.onMessage)) })
}))
const withBoot = (boot) => defineNode('booting', { initial: () => ({}), boot, on: {} })()
it('a correct script', () =>
  expect(scriptedScenario({ title: 'Script', node: withBoot(() => {}), *script() {} })).toUphold({ seeds: 1 }))
for (const [title, text] of [['a cut run', '{'], ['a correct run', '{}']])
  it(title, () =>
    check({ ...passes, holds: [], nodes: { a: withBoot(() => void JSON.parse(text)) }, faults: [] }, { runs: 1, assert: () => true }))
const measuring = { a: withBoot((_, ctx) => ctx.measure('latency', 500)) }
const slow = scenario({ title: 'Slow', nodes: measuring, until: 1, holds: [percentile('fast', 'latency', 99, { below: 50 })] })
const scripted = (isOk) => scriptedScenario({ title: 'Scripted', node: defineNode('quiet', { initial: () => ({}) })(), until: 9, *script(ctx) { ctx.check(isOk, 'planted'); yield* ctx.sleep(1) } })
const anyTrace = () => traceProperty('p', { memory: () => [], atEnd: () => true })
it('a failed script', () => expect(scripted(false)).toUphold(anyTrace(), { seeds: 2 }))
it('a run of a failed script', () => expect(simulate(scripted(false), { seed: 1 })).toUphold(anyTrace()))
it('plans of a failed script', () => check(scripted(false), { assert: anyTrace(), runs: 2 }))
const counter = defineNode('counter', { initial: () => ({ count: 9 }) })
const capped = scenario({ cap: 10, size: 1 }, ({ cap }) => ({
  title: 'Capped', nodes: { a: counter() }, until: 1, swarm: { size: [2] },
  holds: [always('cap', counter, ([{ count }]) => count <= cap)],
  reaches: [sometimes('counts', counter, () => true)],
  diagnostics: { 'identical-runs': 'off' },
}))
const lowered = withParameters(capped, { cap: 9 })
it('a property of the base scenario', () => expect(lowered).toUphold(capped.holds[0], { seeds: 2 }))
it('a goal of the base scenario', () => expect(lowered).toHaveExercised(capped.reaches[0]))
it('a rebuilt property', () => {
  const holds = [1, 2].map(() => always('cap', counter, () => true))
  const twice = scenario({ size: 1 }, () => ({ title: 'Twice', nodes: { a: counter() }, until: 1, holds }))
  expect(withParameters(twice, { size: 2 })).toUphold(holds[0], { seeds: 1 })
  expect(simulate(lowered, { seed: 1 })).toHaveExercised(lowered.reaches[0])
  expect(lowered).toUphold(lowered.holds[0], { seeds: 2 })
  expect(simulate(lowered, { seed: 1 })).toUphold(lowered.holds[0])
})
it('a sound script', () => expect(scripted(true)).toUphold(anyTrace(), { seeds: 2 }))
it('a vacuous run', () => expect(simulate(slow, { seed: 1 })).toUphold(traceProperty('p', { memory: () => [], onOutput: () => false })))
it('a vacuous run without a crash', () => expect(simulate({ ...slow, holds: [noCrash, traceProperty('p', { memory: () => [], onOutput: () => false })] }, { seed: 1 })).toUphold())
it('a distribution in one run', () => expect(simulate(slow, { seed: 1 })).toUphold())
it('a distribution in check', () => check({ ...passes, nodes: { ...passes.nodes, ...measuring }, holds: [...passes.holds, ...slow.holds] }, { runs: 1 }))
it('a distribution in one inline run', () => simulated({ seed: 1, holds: slow.holds }, (sim) => void sim.node('a', measuring.a)))
it('an undecided run', () => expect(simulate({ ...passes, events: 1 }, { seed: 1 })).toBeLinearizable(registerModel()))
it('a named property of one run', () => expect(simulate(slow, { seed: 1 })).toUphold('no-crash'))
const spinning = defineNode('spinning', {
  initial: () => ({ isFresh: false }),
  persistent: ['isFresh'],
  boot: (state, ctx) => state.isFresh ? ctx.after(1, 'spin') : ctx.after(ms(20), 'write'),
  timeout: { write(state, ctx) { state.isFresh = true; ctx.after(10, 'flush') }, flush(state) { state.isFresh = false }, spin: (_, ctx) => ctx.after(1, 'spin') },
})
const limited = { events: 500, until: ms(100), faults: [crashes({ every: ms(40), downFor: [ms(1), ms(5)] })] }
const livelock = scenario({ title: 'Livelock', nodes: { a: spinning(), b: spinning(), c: spinning() }, holds: [noCrash], ...limited })
it('a guided livelock', () => expect(livelock).toUphold({ seeds: 30 }))
it('a guided livelock in check', () => check(livelock, { runs: 30, seed: 1 }))
it('a guided livelock inline', () => simulated({ seeds: 30, ...limited }, async (sim) => {
  for (const name of ['a', 'b', 'c']) sim.node(name, spinning())
  await sim.sleep(ms(90))
}))
it('the steps of an inline program', async () => {
  const { program } = await import('lightcone/host')
  const flag = program('./flag.program.ts', { state: { ok: true } })
  await simulated({ seed: 1, corpus: false }, async (sim) => {
    const node = sim.node('app', flag)
    await sim.sleep(ms(20))
    expect(node.value.ok).toBe(true)
  })
})
it('full', () => expect(second).toUphold({ seeds: 1, full: true }))
it('inline (a+b)', () =>
  simulated({ seeds: 5, faults: [crashes({ every: ms(50), downFor: [ms(5), ms(10)] })] }, async (sim) => {
    let boots = 0
    sim.node('server', () => void boots++)
    await sim.sleep(ms(200))
    expect(boots).toBe(1)
  }))`

describe('the front ends', { tags: 'slow' }, () => {
  let command: BuiltCommand
  /** What vitest printed for each failed test. */
  let failures: string[]
  const findPrinted = (test: string) =>
    failures.find((text) => new RegExp(`FAIL .*> ${test}`).test(text))
  const cli = (...args: string[]) => command.run([...args, '--no-corpus'])
  /** The paragraphs before the ending. */
  const getExplanation = (text = '') =>
    text
      .slice(text.indexOf('✗'))
      .split(/\n\n(?:Found|The saved failure|The given) /)[0]!
      .split('\n\n')
  const getToken = (text = '') => /lc1_[\w-]+/.exec(text)?.[0]

  beforeAll(() => {
    command = new BuiltCommand()
    command.link('node_modules/lightcone', builtPackage())
    for (const name of ['vitest', 'fast-check', '.bin/vitest'])
      command.link(`node_modules/${name}`, `node_modules/${name}`)
    command.write('package.json', '{ "type": "module" }')
    command.write(
      'flag.program.ts',
      "import { expose } from 'lightcone/probe'\nsetTimeout(() => expose({ ok: false }), 10)",
    )
    for (const { name, source } of table) command.write(`${name}.ts`, source)
    command.write('all.test.ts', testFile)
    const printed = runInProject(process.execPath, [
      resolve('node_modules/vitest/vitest.mjs'),
      'run',
    ])
    // vitest prints equal errors once, under the names of all their tests.
    failures = printed.split(/⎯+\[\d+\/\d+\]⎯/)
  })

  afterAll(() => command.remove())

  function runInProject(program: string, args: string[]): string {
    const env = { ...process.env, NO_COLOR: '1' }
    const { stdout, stderr } = spawnSync(program, args, {
      cwd: command.folder,
      encoding: 'utf8',
      env,
    })
    return stdout + stderr
  }

  it.each(table)(
    'agree on the verdict and the counterexample: $name',
    async ({ name, seeds, code }) => {
      const run = await cli('run', name, '--seeds', `${seeds}`, '--jobs', '1', '--json')
      expect(run.code).toBe(code)
      const frontEnds = ['toUphold', 'testSuite', ...(name === 'guided' ? [] : ['check'])]
      const printed = frontEnds.map((frontEnd) => findPrinted(`${frontEnd} ${name}`))
      expect(printed.map((text) => text === undefined)).toEqual(frontEnds.map(() => code === 0))
      const inline = findPrinted(`simulated ${name}`)
      expect(inline === undefined).toBe(code === 0)
      // The grader requires that every property is exercised.
      const graded = JSON.parse(`${command.read(`${name}.json`)}`)
      expect(graded.passed).toBe(name === 'passes')
      if (code !== 1) return
      const { seed } = JSON.parse(run.out.split('\n')[1]!)
      expect(`${seed}`).toMatch(name === 'guided' ? /^game \d+$/ : /^1$/)
      const { out } = await cli('explain', name, '--seed', `${seed}`)
      expect(out).toMatch(/(is violated|Uncaught Error)[\s\S]*\.ts:\d+\)/)
      const { plan, property } = parseToken(getToken(out)!)
      expect(graded.run).toMatchObject({ plan, property })
      // The test body is one more node, so the plans of `simulated` differ.
      // Its guided runs fit the body's length, and may hit another of the three equal nodes.
      const maskNode = (text: string) =>
        name === 'guided' ? text.replace(/ at [abc] /g, ' at * ') : text
      expect(maskNode(inline!)).toContain(maskNode(/✗ .*/.exec(out)![0].replace(/^.*: /, '')))
      for (const text of printed) {
        expect(getExplanation(text)).toEqual(getExplanation(out))
        expect(parseToken(getToken(text)!)).toMatchObject({ scenario: name, plan, property })
        expect(text).not.toContain('--full')
        expect(existsSync(fileURLToPath(/file:\S+\.html/.exec(text!)![0]))).toBe(true)
      }
    },
  )

  it.for([
    ['toUphold partly', "'linearizability' was never exercised"],
    ['a short history', "violates 'kept', which may have cut its history short"],
    ['an undecided run', 'the history is empty'],
    ['an accepted undecided run', '1 of 1 runs are undecided'],
    ['an accepted violation', 'p is violated'],
    ['a cut run', 'SyntaxError'],
    ['a guided livelock\\n', 'guided runs reached the limit'],
    ['a guided livelock in check', 'guided runs reached the limit'],
    ['a guided livelock inline', 'guided runs reached the limit'],
  ])('do not pass %s', ([test, text]) => {
    expect(findPrinted(test)).toContain(text)
  })

  it('warn of a trigger that injected no fault', () => {
    expect(failures[0]).toContain("Idle: not exercised: fault trigger 't'")
    expect(failures[0]).toContain("not exercised: fault trigger 'inline'")
    expect(failures[0]).not.toContain('Active: no')
    expect(findPrinted('Active')).toBeUndefined()
  })

  it('warn of a callback that send ignores', () => {
    expect(failures[0]).toContain('node.send never calls a callback')
    expect(findPrinted('a callback of send')).toBeUndefined()
  })

  it.for([
    ['one idle seed', "not exercised: 'linearizability'"],
    ['a second node', 'ignores its second node'],
    ['an unanswered send', 'was dropped'],
    ['an unreached check', 'no run reached'],
    ['an unawaited receive', 'was dropped'],
    ['a condition that is met before the start', 'had not started'],
    ['a condition that is met while the nodes are down', 'were down'],
    ['an async method in a check', 'calls an async function'],
    ['a task that outlasts the run', 'was dropped'],
    ['a field of nodes that are down', 'were down'],
    ['a property of the base scenario', 'Pass its name'],
    ['a goal of the base scenario', 'Pass its name'],
    ['a failed script', 'the script fails with seed 1'],
    ['a run of a failed script', 'the script fails with seed 1'],
    ['plans of a failed script', 'the script fails with seed 1'],
    ['a vacuous run', 'not-exercised:p'],
    ['a vacuous run without a crash', 'not-exercised:p'],
    ['parameters in a copy', 'Use withParameters'],
    ['an unawaited sleep', 'Add await'],
    ['an unawaited call', 'Add await'],
    ['a node that never returns', 'always undefined'],
    ['a distribution in one run', "'fast' is not checked"],
    ['a distribution in check', "'fast' is not checked"],
    ['a distribution in one inline run', "'fast' is not checked"],
  ])('warn of %s', ([test, text]) => {
    expect(failures[0]).toMatch(new RegExp(`> ${test}\\n((Note|Warning).*\\n)*.*${text}`))
    expect(findPrinted(test)).toBeUndefined()
  })

  it.for([
    ['a false result', 'returned false'],
    ['a generator as a task', 'is a generator'],
    ['a late console.assert', 'console.assert failed'],
    ['a last message under an invariant', 'before its last message'],
    ['a field of a handle', 'Read value.isLeader'],
    ['a bare expect in the body', 'without a matcher'],
    ['a done callback', 'no done callback'],
    ['a hidden failure of a guided run', 'a search of targeted faults'],
  ])('do not pass %s', ([test, text]) => {
    expect(findPrinted(test)).toContain(text)
  })

  it("give the viewer the source of a program's steps", () => {
    const [, url] = /Viewer: (\S+)/.exec(findPrinted('the steps of an inline program')!)!
    expect(readFileSync(new URL(url!), 'utf8')).toMatch(/"flag\.program\.ts":\{"1":".*","2":"/)
  })

  it('print the calls that a pass of check covered', () => {
    expect(failures[0]).toMatch(/Passed 'Greetings': 1 generated run; \d+ faults at 2 calls/)
  })

  it.for([
    'a correct receive loop',
    'a correct wait for the first node',
    'a correct script',
    'a sound script',
    'a rebuilt property',
    'a correct run',
    'a correct observer',
    'a named property of one run',
  ])('are silent on %s', (test) => {
    expect(failures.join()).not.toContain(`> ${test}`)
  })

  it('warn of a misspelt key in a copy of a scenario', () => {
    expect(failures[0]).toContain("unknown key 'untill', which is ignored. Did you mean 'until'?")
  })

  it('warn of unawaited work only if it was dropped', () => {
    expect(failures[0]).toMatch(/> a late check\n.*no run reached/)
    expect(failures[0]).not.toContain('> work that ends')
    expect(failures[0]).not.toContain('> an answered send')
  })

  it('do not pass a scenario without properties silently', () => {
    expect(findPrinted('toUphold without properties')).toContain('has no property')
    expect(findPrinted('toUphold with noCrash')).toBeUndefined()
    expect(findPrinted('check without properties')).toBeUndefined()
    expect(failures[0]).toContain("'Bare' has no property")
  })

  it('accept the displayed name of a guided run as a seed', async () => {
    const { out } = await cli('run', 'guided', '--seeds', '30', '--jobs', '1')
    const [name, number] = /guided run (\d+)/.exec(out)!
    expect(out).toContain(`explain guided --seed "${name}"`)
    expect((await command.run(['replay', 'guided', '--seed', name])).code).toBe(1)
    const diff = await command.run(['diff', 'guided', name, `game ${number}`])
    expect(diff.out).toMatch(/violates kept[\s\S]*They are the same run/)
  })

  it('print the same full timeline', async () => {
    const { out } = await cli('explain', 'second', '--seed', '1', '--full')
    expect(getExplanation(findPrinted('full'))).toEqual(getExplanation(out))
  })

  it('say that the seed of a shrunk plan does not reproduce it', async () => {
    expect((await cli('explain', 'passes', '--seed', '51~1')).out).toContain('--seed 51 ')
    expect((await command.run(['diff', 'passes', '51', '51~1'])).out).toContain('--seed 51 ')
  })

  it('give a command that replays an inline failure alone', async () => {
    const printed = findPrinted('inline')!
    const path = /Keep: +commit (\S+)/.exec(printed)![1]!
    const vitestCommand = /\S*LIGHTCONE_REPLAY=.*/.exec(printed)![0]
    const [token] = /lc1_[\w-]+/.exec(vitestCommand)!
    for (const name of ['replay', 'explain'])
      expect((await command.run([name, path])).err).toContain(vitestCommand.replace(token, path))
    expect((await command.run(['replay', token])).err).toContain('failure of an inline test')
    // The corpus would replay this one first.
    command.write(join(path, '../a.json'), `${command.read(path)}`.replace('"hash": "', '$&0'))
    const replayed = runInProject(process.platform === 'win32' ? 'powershell' : 'sh', [
      '-c',
      vitestCommand,
    ])
    expect(replayed).toContain(`The saved failure ${path} still fails.`)
    expect(replayed).toContain('Failed Tests 1 ')
  })
})
