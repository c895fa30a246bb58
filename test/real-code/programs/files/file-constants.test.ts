import { expect, test } from 'vitest'
import { at, crash, ms, scenario } from '../../../../src/engine.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

/** Writes to a file with these flags, and lists what a crash leaves of it in 20 seeds. */
function listContentsAfterCrash(flags: string): Set<string> {
  const app = inlineProgram(
    `log('wal=' + fs.readFileSync('wal')); fs.writeSync(fs.openSync('wal', ${flags}), 'entry')`,
    { files: { wal: '' } },
  )
  const faults = [at(ms(10), crash('app', { lasts: ms(1) }))]
  const world = scenario({ title: 'Synchronous writes', nodes: { app }, faults, until: ms(50) })
  return new Set(Array.from({ length: 20 }, (_, seed) => runAndGetOutput(world, seed).at(-1)))
}

const numericFlags = [
  'fs.constants',
  'fs.promises.constants',
  "require('constants')",
  "process.binding('constants').fs",
].flatMap((owner) => ['O_SYNC', 'O_DSYNC'].map((flag) => `${owner}.O_WRONLY | ${owner}.${flag}`))

test.for(["'as'", "'as+'", "'rs+'", ...numericFlags])('a write with %s survives a crash', (flags) =>
  expect(listContentsAfterCrash(flags)).toEqual(new Set(['wal=entry'])),
)

test.for(["'a'", 'fs.constants.O_WRONLY'])('a write with %s can be lost', (flags) =>
  expect(listContentsAfterCrash(flags)).toContain('wal='),
)
