import { expect, it } from 'vitest'
import { formatArguments } from '../../../../src/failures/explain/output/printed-lines.ts'

it.each([
  [['balance', 5, { to: 'a' }, new Set([1])], 'balance 5 {to: "a"} Set {1}'],
  [['%s has %d (%i%%)', 'a', 1.5, 2.5, 'more'], 'a has 1.5 (2%) more'],
  [['%cred %o and %s', 'color: red', [1]], 'red [1] and %s'],
  [['100%% %s'], '100%% %s'],
  [[], ''],
])('formats the arguments %j', (values, text) => {
  expect(formatArguments(values)).toBe(text)
})
