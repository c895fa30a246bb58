import { expect, test } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'

// In a worker process of vitest these streams are pipes, and so instances of `Socket`.
test.for(['stdout', 'stderr'] as const)(
  'a write to a piped %s is output, and not the use of a real client',
  async (name) => {
    const [run] = await runOnce(async () => {
      const error = await new Promise((resolve) => process[name].write('ready\n', resolve))
      expect(error).toBeUndefined()
    })
    expect(run.verdict).toBe('passed')
  },
)

/** Returns what a failing test prints before its report. */
async function getOutput(print: () => void, full = false): Promise<string> {
  const { log } = console
  let output = ''
  console.log = (text: string) => {
    output = text
  }
  const fail = () => {
    print()
    throw new Error('fails')
  }
  await catchFailure(runOnce(fail, { full })).finally(() => Object.assign(console, { log }))
  return output
}

test("a logged stack trace has only the user's frames, also in JSON", async () => {
  const output = await getOutput(() => {
    const error = Object.assign(new Error('lost'), { code: 'E' })
    console.error(error)
    console.error(JSON.stringify({ stack: error.stack }))
  }, true)
  const frames = output.match(/ at .*?(?=\\n|$)/gm)!
  expect(frames.length).toBeGreaterThan(1)
  for (const frame of frames) expect(frame).toContain('output.test.ts')
  expect(output).toContain("{\n  code: 'E'\n}")
  expect(JSON.parse(output.slice(output.indexOf('{"'))).stack).toContain('Error: lost')
})

test('a long line is cut, except with the option full', async () => {
  const print = () => console.error(`${'x'.repeat(600)}\nend`)
  expect(await getOutput(print)).toMatch(/ x{500}… .*full: true.*\nend/)
  expect(await getOutput(print, true)).toMatch(/ x{600}\nend/)
})
