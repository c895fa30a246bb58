import { describe, expect, test } from 'vitest'
import {
  at,
  crash,
  diskFault,
  ms,
  parseFault,
  planOf,
  scenario,
  simulate,
} from '../../../../src/engine.ts'
import { annotateRun } from '../../../../src/failures/explain/annotator.ts'
import { inlineProgram } from '../inline-programs.ts'

/** Lists what a program does with its files, without source lines. Each disk access takes 1 ms. */
function listActions(code: string, faults = []): string[] {
  const app = inlineProgram(
    `const data = '{"term":2}', fsp = fs.promises; (async () => { ${code} })()`,
    {
      files: { a: '{"term":1}', wal: '[1]\n[2]\n' },
      diskLatency: [ms(1), ms(1)],
    },
  )
  const world = scenario({ title: 'Files', nodes: { app }, faults, until: ms(100) })
  const { events, run } = annotateRun(world, planOf(world, 1))
  expect(run).toMatchObject({ violations: [], hash: simulate(world, { seed: 1 }).hash })
  return events
    .flatMap(({ description: it }) =>
      it && !it.isRoutine ? [it.text ?? [], it.localEffects ?? []].flat() : [],
    )
    .map((text) => text.replace(/^app:? | \(main\.js.*?\)/g, ''))
    .filter((text) => text !== 'continues')
}

const replaceSync = `const fd = fs.openSync('b', 'w'); fs.writeSync(fd, data); fs.fsyncSync(fd)
  fs.closeSync(fd); fs.renameSync('b', 'a')`
const replace = `await fsp.writeFile('b', data); await fsp.rename('b', 'a')`

describe('a completed write is one action', () => {
  test.for([
    `fs.writeFileSync('a', data)`,
    `fs.writeFile('a', data, () => {})`,
    `fs.createWriteStream('a').end(data)`,
    `fs.writeSync(fs.openSync('a', 'r+'), data, 0)`,
  ])('%s', (code) => expect(listActions(code)).toEqual(['writes a: term: 1 → 2']))

  test('a replacement is not printed like a write in place', () => {
    const code = `await fsp.mkdir('.', { recursive: true }); ${replace}`
    expect(listActions(code)).toEqual(['replaces a: term: 1 → 2'])
  })

  test.for([
    replaceSync,
    `${replaceSync}; process.exit()`,
    `const file = await fsp.open('b', 'w'); await file.write('{"term"'); await file.write(':2}')
      await file.datasync(); await file.close(); await fsp.rename('b', 'a')`,
  ])('%s', (code) => expect(listActions(code)).toEqual(['replaces and syncs a: term: 1 → 2']))

  test('a write with flush is synced', () => {
    const code = `await fsp.writeFile('a', data, { flush: true })`
    expect(listActions(code)).toEqual(['writes and syncs a: term: 1 → 2'])
  })

  test.for([
    [`fs.appendFileSync('new', data + '\\n')`, 'appends to new: {term: 2}'],
    [`fs.writeSync(fs.openSync('wal', 'as'), '[3]\\n')`, 'appends to and syncs wal: [3]'],
    [
      `fs.appendFileSync('wal', '[3]\\n', { encoding: 'utf8', flag: 'as', flush: true })`,
      'appends to and syncs wal: [3]',
    ],
    [
      `fs.writeFileSync('wal', ''); fs.appendFileSync('wal', '[1]\\n')`,
      'writes wal: - [2] at the end',
    ],
    [`fs.truncateSync('wal', 4)`, "truncateSync('wal', 4); wal: - [2] at the end"],
    [`for (const _ of 'xy') fs.writeFileSync('a', data)`, 'writes a: term: 1 → 2, then unchanged'],
    [
      `fs.writeFileSync('a', Buffer.alloc(9e6, 'x'))`,
      expect.stringMatching(/^writes a: 10 bytes → 'x+…x+' \(9000000 bytes\)$/),
    ],
    [`fs.copyFileSync('a', 'b')`, "copyFileSync('a', 'b')"],
    [
      `fs.writeSync(fs.openSync('a', 'r+'), Buffer.from('567'), 1, 1, 8)`,
      "writeSync('a', '6', at 8)",
    ],
  ])('%s', ([code, action]) => expect(listActions(code)).toEqual([action]))
})

describe('the single calls stay', () => {
  test.for([`fs.readFileSync('/tmp/../data/a')`, `fs.statSync('a')`, `fs.writeFileSync('a', 'x')`])(
    'if %s comes between them',
    (other) => {
      const actions = listActions(`setTimeout(() => fs.writeFile('a', data, () => {}), 1)
        setTimeout(() => fs.fsync(fs.openSync('wal'), () => ${other}), 1)`)
      expect(actions.join('\n')).toMatch(
        /empty until the write\n.*Sync\(.*\nwriteFile.* completes; a: .* → /s,
      )
    },
  )

  test.for([
    [`fs.writeFileSync('a', data, { encoding: 'utf8', flush: true })`, "with encoding: 'utf8'"],
    [`await (await fsp.open('a', 'a')).appendFile(data, { flush: true })`, 'on a FileHandle'],
  ])('if Node ignores flush in %s', ([code, condition]) => {
    expect(listActions(code).join()).toContain(`because Node ignores flush ${condition}`)
  })

  test('if a crash hits a blocking call', () => {
    expect(listActions(replaceSync, [at(500, crash('app'))]).join()).toMatch(
      /^openSync.*writeSync.*fsyncSync\('b'\) never returns,(?!.*rename).*interrupts fsyncSync/,
    )
  })

  test('if a crash comes before the rename', () => {
    expect(listActions(replace, [at(2_500, crash('app'))]).join()).toMatch(
      /writeFile\('b', {term: 2}\) completes.*interrupts rename/,
    )
  })

  test.for([
    ['inject EIO into `fs.renameSync` #1 on app', /fsyncSync\('b'\),renameSync.* fails with EIO$/],
    ['inject short-write into `fs.writeSync` #1 on app', /5 of 10 bytes.*; a: .* → '{"ter'$/],
  ])('under the fault %s', ([fault, pattern]) => {
    const actions = listActions(`try { ${replaceSync} } catch {}`, [at(0, parseFault(fault))])
    expect(actions.join()).toMatch(pattern)
  })

  test('if a fault delays one', () => {
    const faults = [at(0, parseFault('hold `fs.rename` #1 on app back by 20 ms'))]
    expect(listActions(replace, faults).slice(1)).toEqual([
      "writeFile('b', {term: 2}) completes",
      "rename('b', 'a') completes; a: term: 1 → 2",
    ])
  })

  test('if the disk ignores the fsync', () => {
    const faults = [at(0, diskFault('app', 'fsync-lies'))]
    expect(listActions(`setTimeout(() => { ${replaceSync} }, 5)`, faults)).toContain(
      "fsyncSync('b') succeeds, but the disk syncs nothing",
    )
  })
})

test('a later fsync keeps its position among other effects', () => {
  const code = `const fd = fs.openSync('wal', 'a'); fs.writeSync(fd, '[3]\\n'); fs.unlinkSync('a'); fs.fsyncSync(fd)`
  expect(listActions(code)).toEqual(['appends to wal: [3]', "unlinkSync('a')", "fsyncSync('wal')"])
})

test('a descriptor has the new name of its file after a rename', () => {
  const code = `const fd = fs.openSync('b', 'w'); fs.renameSync('b', 'c')
    setTimeout(() => { fs.writeSync(fd, '[3]\\n'); fs.fsyncSync(fd); fs.unlinkSync('a'); fs.fsyncSync(fd) }, 9)`
  expect(listActions(code).slice(-3)).toEqual([
    'writes and syncs c: [3]',
    "unlinkSync('a')",
    "fsyncSync('c')",
  ])
})

test('an asynchronous fsync is no part of a write that another effect has followed', () => {
  const code = `const file = await fsp.open('wal', 'a'); await file.write('[3]\\n')
    fs.unlinkSync('a'); await file.sync()`
  const actions = listActions(code)
  expect([actions[0], actions.at(-1)]).toEqual(['appends to wal: [3]', "fsync('wal') completes"])
})

test('a node that crashes has its renames and missing syncs named', () => {
  expect(listActions(replace, [at(ms(50), crash('app'))])[0]).toBe(
    'writes a by renaming b without fsync: term: 1 → 2',
  )
})

test('the reads of a file that the program keeps beside its code are shown', () => {
  expect(
    listActions(
      `fs.writeFileSync('/app/s', data); fs.readFileSync('/app/s'); fs.readFileSync(__filename)`,
    ),
  ).toEqual(['writes s: {term: 2}', "readFileSync('/app/s') → {term: 2}"])
})

test.for([
  [`fs.renameSync('a', 'wal')`, 'appends to the deleted file wal: [3]'],
  [`fs.renameSync('wal', 'old')`, 'appends to old: [3]'],
  [`fs.existsSync('x/wal'); fs.renameSync('wal', '/tmp/wal')`, 'appends to /tmp/wal: [3]'],
])('a descriptor is named by its file after %s', ([change, action]) => {
  const code = `const fd = fs.openSync('wal', 'a'); ${change}; fs.writeSync(fd, '[3]\\n')`
  expect(listActions(code).at(-1)).toBe(action)
})

test('the rename of a file that had contents before is no part of its write', () => {
  expect(listActions(`fs.writeFileSync('a', data); fs.renameSync('a', 'b')`)).toEqual([
    'writes a: term: 1 → 2',
    "renameSync('a', 'b')",
  ])
})

test('a timer says which call it starts', () => {
  expect(listActions(`setTimeout(async () => { ${replace} }, 5)`).slice(1)).toEqual([
    "starts writeFile('b')",
    'replaces a: term: 1 → 2',
  ])
})

test.for([
  [`fs.unlinkSync('a')`, true],
  [`fs.rmSync('a')`, true],
  [`fs.rmSync('missing', { force: true })`, false],
  [`fs.writeFileSync('rm', 'x')`, false],
])('a step records whether it has removed a file: %s', ([code, removesFile]) => {
  const app = inlineProgram(code, { files: { a: 'x' } })
  const world = scenario({ title: 'Files', nodes: { app }, until: ms(100) })
  const { events } = annotateRun(world, planOf(world, 1))
  expect(events.some(({ description }) => description?.removesFile)).toBe(removesFile)
})
