import childProcess from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import {
  enterHermeticMode,
  leaveHermeticMode,
} from '../../../../src/real-code/inline/real-sockets/hermetic-mode.ts'
import { runOnce } from '../run-once.ts'

let folder: string
let file: string

beforeEach(() => {
  folder = fs.mkdtempSync(join(tmpdir(), 'lightcone-leftover-'))
  file = join(folder, 'data')
  fs.writeFileSync(file, 'real')
})

afterEach(() => {
  leaveHermeticMode()
  fs.rmSync(folder, { recursive: true })
})

/** Lets a node wait for a real promise before `work`, and returns the outcome for each run. */
async function resumeAfterRun(work: () => unknown): Promise<Set<unknown>> {
  let open = (_?: unknown) => {}
  const ready = new Promise((resolve) => (open = resolve))
  const outcomes = []
  await runOnce((sim) => {
    sim.node('store', () => outcomes.push(ready.then(work).catch(({ message }) => message)))
  })
  open()
  return new Set(await Promise.all(outcomes))
}

describe.each([
  ['in the hermetic mode', () => enterHermeticMode('lightcone/hermetic')],
  ['after an opt-out', () => {}],
])('%s, code that resumes after its run', (_, prepare) => {
  beforeEach(prepare)

  test.each([
    ['writeFileSync', () => fs.writeFileSync(file, 'simulated')],
    ['writeFile', () => promisify(fs.writeFile)(file, 'simulated')],
    ['a write after a read', () => fs.promises.stat(file).then(() => fs.promises.unlink(file))],
    ['a timer', () => sleep(1).then(() => fs.promises.appendFile(file, 'simulated'))],
    [
      'a process',
      () => childProcess.execFileSync(process.execPath, ['-e', 'fs.rmSync(process.argv[1])', file]),
    ],
  ])('cannot change a file through %s', async (_, work) => {
    const [outcome] = await resumeAfterRun(work)
    expect(outcome).toContain('left waiting for a real promise')
    expect(fs.readFileSync(file, 'utf8')).toBe('real')
  })

  test('may read, and leaves the writes of other code alone', async () => {
    const read = () => fs.promises.readFile(file, 'utf8')
    expect(await resumeAfterRun(read)).toEqual(new Set(['real']))
    await fs.promises.writeFile(file, 'changed')
    expect(await read()).toBe('changed')
  })
})
