import { describe, expect, it, onTestFinished } from 'vitest'
import {
  GraderError,
  type Sandbox,
  startSandbox,
} from '../../../../src/front-ends/learn/grading/sandbox.ts'

const largeAllocation = 'globalThis.buffer = new Uint8Array(1100 * 2 ** 20).fill(1)'

async function start(): Promise<Sandbox> {
  const sandbox = await startSandbox()
  onTestFinished(() => sandbox.stop())
  return sandbox
}

describe('a sandbox', { tags: 'slow' }, () => {
  it.each([
    ['memory', largeAllocation, 60],
    ['CPU time', 'for (;;) {}', 0.1],
  ])('blames a script that exceeds its %s', async (limit, script, cpuSecondsMax) => {
    const error = await (await start()).run([script], cpuSecondsMax).catch((thrown) => thrown)
    expect(error.message).toContain(`of ${limit}`)
    expect(error).not.toBeInstanceOf(GraderError)
  })

  it('passes U+2028 and U+2029 in both directions', async () => {
    expect(await (await start()).run(["'a\u2028b\u2029c'"], 60)).toBe('a\u2028b\u2029c')
  })

  it('keeps the memory limit if the grader itself uses more', async () => {
    const ballast = new Uint8Array(1500 * 2 ** 20).fill(1)
    const sandbox = await start()
    // Keeps the buffer alive until the process has started.
    ballast.at(0)
    await expect(sandbox.run([largeAllocation], 60)).rejects.toThrow('of memory')
  })

  it('blames a script during which its process crashes', { tags: 'posix' }, async () => {
    const sandbox = await start()
    const running = sandbox.run(['for (;;) {}'], 60).catch((thrown) => thrown)
    sandbox.child.kill('SIGABRT')
    expect((await running).message).toContain('It crashed the process')
    expect(await running).not.toBeInstanceOf(GraderError)
  })

  it('blames a script that ends its thread', async () => {
    const sandbox = await startSandbox({ programFolder: '.' })
    onTestFinished(() => sandbox.stop())
    await expect(sandbox.run(['process.exit(3)'], 60)).rejects.toThrow('exit code 3')
  })

  it('does not blame the script if the system ends its process', async () => {
    const sandbox = await start()
    const running = sandbox.run(['for (;;) {}'], 60)
    sandbox.child.kill('SIGKILL')
    await expect(running).rejects.toBeInstanceOf(GraderError)
  })
})
