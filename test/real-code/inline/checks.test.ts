import { minifySync } from 'rolldown/utils'
import { expect, it } from 'vitest'
import { listWarnings } from './run-once.ts'

/** Looks like mistakes, and like the code that would excuse them. */
const comment =
  '/* list.every(async (x) => x); assert.throws(f); expect(a).toBe(1); expect(b); sim.until( */'

const rewrites: Record<string, (source: string) => string> = {
  'as written': (source) => source,
  commented: (source) => source.replaceAll('=>', `=> ${comment}`),
  minified: (source) => minifySync('body.js', source).code,
}

const unreached = 'not-checked:assertion-1'

it.for<[string, string, string]>([
  ['an invariant that holds', 'sim.always(() => sim.name.length > 0)', ''],
  ['a violated invariant', 'sim.always(() => sim.name.length < 0)', 'InvariantError'],
  ['an async invariant', 'sim.always(async () => true)', 'UsageError'],
  ['an async test of items', 'sim.always(() => [1].every(async (n) => n < 0))', 'UsageError'],
  ['an empty table', 'await Promise.all(none.map(async (n) => expect(n).toBe(1)))', unreached],
  ['an early return', 'if (none.length === 0) return; expect(none).toBe(1)', unreached],
  [
    'a recovery with nothing to resend',
    "sim.node('a', () => none.forEach(async (n) => { expect(await n).toBe(1) }))",
    unreached,
  ],
  ['a swallowed assertion', 'try { expect(none).toBe(1) } catch {}', 'AssertionError'],
  ['a timer without a check', 'setTimeout(() => none.pop(), 5)', ''],
  ['an unawaited check', 'sim.sleep(5).then(() => expect(none).toBe(1))', 'AssertionError'],
])(
  'comments and minification do not change the outcome of %s',
  { tags: 'slow' },
  async ([, code, expected]) => {
    for (const [name, rewrite] of Object.entries(rewrites)) {
      const module = { body() {} }
      const source = rewrite(`module.body = async (sim) => { ${code} }`)
      new Function('module', 'expect', 'none', source)(module, expect, [])
      expect(await listWarnings(module.body).then(String, (error) => error.name), name).toBe(
        expected,
      )
    }
  },
)
