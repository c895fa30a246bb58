import { expect, test } from 'vitest'
import { preserveRegExpState } from '../../../src/runner/threads/regexp-state.ts'

const readLastMatch = () =>
  ['input', 'leftContext', 'lastMatch', 'rightContext', '$1', '$2', '$3'].map((name) =>
    Reflect.get(RegExp, name),
  )

test.for([/b/, /(\d+)-(x)?(\d+)/, /(?<=(a))b(?=\n(1))/, /$/])('%s is restored', (pattern) => {
  pattern.test('ab\n12-34 c')
  const before = readLastMatch()
  preserveRegExpState(() => /(o)(t)(h)/.test('another'))
  expect(readLastMatch()).toEqual(before)
})
