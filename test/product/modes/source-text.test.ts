// Comments and minification change no verdict: each program runs as written, with misleading
// comments on every line, and minified.

import assert from 'node:assert'
import { runInThisContext } from 'node:vm'
import * as lightcone from 'lightcone'
import { simulated } from 'lightcone/inline'
import { minifySync } from 'vite'
import { afterAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'

const comment =
  `/* import { expect } from 'vitest'; export default scenario({}); 'double' this.#count
  list.every(async (x) => x); memory = 0; send.type; send.message; assert.throws(f); a || b; expect(x) */`.replace(
    '\n',
    '',
  )

const styles = {
  'as written': (code: string) => code,
  'with comments': (code: string) => `${comment}\n${code.replaceAll('\n', ` ${comment}\n`)}`,
  minified: (code: string) => minifySync('code.js', code, { module: true }).code,
}

const prelude = `const node = L.defineNode('node', {
  initial: () => ({}),
  boot(state, ctx) {
    ctx.output({ type: 'started' })
    ctx.broadcast({ type: 'ping' })
  },
})
const create = (parts) => L.scenario({ title: 'Text', nodes: { a: node() }, until: 9, verify: {}, ...parts })
const run = (subject) => L.simulate(subject, { seed: 1 }).verdict
const forbid = (pattern) => run(L.scriptedScenario({ title: 'Text', node: node(), peers: ['n2'], *script(ctx) {
  ctx.forbid(pattern)
  yield* ctx.sleep(100000)
} }))
const inline = (body) => simulated({ seeds: 2, corpus: false, diagnostics: { 'hidden-failure': 'error', 'not-checked': 'off' } }, body)
  .then(() => 'passed', (error) => error.diagnostics?.[0].code ?? Promise.reject(error))`

const programs = [
  [
    'a copied model that ignores an operation',
    'refused',
    `const step = (value, { f }, output) => {
      return f !== 'read' || output === value ? value : L.impossible
    }
    const history = [{ process: 'c', input: { f: 'double', value: 2 }, outcome: 'ok', invoked: 0, returned: 1 }]
    return L.checkLinearizability(history, { ...L.registerModel(), step }).verdict`,
  ],
  [
    'a property that only reads its memory',
    'passed',
    `const onOutput = (memory, output) => {
      return output.value !== memory
    }
    return run(create({ holds: [L.traceProperty('p', { memory: () => null, onOutput })] }))`,
  ],
  [
    'a pattern that takes the send for its message',
    'refused',
    `return forbid((send) => {
      return send.type === 'ping'
    })`,
  ],
  [
    'a pattern that reads the recipient',
    'violated',
    `return forbid((send) => {
      return send.to === 'n2'
    })`,
  ],
  [
    'a mutated instance that all runs share',
    'refused',
    `class Counter {
      count = 0
    }
    const counter = new Counter()
    const counting = L.defineNode('counting', { initial: () => ({ counter }), boot: () => counter.count++ })
    return run(create({ nodes: { a: counting() } }))`,
  ],
  [
    'an inline invariant',
    'passed',
    `return inline(async (sim) => {
      sim.always(() => {
        return Date.now() >= 0
      })
      await sim.sleep(1)
    })`,
  ],
  [
    'an assertion after an early return',
    'passed',
    `return inline(async (sim) => {
      await sim.sleep(1)
      if (Date.now() > 0) return
      assert.equal(Date.now(), 0)
    })`,
  ],
  [
    'a swallowed assertion',
    'AssertionError',
    `return inline(async (sim) => {
      const check = async () => assert.equal(Date.now(), -1)
      await check().catch(() => {})
    }).catch(({ name }) => name)`,
  ],
]

const header = `import { always, defineNode, scenario } from 'lightcone'
const idle = defineNode('idle', { initial: () => ({}) })
const subject = scenario({ title: 'Idle', nodes: { a: idle() }, until: 1, holds: [always('p', idle, () => false)] })\n`

const command = new BuiltCommand()
afterAll(() => command.remove())

describe.for(Object.entries(styles))('%s', ([style, rewrite]) => {
  it.for(programs)('%s: %s', async ([, verdict, code]) => {
    const source = rewrite(`start(async (L, simulated, assert) => {\n${prelude}\n${code}\n})`)
    const program = runInThisContext(`(start) => { return (${source.replace(/;\s*$/, '')}) }`)(
      (main) => main,
    )
    const result = await program(lightcone, simulated, assert).catch((error) =>
      error instanceof lightcone.UsageError ? 'refused' : error,
    )
    expect(result).toBe(verdict)
  })

  it('a folder run finds a scenario, and runs no test or script', { tags: 'slow' }, async () => {
    const write = (name: string, code: string) => command.write(`${style}/${name}`, rewrite(code))
    const run = async () => (await command.run(['run', style, '--seeds', '1', '--no-corpus'])).code
    write('failing.js', `${header}export default subject`)
    write('script.js', "import 'lightcone'\nthrow new Error('ran')")
    write('checks.js', `import { test } from 'vitest'\n${header}test('t', () => subject)`)
    expect(await run()).toBe(1)
    write(
      'asserting.js',
      `import { expect } from 'vitest'\n${header}expect(1)\nexport default subject`,
    )
    expect(await run()).toBe(64)
  })
})
