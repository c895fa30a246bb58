import { setImmediate } from 'node:timers'
import { expect, it } from 'vitest'
import { checkMicrotaskDrain } from '../../../../src/real-code/inline/run/microtasks.ts'
import { runInlineScript } from '../inline-script.ts'

it('the drain passes its check in a macrotask, and fails it in a microtask', async () => {
  await Promise.resolve()
  expect(checkMicrotaskDrain).toThrow(/process._tickCallback/)
  const error = await new Promise((resolve) =>
    setImmediate(() => {
      try {
        resolve(checkMicrotaskDrain())
      } catch (thrown) {
        resolve(thrown)
      }
    }),
  )
  expect(error).toBeUndefined()
})

it('an inline test passes if pending deprecations throw', { tags: 'slow' }, () => {
  const body = `sim.node('server', () => http.createServer((_, reply) => reply.end('hi')).listen(80))
    await sim.sleep(1)
    assert.equal(await (await fetch('http://server')).text(), 'hi')`
  const flags = ['--pending-deprecation', '--throw-deprecation']
  const { status, stderr } = runInlineScript(body, { flags })
  expect(status, stderr).toBe(0)
})
