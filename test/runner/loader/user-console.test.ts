import { expect, it, onTestFinished } from 'vitest'
import { redirectUserConsole } from '../../../src/runner/loader/user-console.ts'

it('keeps a method that a scenario file has replaced when the next file is loaded', () => {
  const original = { ...console }
  onTestFinished(() => {
    Object.assign(console, original)
  })
  const ignore = () => {}
  redirectUserConsole()
  console.debug = ignore
  redirectUserConsole()
  expect(console.debug).toBe(ignore)
})
