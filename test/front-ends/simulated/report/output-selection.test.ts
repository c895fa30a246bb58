import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { writeTempFile } from '../../../real-code/programs/inline-programs.ts'

it('logs end at the failure, omit the lines of its steps, and are short for a suite', {
  tags: 'slow',
}, () => {
  const server = writeTempFile(`console.log('up and running')
    require('http').createServer((_, response) => {
      console.error(new Date().toISOString(), 'a > b')
      console.log(JSON.stringify({ level: 30 }))
      console.log(new Error('no stock'))
      response.end()
    }).listen(80)`)
  const hooks = new URL('../../../../config/register-source-hooks.mjs', import.meta.url).href
  const args = ['--import', hooks, `${import.meta.dirname}/logging-failures.mjs`, server]
  const { history, fullHistory, program, suite } = JSON.parse(
    execFileSync(process.execPath, args, { encoding: 'utf8', stdio: 'pipe' }),
  )

  expect(history.output).toContain('stale read')
  expect(history.output).not.toContain('afterwards')
  expect(fullHistory.output).toContain('afterwards')

  expect(program.message).toMatch(/up and running.*a > b/s)
  expect(program.output).not.toMatch(/web\] up|a > b|level/)
  expect(program.output).toMatch(/Error: no stock\n.* at /)
  expect(program.output).toContain('test] up and running')

  expect(suite.output).toMatch(/^\[1 ms test\] line 41\n.*line 50\n.*40 earlier lines/s)
})
