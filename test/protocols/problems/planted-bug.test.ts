import { expect, test } from 'vitest'
import { createRuleSelector } from '../../../src/protocols/problems/planted-bug.ts'

const rules = { quorum: 2, retries: 3 }
const selectRules = createRuleSelector(
  rules,
  { 'small-quorum': { rules: { quorum: 1 } } },
  'demo({ bug })',
)

test('a selector returns the correct rules when no bug is named', () => {
  expect(selectRules(undefined)).toBe(rules)
})

test('a planted bug replaces only its own rules, and its variant is built once', () => {
  expect(selectRules('small-quorum')).toEqual({ quorum: 1, retries: 3 })
  expect(selectRules('small-quorum')).toBe(selectRules('small-quorum'))
})

test.each(['small-quorom', 'toString'])(
  'the unknown bug %s is refused, naming the option',
  (bug) => {
    expect(() => selectRules(bug)).toThrow('demo({ bug })')
  },
)
