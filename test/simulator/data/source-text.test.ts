import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { simulated } from 'lightcone/inline'
import ts from 'typescript-6'
import { describe, expect, onTestFinished, test } from 'vitest'
import { alwaysStep, defineNode, ms, races, scenario, simulate } from '../../../src/engine.ts'
import { findHeld } from '../../../src/real-code/inline/fakes/held-objects.ts'
import { canReadSignal } from '../../../src/real-code/inline/fakes/signals/signal-arguments.ts'
import { classify } from '../../../src/simulator/data/kind.ts'
import { extractCode } from '../../../src/simulator/data/source-text.ts'

/** In the samples, `@` stands for a dollar sign. */
const toSource = (text: string) => text.replaceAll('@', '$')

describe('the code of a source text', () => {
  test.each([
    ['a /* b */ c // d\n e', 'a c e'],
    ['this /* a */ . #b', 'this.#b'],
    [`f('a\\'//', "/*", b) /* ' */`, "f('','',b)"],
    ["'a\\\nb' + c", "''+c"],
    ['`a@{b + `c@{{ d }}e`}\\`\\@{f}` + g', '`@{b+`@{{d}}`}`+g'],
    ['`@{a /* } */ + "}"}` / b / c', "`@{a+''}`/b/c"],
    ['`@{/a/}`', "`@{''}`"],
    ["return /[/']\\/a/g.test(b)", "return''.test(b)"],
    ['a && /b/ || (() => /c/)', "a&&''||(()=>'')"],
    ['if (f(a)) /b/.test(c)', "if(f(a))''.test(c)"],
    ['{} /a/.test(b)', "{}''.test(b)"],
    ['f(a) / b / c[0] / d / 2 / e', 'f(a)/b/c[0]/d/2/e'],
    ['a++ / b / c.return / d / größe / e / f', 'a++/b/c.return/d/größe/e/f'],
    ['a.if(b) / c / d', 'a.if(b)/c/d'],
  ])('%j is %j', (source, code) => {
    expect(extractCode(toSource(source))).toBe(toSource(code))
  })

  test("has the names that TypeScript's parser finds in a library", { tags: 'slow' }, () => {
    const source = readFileSync(createRequire(import.meta.url).resolve('fast-check'), 'utf8')
    const words: string[] = []
    const visit = (node: ts.Node) => {
      if (ts.isJSDoc(node)) return
      const children = node.getChildren()
      if (children.length > 0) children.forEach(visit)
      else if (ts.isNumericLiteral(node) || !/^['"`/}]/.test(node.getText()))
        words.push(...(node.getText().match(/[\w$#]+/g) ?? []))
    }
    visit(ts.createSourceFile('library.js', source, ts.ScriptTarget.ESNext, true))
    expect(words.length).toBeGreaterThan(10_000)
    expect(
      extractCode(source)
        .match(/[\w$#]+/g)!
        .filter((word) => word !== '$'),
    ).toEqual(words.filter((word) => word !== '$'))
  })
})

/** What each reader of source text searches for. */
const bait =
  'this.#count __privateGet states.get(this) arguments [native code] options rows was not awaited'

/** Statements without an effect. Test files are compiled, so the samples are evaluated from text. */
const statements = {
  nothing: '',
  'a line comment': `// ${bait}\n`,
  'a block comment': `/* ${bait} */`,
  'a string': `'${bait}';`,
  'a template': toSource(`\`${bait} @{\`${bait}\`}\`;`),
  'a regular expression': `if (true) /${bait}/;`,
}

const evaluate = (expression: string) => new Function(`return ${expression}`)()

describe.each(Object.entries(statements))('with %s added to the code', (_, inert) => {
  test('an instance has private fields only if its class uses one', () => {
    const create = (members: string) => evaluate(`new class { f() { ${inert} } ${members} }`)
    expect(classify(create('count = 0'))).toBe('instance')
    expect(classify(create(toSource('#count; g() { return `@{this.#count}` }')))).toBe('opaque')
  })

  test('alwaysStep reads an instance without a warning', () => {
    const Counter = evaluate(`class { count = 0; read() { ${inert} return this.count } }`)
    const counter = defineNode('counter', {
      initial: () => ({ counter: new Counter() }),
      boot: (_state, ctx) => ctx.after(ms(1), 'tick'),
      timeout: {
        tick(state) {
          state.counter.count++
        },
      },
    })
    const grows = alwaysStep(
      'grows',
      counter,
      (state) => state.counter,
      (before, after) => before.read() <= after.read(),
    )
    const nodes = { n1: counter() }
    const run = simulate(scenario({ title: 'A counter', nodes, until: ms(5), holds: [grows] }), {
      seed: 1,
    })
    expect(run.verdict).toBe('passed')
    expect(run.diagnostics).toBeUndefined()
  })

  test('a method can read a signal only if it uses its parameter', () => {
    const args = ['a', { signal: new AbortController().signal }]
    const create = (result: string) => evaluate(`(key, options) => { ${inert} return ${result} }`)
    expect(canReadSignal(create('key'), args)).toBe(false)
    expect(canReadSignal(create('options'), args)).toBe(true)
    expect(canReadSignal(create("eval('options')"), args)).toBe(true)
  })

  test('a fake holds only the variables that its methods use', () => {
    const rows = [{}]
    const create = (result: string) =>
      evaluate(`(rows) => [{ get() { ${inert} return ${result} } }, () => rows][0]`)(rows)
    expect(findHeld(create('0'), [rows])).toBe('none')
    expect(findHeld(create('rows'), [rows])).toBe(rows)
  })

  test("an aborted call rejects with the fake's class of error", { tags: 'slow' }, () =>
    simulated({ faults: [races()], seeds: 2, corpus: false }, async (sim) => {
      const Cancelled = evaluate(`class extends Error { describe() { ${inert} } }`)
      const store = sim.fake('store', {
        async get(key: string, { signal }) {
          if (signal.aborted) throw new Cancelled()
          return key
        },
      })
      await store.get('a', { signal: AbortSignal.timeout(100) }).catch((error) => {
        if (!(error instanceof Cancelled)) throw error
      })
    }),
  )

  test('a hook without a timeout runs after each run', async () => {
    const counts = { finished: 0 }
    const hook = evaluate(`(counts) => () => { ${inert} counts.finished++ }`)(counts)
    await simulated({ seeds: 2, corpus: false }, () => onTestFinished(hook, 0))
    expect(counts.finished).toBeGreaterThanOrEqual(2)
  })
})
