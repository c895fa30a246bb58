// What a handler prints appears once, at its step, in every front end.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { always, defineNode, defineProgram, explain, ms, scenario, simulate } from 'lightcone'
import { afterAll, describe, expect, it } from 'vitest'
import { listSections } from '../../../../src/failures/explain/explanation-text.ts'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { withPrinter } from '../../../../src/simulator/simulation/simulated-console.ts'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'
import { readPage } from '../../../platform/runner/reports/page-data.ts'
import { createBankSource } from './printing-bank.ts'

const counter = defineNode('counter', {
  initial() {
    console.info('created')
    return { count: 0 }
  },
  on: {
    add(state) {
      console.warn('count %d', ++state.count, state)
      console.assert(state.count < 2, 'too many')
    },
  },
})
const sender = defineProgram('sender', {
  initial: () => ({}),
  *run(_, ctx) {
    for (const round of [1, 2]) {
      yield* ctx.sleep(ms(10))
      console.error(`round ${round}\nof two`)
      ctx.send('b', { type: 'add' })
    }
  },
})
const counting = scenario({
  title: 'Counting',
  nodes: { a: sender(), b: counter() },
  until: ms(100),
  holds: [always('few', counter, ([b]) => b!.count < 2)],
})

describe('the console of handlers and generators', () => {
  it('is recorded once, with the events', () => {
    const { logs, journal } = recordRun(counting, planOf(counting, 1))
    const describeLine = ({ event, node, text }: NonNullable<typeof logs>[number]) =>
      `${journal.kinds[journal.kind[event]!] ?? 'start'} ${node}: ${text}`
    expect(logs!.map(describeLine)).toEqual([
      'start : created',
      'timeout a: round 1\nof two',
      'deliver b: count 1 {count: 1}',
      'timeout a: round 2\nof two',
      'deliver b: count 2 {count: 2}',
      'deliver b: Assertion failed: too many',
    ])
  })

  it('is in an explanation once, and nowhere else', () => {
    const printed: unknown[] = []
    const explanation = withPrinter(
      (values) => printed.push(values),
      () => explain(counting, planOf(counting, 1), 'few'),
    )
    expect(printed).toEqual([])
    const text = listSections(explanation, true).join('\n')
    expect(text).toMatch(/b gets add.*\n +> count 2 \{count: 2\}\n +> Assertion failed: too many\n/)
    expect(text).toContain('> before the start: created')
    for (const line of ['created', 'round 1', 'round 2', 'count 1 ', 'count 2 '])
      expect(text.split(line), line).toHaveLength(2)
  })

  it('changes no run, and is restored', () => {
    const before = console
    const { hash } = withPrinter(
      () => {},
      () => simulate(counting, { seed: 1 }),
    )
    expect(recordRun(counting, planOf(counting, 1)).hash).toBe(hash)
    expect(console).toBe(before)
  })
})

describe("a handler's console.log", { tags: 'slow' }, () => {
  const project = new BuiltCommand()
  afterAll(() => project.remove())
  const statement = "console.log('balance is', state.balance)"
  project.write('bank.ts', createBankSource({ statement }))
  project.write('fixed.ts', createBankSource({ statement, isCorrect: true }))
  const listLines = ({ out, err }: { out: string; err: string }) =>
    `${out}${err}`.match(/balance is \d+/g)
  const both = ['balance is 10', 'balance is 20']
  const readLogs = (url: string) => readPage(url).recording.logs?.map(({ text }) => text)
  const run = (line: string) => project.run(line.split(' '))

  it('appears once in run, replay and explain, and on their pages', async () => {
    const found = await run('run bank.ts --no-corpus')
    expect(listLines(found)).toEqual(both)
    const seed = /Printed in seed (\d+):/.exec(found.out)![1]
    expect(found.out).toContain(`--seed ${seed}\n`)
    for (const name of ['replay', 'explain']) {
      const corpus = name === 'explain' ? ' --no-corpus' : ''
      const result = await run(`${name} bank.ts --seed ${seed} --report ${name}.html${corpus}`)
      expect(listLines(result), name).toEqual(both)
      expect(result.out).toMatch(/bank .*deposit.*\n(.*balance.*\n)? +> balance is 20\n/)
      expect(readLogs(`${pathToFileURL(join(project.folder, `${name}.html`))}`)).toEqual(both)
    }
  })

  it('appears for the first seed that prints, if the scenario passes', async () => {
    const { out, err } = await run('run fixed.ts --no-corpus --jobs 2')
    expect(out).toMatch(/^Printed in seed 1:\n> [\d.]+ ms, bank: balance is 10\n\n/)
    expect(listLines({ out, err })).toHaveLength(1)
  })

  const secret = 'Zq81xLm0PvT4'
  const withSecret = createBankSource({
    statement: "console.log('got', _message.password)",
    isCorrect: true,
  }).replace("type: 'deposit'", `type: 'deposit', password: '${secret}'`)
  project.write('secret.ts', withSecret)

  it('hides the credentials of a run that passes', async () => {
    const { out } = await project.runInNewProcess('run secret.ts --seeds 1 --no-corpus'.split(' '))
    expect(out).toMatch(/bank: got <secret \w+>/)
    expect(out).not.toContain(secret)
  })

  it('is diverted also through a reference that the file has kept', async () => {
    const source = createBankSource({ statement: "log('balance is', state.balance)" })
    project.write('kept.ts', `const { log } = console\n${source}`)
    expect(listLines(await run('run kept.ts --no-corpus'))).toEqual(both)
  })

  it('is shown by replay although the handler never returns', async () => {
    project.write('loop.ts', createBankSource({ statement: `${statement}; for (;;);` }))
    const { err } = await project.runInNewProcess('replay loop.ts --seed 1 --stall 1s'.split(' '))
    expect(err).toMatch(/> [\d.]+ ms, bank: balance is 10\n.*has been busy/)
  })

  it('appears once under vitest, and on the page of its failure', () => {
    project.link('node_modules/lightcone', builtPackage())
    for (const name of ['vitest', 'fast-check'])
      project.link(`node_modules/${name}`, `node_modules/${name}`)
    project.write('package.json', '{ "type": "module" }')
    const tests = {
      fails: 'expect(bank).toUphold()',
      checks: 'check(bank, { seed: 1 })',
      passes: 'expect(fixed).toUphold({ seeds: 20 })',
      hides: 'expect(secret).toUphold({ seeds: 20 })',
      runs: 'expect(simulate(fixed, { seed: 1 })).toUphold()',
    }
    project.write(
      'bank.test.ts',
      `import { simulate } from 'lightcone'
      import { check } from 'lightcone/fast-check'
      import 'lightcone/vitest'
      import { expect, test } from 'vitest'
      import bank from './bank.js'
      import fixed from './fixed.js'
      import secret from './secret.js'
      ${Object.entries(tests)
        .map(([name, code]) => `test('${name}', () => ${code})`)
        .join('\n')}`,
    )
    const { stdout, stderr } = spawnSync(
      process.execPath,
      ['node_modules/vitest/vitest.mjs', 'run', '--reporter=default', '--testTimeout=0'],
      { cwd: project.folder, encoding: 'utf8', env: { ...process.env, NO_COLOR: '1' } },
    )
    expect(stdout).toMatch(/> passes\nPrinted in seed 1:\n> [\d.]+ ms, bank: balance is 10\n\n/)
    expect(stdout).toMatch(/> hides\nPrinted in seed 1:\n> [\d.]+ ms, bank: got <secret \w+>\n/)
    expect(stdout).toMatch(/> runs\nbalance is 10\n\n/)
    expect(listLines({ out: stdout, err: '' })).toHaveLength(2)
    expect(listLines({ out: '', err: stderr })).toEqual([...both, ...both])
    expect(readLogs(/Viewer: (\S+)/.exec(stderr)![1]!)).toEqual(both)
  })
})
