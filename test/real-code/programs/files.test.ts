import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it } from 'vitest'
import {
  at,
  crash,
  diskFault,
  type Fault,
  ms,
  scenario,
  seconds,
  simulate,
  wipe,
  writeBack,
} from '../../../src/engine.ts'
import { program } from '../../../src/entries/host.ts'
import { inlineProgram, runAndGetOutput, writeTempFile } from './inline-programs.ts'

const powerCut = crash('n1', { lasts: ms(1) })

/** Returns every content that the file `a`, initially 'old', can have after the code and faults. */
function possibleContents(
  code: string,
  faults: readonly Fault<'n1'>[] = [],
  when = seconds(1),
  last: Fault<'n1'> = powerCut,
): string[] {
  const n1 = inlineProgram(
    `if (Date.now() % 1e5 === 0) setTimeout(() => { try { ${code} } catch ({ code }) { log(code) } }); else log(fs.readFileSync('a', 'latin1'))`,
    { files: { a: 'old' } },
  )
  const timed = faults.map((fault) => at('file' in fault ? when - 1 : 0, fault))
  const world = scenario({
    title: 'A crash',
    nodes: { n1 },
    storage: { fsync: ms(10) },
    faults: [...timed, at(when, last)],
    until: when + ms(9),
  })
  return [
    ...new Set(Array.from({ length: 30 }, (_, seed) => runAndGetOutput(world, seed).join())),
  ].sort()
}

describe('the option flush', { tags: 'slow' }, () => {
  const utf8 = `{ flush: true, encoding: 'utf8' }`
  const useHandle = (call: string) => `fs.promises.open('a', 'a').then((file) => ${call})`

  function syncsInNode(code: string): boolean {
    const file = writeTempFile(`const fs = require('fs')
      fs.promises.open(__filename).then((self) => {
        const targets = [[fs, 'fsync'], [fs, 'fsyncSync'], [Object.getPrototypeOf(self), 'sync']]
        for (const [owner, key] of targets) owner[key] = () => process.exit(console.log('synced'))
        ${code}
      })`)
    const options = { cwd: dirname(file), encoding: 'utf8', stdio: 'pipe' }
    return execFileSync(process.execPath, [file], options).includes('synced')
  }

  const listCalls = (name: string) => [
    [`fs.${name}Sync('a', 'new', { flush: true })`, true],
    [`fs.${name}Sync('a', 'new', ${utf8})`, false],
    [`fs.${name}Sync('a', 'new', { flush: true, encoding: 'utf-8' })`, false],
    [`fs.${name}Sync('a', 'new', { flush: true, encoding: 'UTF-8' })`, true],
    [`fs.${name}Sync('a', 'new', { flush: true, encoding: 'latin1' })`, true],
    [`fs.${name}Sync('a', Buffer.from('new'), ${utf8})`, true],
    [`fs.${name}Sync(fs.openSync('a', 'a'), 'new', { flush: true })`, true],
    [`fs.${name}Sync(fs.openSync('a', 'a'), 'new', ${utf8})`, false],
    [`fs.${name}('a', 'new', ${utf8}, () => {})`, true],
    [`fs.${name}(fs.openSync('a', 'a'), 'new', ${utf8}, () => {})`, true],
    [`fs.promises.${name}('a', 'new', ${utf8})`, true],
    [`fs.promises.${name}('a', ['new'], ${utf8})`, true],
    [useHandle(`fs.promises.${name}(file, 'new', { flush: true })`), false],
    [useHandle(`file.${name}('new', { flush: true })`), false],
    [useHandle(`file.${name}(['new'], { flush: true })`), false],
  ]

  // A stream's program exits where a server would acknowledge the write.
  const exit = '() => process.exit()'
  const closing = `fs.createWriteStream('a', { flush: true })`
  const keptOpen = `fs.createWriteStream('a', { flush: true, autoClose: false })`
  const streams = [
    [`${closing}.end('new', ${exit})`, false],
    [`${closing}.end('new').on('finish', ${exit})`, false],
    [`${closing}.end('new').on('close', ${exit})`, true],
    [`${closing}.end('new').close(${exit})`, true],
    [`require('stream').finished(${closing}.end('new'), ${exit})`, true],
    [`require('stream').pipeline(['new'], ${closing}, ${exit})`, true],
    [`const file = ${closing}; file.write('new', () => file.destroy())`, true],
    [
      `const file = ${closing}; file.write('new'); file.close(); require('stream').finished(file, ${exit})`,
      true,
    ],
    [`const file = ${closing}; file.end('new').on('close', () => file.close(${exit}))`, true],
    [
      `new Blob(['new']).stream().pipeTo(require('stream').Writable.toWeb(${closing})).then(${exit})`,
      true,
    ],
    [`${keptOpen}.end('new')`, false],
    [`${keptOpen}.end('new').close(${exit})`, true],
    [`const file = ${keptOpen}; file.write('new'); file.close(${exit})`, true],
    [useHandle(`file.createWriteStream({ flush: true }).end('new').on('finish', ${exit})`), false],
    [useHandle(`file.createWriteStream({ flush: true }).end('new').on('close', ${exit})`), true],
    [
      useHandle(
        `file.createWriteStream({ flush: true }).end('new', () => file.close().then(${exit}))`,
      ),
      true,
    ],
  ]

  it.for([...['writeFile', 'appendFile'].flatMap(listCalls), ...streams])(
    'follows Node.js in %s',
    ([code, syncs]) => {
      expect(syncsInNode(code)).toBe(syncs)
      const contents = possibleContents(code)
      expect(contents.some((text) => text.endsWith('new'))).toBe(true)
      expect(contents.includes('old')).toBe(!syncs)
    },
  )
})

describe('a crash leaves', () => {
  const synced = `fs.appendFileSync('a', '12', { flush: true })`

  it('a prefix of the unsynced writes', () => {
    expect(possibleContents(`for (const n of '12') fs.appendFileSync('a', n)`)).toEqual([
      'old',
      'old1',
      'old12',
    ])
    expect(possibleContents(`fs.writeFile('a', 'new', () => {})`)).toEqual(['', 'new', 'old'])
  })

  it('possibly no data that was written during an fsync', () => {
    const code = `const fd = fs.openSync('a', 'a'); fs.writeSync(fd, '1'); fs.fsync(fd, () => {}); setTimeout(fs.writeSync, 5, fd, '2')`
    expect(possibleContents(code)).toEqual(['old1', 'old12'])
  })

  it('all data that was synced or written back', () => {
    expect(possibleContents(synced)).toEqual(['old12'])
    expect(possibleContents(`fs.writeFileSync('a', 'new')`, [], seconds(31))).toEqual(['new'])
    expect(possibleContents(`fs.writeFileSync('a', 'new')`, [writeBack('n1', 'a')])).toEqual([
      'new',
    ])
  })

  it('an empty file where one was renamed before it was synced', { tags: 'slow' }, () => {
    const replace = (flush: boolean) =>
      `fs.writeFileSync('b', 'new', { flush: ${flush} }); fs.renameSync('b', 'a');`
    expect(possibleContents(replace(false))).toEqual(['', 'new', 'old'])
    expect(possibleContents(replace(true))).toEqual(['new', 'old'])
    expect(possibleContents(`${replace(true)} fs.fsyncSync(fs.openSync('.'))`)).toEqual(['new'])
  })

  it('no effects of code after a synchronous fsync that it interrupts', () => {
    expect(possibleContents(`${synced}; fs.appendFileSync('a', '3')`, [], ms(5))).toEqual([
      'old',
      'old12',
    ])
    const n1 = inlineProgram(`const call = probe.invoke('save'); ${synced}; call.complete()`)
    const world = scenario({
      title: 'A crash',
      nodes: { n1 },
      faults: [at(500, powerCut)],
      until: ms(50),
    })
    expect(simulate(world, { seed: 1 }).history.map(({ outcome }) => outcome)).toEqual([
      'indeterminate',
      'ok',
    ])
  })

  it('the effects of disk faults', { tags: 'slow' }, () => {
    expect(
      possibleContents(`fs.appendFileSync('a', '12')`, [diskFault('n1', 'torn-write')]),
    ).toEqual(['old', 'old1', 'old12'])
    expect(possibleContents(synced, [diskFault('n1', 'fsync-lies')])).toEqual(['old', 'old12'])
    expect(possibleContents(synced, [diskFault('n1', 'fsync-fails')])).toEqual(['EIO,old'])
    expect(possibleContents(synced, [diskFault('n1', 'full')])).toEqual(['ENOSPC,old'])
    expect(possibleContents('', [diskFault('n1', 'bit-rot')])).not.toContain('old')
    expect(possibleContents(synced, [], seconds(1), wipe('n1', { lasts: ms(1) }))).toEqual(['old'])
  })
})

it('a program that removes its own file removes a copy', () => {
  const file = writeTempFile(
    `const fs = require('fs'); fs.rmSync(__filename); console.log(__filename, fs.existsSync(__filename))`,
  )
  expect(
    runAndGetOutput(scenario({ title: 'Gone', nodes: { n1: program(file) }, until: ms(1) })),
  ).toEqual(['/app/main.js false'])
  expect(existsSync(file)).toBe(true)
})
