// For each test function under one runner: fail under CI, paste the logged command in a fresh
// checkout, keep the file, fix the bug, and pass.

import { spawnSync } from 'node:child_process'
import { globSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeAll, expect, it } from 'vitest'

type Runner = 'vitest' | 'node' | 'jest' | 'mocha'

const runners = {
  vitest: { file: 'all.test.mjs', command: 'npx vitest run' },
  node: { file: 'all.test.mjs', command: 'node --test' },
  jest: { file: 'all.test.js', command: 'npx jest' },
  mocha: { file: 'all.test.mjs', command: 'npx mocha --timeout 60000 all.test.mjs' },
}

/** The bug: a caller retries if a reply is lost, and its addition counts twice. */
const additions = `
const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  on: {
    add(state, _message, ctx) {
      state.count = hasBug ? state.count + 1 : 1
      ctx.reply({ type: 'added' })
    },
  },
})
const caller = defineNode('caller', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(1), 'retry'),
  on: { added: (_state, _message, ctx) => ctx.cancel('retry') },
  timeout: {
    retry(_state, ctx) {
      ctx.send('counter', { type: 'add' })
      ctx.after(ms(40), 'retry')
    },
  },
})
const addition = (name, max = 1) => scenario({
  title: 'One addition',
  nodes: { caller: caller(), counter: counter() },
  network: { loss: percent(30) },
  until: ms(500),
  holds: [always('planted in <' + name + '>', counter, ([{ count }]) => count <= max)],
})`

const inlineTest = (name: string, options: string) =>
  `simulated({ save: true, ${options} }, async (sim) => {
    await sim.sleep(ms(1))
    if (hasBug && Math.random() < 0.3) throw new Error('planted in <${name}>')
  })`

/** The body of each test, by its name. */
const commonTests: Record<string, string> = {
  'check plans': "check(addition('check plans'), { save: true })",
  'check assert': `check(addition('other', Infinity), { save: true, assert({ states }) {
    if (states.counter.count > 1) throw new Error('planted in <check assert>')
  } })`,
  'inline seeds': inlineTest('inline seeds', 'seeds: 20'),
  'inline long plan': inlineTest(
    'inline long plan',
    "seeds: 20, operations: () => ['x'.repeat(2000)]",
  ),
  conformance: `checkConformance('sync', {
    start(node, { peers }) {
      const items = new Set()
      node.onMessage((others) => others.forEach((item) => items.add(item)))
      setInterval(() => peers.forEach((peer) => node.send(peer, [...items])), 500)
      return items
    },
    submit: (items, item) => void items.add(item),
    read(items) {
      if (hasBug) throw new Error('planted in <conformance>')
      return [...items]
    },
  }, { save: true, seeds: 1, budget: 0 })`,
}

const vitestTests: Record<string, string> = {
  // The first call has the same scenario title and property, and passes with the second's plan.
  'second call': `{
    expect(addition('second call', Infinity)).toUphold({ seeds: 5, save: true })
    expect(addition('second call')).toUphold({ save: true })
  }`,
  'exported scenario': 'expect(exported).toUphold({ save: true })',
}

function createFiles(runner: Runner, hasBug: boolean): Record<string, string> {
  const load = (names: string, from: string) =>
    runner === 'jest'
      ? `const { ${names} } = require('${from}')`
      : `import { ${names} } from '${from}'`
  const common = [
    load('always, defineNode, ms, percent, scenario', 'lightcone'),
    `const hasBug = ${hasBug}`,
    additions,
  ].join('\n')
  const tests = { ...commonTests, ...(runner === 'vitest' && vitestTests) }
  const lines = [
    load('checkConformance, simulated', 'lightcone/inline'),
    load('check', 'lightcone/fast-check'),
    runner === 'node' ? load('describe, it', 'node:test') : '',
    common,
    "describe('all', () => {",
    ...Object.entries(tests).map(([name, body]) => `it('${name}', () => ${body})`),
    '})',
  ]
  if (runner === 'vitest')
    lines.push(
      load('describe, expect, it', 'vitest'),
      load('testSuite', 'lightcone/vitest'),
      "import exported from './exported.mjs'",
      "testSuite(addition('upholds its properties'), { save: true })",
    )
  return {
    'package.json': JSON.stringify({ jest: { preset: 'lightcone', testTimeout: 60_000 } }),
    'vitest.config.mjs':
      'export default { test: { testTimeout: 0, server: { deps: { external: [/dist/] } } } }',
    'exported.mjs': `${common}\nexport default { ...addition('exported scenario'), title: 'Exported' }`,
    [runners[runner].file]: lines.join('\n'),
  }
}

/** @param getPackages Returns a `node_modules` folder with lightcone, fast-check and the runner. */
export function declareReplayTable(runner: Runner, getPackages: () => string): void {
  const { file, command } = runners[runner]
  const names = Object.keys(commonTests)
  if (runner === 'vitest') names.push(...Object.keys(vitestTests), 'upholds its properties')
  let checkout: string
  let log: string

  function write(folder: string, hasBug: boolean): void {
    for (const [name, text] of Object.entries(createFiles(runner, hasBug)))
      writeFileSync(join(folder, name), text)
  }

  function createCheckout(): string {
    const folder = mkdtempSync(join(tmpdir(), 'lightcone-checkout-'))
    symlinkSync(getPackages(), join(folder, 'node_modules'))
    write(folder, true)
    return folder
  }

  function run(line: string, cwd = checkout, CI = '') {
    const env = { ...process.env, NO_COLOR: '1', npm_config_offline: 'true', CI }
    const { status, stdout, stderr } = spawnSync('sh', ['-c', line], { cwd, env, encoding: 'utf8' })
    return { status, output: stdout + stderr }
  }

  const findCommand = (name: string) =>
    log.match(/(?<=Replay: ).*/g)!.find((line) => line.replace(/lc1_\S+/, '').includes(name))!
  const listSaved = () => globSync('{__failures__,corpus}/**/*.json', { cwd: checkout }).sort()
  const listFailing = (output: string) => [
    ...new Set(output.match(/(?<=planted in <)[\w ]+(?=>)/g)),
  ]
  // Test runners also quote the source around an error.
  const withoutSource = (output: string) => output.replace(/^[ >]*\d+ ?\|.*/gm, '')
  const listSteps = (output: string) => output.match(/\d+\. +[\d.]+ m?s {2}.*/g) ?? []

  beforeAll(() => {
    const machine = createCheckout()
    log = run(command, machine, 'true').output
    rmSync(machine, { recursive: true })
    checkout = createCheckout()
    return () => rmSync(checkout, { recursive: true })
  })

  it.each(names)('the logged command repeats the failure alone, and saves it: %s', (name) => {
    expect(findCommand(name), log).toMatch(/^LIGHTCONE_REPLAY=lc1_\S{1,2000} /)
    const before = listSaved()
    const { status, output } = run(findCommand(name))
    expect(status, output).toBe(1)
    expect(listFailing(withoutSource(output))).toEqual([name])
    const isLong = ['inline long plan', 'conformance'].includes(name)
    expect(output).toMatch(isLong ? /repeats a search/ : /given token fails/)
    expect(listSteps(log)).toEqual(expect.arrayContaining(listSteps(output)))
    const folder = name === 'exported scenario' ? 'corpus/exported/' : `__failures__/${file}/`
    const added = listSaved().filter((path) => !before.includes(path))
    expect(added).toEqual([expect.stringContaining(folder)])
    expect(output).toContain(`Keep:   commit ${added[0]}`)
  })

  it('the kept files fail again, even without the option save, and print their commands', () => {
    const saved = listSaved()
    const source = createFiles(runner, true)[file]!
    writeFileSync(join(checkout, file), source.replaceAll(/save: true,?/g, ''))
    const { output } = run(command)
    for (const path of saved) expect(output).toMatch(new RegExp(`(as|failure) ${path}`))
    expect(new Set(output.match(/Replay: .*/g)).size).toBe(names.length)
    expect(listSaved()).toEqual(saved)
  })

  it('all pass after the fix, and a command then says that its failure does not recur', () => {
    write(checkout, false)
    const all = run(command)
    expect(all.status, all.output).toBe(0)
    expect(all.output).not.toContain('orphaned-failure')
    const { status, output } = run(findCommand('check plans'))
    expect(status, output).toBe(0)
    expect(output).toMatch(/\[(passing|stale)-replay:/)
  })

  if (runner === 'vitest')
    it('a matcher that is given one run takes its token', () => {
      const source = `${createFiles(runner, true)[file]}
        import { simulate } from 'lightcone'
        it('given run', () => {
          for (let seed = 1; seed < Number(process.env.SEEDS ?? 2); seed++)
            expect(simulate(addition('given run'), { seed })).toUphold()
        })`
      writeFileSync(join(checkout, file), source)
      const [, replay] = /Replay: (.*)/.exec(run(`SEEDS=50 ${command} -t "given run"`).output)!
      expect(run(replay!).output).toMatch(/The given token fails.*\nReplay: /)
    })

  if (runner === 'node')
    it('the token of an assert function runs although a parameter now has another value', () => {
      const source = `${createFiles(runner, true)[file]}
        import { withParameters } from 'lightcone'
        const sized = scenario({ size: 1 }, () => ({
          title: 'Sized', nodes: { counter: counter() }, until: 1, holds: addition('', 9).holds,
        }))
        it('sized', () => check(withParameters(sized, { size: Number(process.env.SIZE) }), {
          assert() { throw new Error('planted in <sized>') },
        }))`
      writeFileSync(join(checkout, file), source)
      const [, replay] = /Replay: (.*)/.exec(
        run(`SIZE=2 node --test-name-pattern sized ${file}`).output,
      )!
      expect(run(`SIZE=3 ${replay}`).status).toBe(1)
    })

  it('a command fails if its test has been renamed', () => {
    const source = createFiles(runner, false)[file]!
    // Without `lightcone/inline`, which watches for such commands too.
    const renamed = source
      .replace(/.*lightcone\/inline.*/, '')
      .replace("it('check plans", "it('new")
    writeFileSync(join(checkout, file), renamed)
    const { status, output } = run(findCommand('check plans'))
    expect(output).toContain('No test took')
    expect(status).toBe(1)
  })
}
