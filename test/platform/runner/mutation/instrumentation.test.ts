import { expect, it } from 'vitest'
import {
  Instrumenter,
  MUTANT_SWITCH_NAME,
} from '../../../../src/platform/runner/mutation/instrumentation.ts'

/** Lists a file's mutations as `original → changed`. `undefined` means removed. */
function listMutations(text: string): string[] {
  const planting = new Instrumenter()
  planting.instrument('lock.ts', text)
  return planting.mutants.map(({ original, changed }) => `${original} → ${changed}`)
}

it.each([
  ['a < b', ['a < b → a <= b']],
  ['a - 1', ['a - 1 → a + 1']],
  ["'term ' + a", []],
  ['a && !b', ['a && !b → a', 'a && !b → !b', '!b → b']],
  ['a > 0 ? a : b', ['a > 0 → true', 'a > 0 → false', 'a > 0 → a >= 0']],
  ['Math.max(a, b)', ['Math.max(a, b) → a', 'Math.max(a, b) → b']],
  ['xs.every(f)', ['xs.every(f) → xs.some(f)']],
  ['xs.filter(f)', ['xs.filter(f) → xs']],
  ['{ granted: true as const }', ['true → false']],
])('the expression %s has the mutations of its kind', (expression, changes) => {
  expect(listMutations(`const f = (a, b, xs) => (${expression})`)).toEqual(changes)
})

it('removes statements, but not ctx.note calls', () => {
  const text =
    "function f(state, ctx) { state.term++; ctx.reply({ type: 'yes' }); ctx.note('voted'); if (state.term > 1) ctx.note('again') }"
  expect(listMutations(text)).toEqual([
    'state.term++; → undefined',
    "ctx.reply({ type: 'yes' }); → undefined",
  ])
})

it('does not mutate types or top-level code', () => {
  expect(
    listMutations('const quorum = 2 + 1; type Vote = true; function f(vote: true) {}'),
  ).toEqual([])
})

it('instrumented code behaves like the original except for the enabled mutant', () => {
  const code = `
    const spec = { persistent: ['term', 'log'] }
    function run(a, xs) {
      if (a > 1) if (a > 2) a = 10
      else a = 20
      return [a, xs?.filter((x) => x).length, spec.persistent.length]
    }
    run`
  const planting = new Instrumenter()
  const planted = planting.instrument('lock.js', code)
  const outcomes = [0, ...planting.mutants.keys()].map((_, on) => {
    const isOn = (mutant: number) => mutant === on
    const run = new Function(MUTANT_SWITCH_NAME, `${planted.replace(/run$/, 'return run')}`)(isOn)
    return JSON.stringify([run(1), run(2, [1, 0]), run(3, [0])])
  })
  expect(outcomes[0]).toBe('[[1,null,2],[20,1,2],[10,0,2]]')
  expect(outcomes.slice(1)).not.toContain(outcomes[0])
})
