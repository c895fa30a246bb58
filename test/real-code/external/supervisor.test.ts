import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, onTestFinished, test } from 'vitest'
import { splitLines } from '../../../src/platform/processes/split-lines.ts'
import { supervise } from '../../../src/real-code/external/supervisor.ts'

test('a supervisor exits if lightcone ended before its request for a start was read', {
  tags: ['posix', 'slow'],
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-supervisor-'))
  // No process has these open, as after the end of lightcone.
  const pipes = { input: join(folder, 'in'), output: join(folder, 'out') }
  execFileSync('mkfifo', Object.values(pipes))
  const source = `(${supervise})(${JSON.stringify(folder)}, 200, ${splitLines})`
  const supervisor = spawn(process.execPath, ['--eval', source], {
    stdio: ['pipe', 'pipe', 'inherit', 'pipe'],
  })
  onTestFinished(() => {
    supervisor.kill('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  })
  const env = { ...process.env, SEPARATORS: '\u2028\u2029' }
  const launch = { command: ['sleep', '60'], cwd: tmpdir(), env, showsStderr: false }
  supervisor.stdin!.write(`${JSON.stringify({ type: 'start', id: 1, launch, pipes })}\n`)
  // Without an error, the program is among those that the supervisor kills as it exits.
  expect(await once(createInterface({ input: supervisor.stdout! }), 'line')).toEqual(['{}'])
  supervisor.stdio[3]!.destroy()
  expect(await once(supervisor, 'exit')).toEqual([0, null])
  expect(existsSync(folder)).toBe(false)
})
