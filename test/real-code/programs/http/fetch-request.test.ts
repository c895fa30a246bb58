import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { runProgram } from '../inline-programs.ts'

const probes = fileURLToPath(new URL('message-probes.mjs', import.meta.url))

// Node's own fetch cannot connect under Wine.
it('Request, Response and Headers behave like those of Node.js', { tags: 'posix' }, () => {
  const output = execFileSync(process.execPath, ['--no-warnings', probes], { encoding: 'utf8' })
  const expected = output.trim().split('\n')
  expect(expected.length).toBeGreaterThan(400)
  expect(runProgram(probes)).toEqual(expected)
})
