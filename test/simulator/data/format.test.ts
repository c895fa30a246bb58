import { expect, it } from 'vitest'
import { escapeForTerminal } from '../../../src/simulator/data/format.ts'

it.for(['31', '38;5;8', '48;2;8;0;8', '1;38;5;8', '38;5;1;48;5;8'])(
  'keeps the colour %s',
  (styles) => {
    expect(escapeForTerminal(`\x1b[${styles}m`)).toBe(`\x1b[${styles}m`)
  },
)

it.for(['8', '1;08', '38;5;1;8'])('escapes %s, which hides text', (styles) => {
  expect(escapeForTerminal(`\x1b[${styles}m`)).toBe(String.raw`\u001b[${styles}m`)
})
