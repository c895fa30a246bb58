import { expect, test } from 'vitest'
import { runInlineScript } from '../inline-script.ts'

test('a leftover debugger statement does not pause', { tags: 'slow' }, () => {
  // Each pause builds the frames of the whole stack, which costs time and memory.
  const countPauses = `import { Session } from 'node:inspector'
const { emit } = Session.prototype
Session.prototype.emit = function (name, ...args) {
  if (name === 'Debugger.paused') process.exitCode = 1
  return emit.call(this, name, ...args)
}`
  const { status, stderr } = runInlineScript('debugger; assert.ok(sim)', { before: countPauses })
  expect(status, stderr).toBe(0)
})
