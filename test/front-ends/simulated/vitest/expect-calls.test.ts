import { expect, it, vi } from 'vitest'
import { listWarnings } from '../../../real-code/inline/run-once.ts'

function waitForArgument(): Promise<void> {
  const replies = ['1', '{']
  return vi.waitFor(() => expect(1).toBe(JSON.parse(replies.pop()!)))
}

it.for<[string, () => unknown, string[]]>([
  ['no matcher', () => [expect(false)], ['suspicious-code:expect/matcher']],
  ['an uncalled matcher', () => [expect(0).toBeTruthy], ['suspicious-code:expect/matcher']],
  ['an argument that throws at first', waitForArgument, []],
  ['a promise', () => expect(Promise.resolve(0)).toBeTruthy(), ['suspicious-code:expect/promise']],
  [
    'a negated promise',
    () => expect(Promise.resolve(0)).not.toBe(0),
    ['suspicious-code:expect/promise'],
  ],
  ['resolves', () => expect(Promise.resolve(0)).resolves.not.toBe(1), []],
  ['a check of the promise itself', () => expect(Promise.resolve()).toBeInstanceOf(Promise), []],
  [
    'two promises',
    () => expect(Promise.resolve()).not.toBe(Promise.resolve()),
    ['suspicious-code:expect/promise'],
  ],
  ['a custom matcher', () => expect(1).toBeOneOf([1]), []],
  ['a property', () => [expect(1).to.be.ok], []],
])('the warnings about an expect with %s', async ([, body, warnings]) => {
  expect(await listWarnings(body)).toEqual(warnings)
})
