import { spawn, spawnSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import {
  requireWritable,
  writeFileAtomically,
  writeFolderAtomically,
} from '../../../src/platform/corpus/atomic-write.ts'

let folder: string
let path: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lightcone-whole-'))
  path = join(folder, 'kept')
})
afterEach(() => rmSync(folder, { recursive: true }))

const old = Buffer.from('as it was')
const chunks = (count: number, length: number) =>
  Array.from({ length: count }, () => new Uint8Array(length))

/**
 * Returns Node.js arguments that run `code` in another process, with these functions and `path` in
 * scope.
 */
function script(code: string): string[] {
  const loader = new URL('../../../config/register-source-hooks.mjs', import.meta.url)
  const module = new URL('../../../src/platform/corpus/atomic-write.ts', import.meta.url)
  const text = `
    const { requireWritable, writeFileAtomically } = await import(${JSON.stringify(module.href)})
    const path = ${JSON.stringify(path)}
    try { ${code} } catch (error) { console.log(error.name + ': ' + error.message) }`
  return ['--import', loader.href, '--input-type=module', '--eval', text]
}

describe('writeFileAtomically', () => {
  it('replaces the previous file and leaves no temporary file', () => {
    writeFileSync(path, old)
    writeFileAtomically(path, [Buffer.from('some'), Buffer.from('thing')], 'it')
    expect(readFileSync(path, 'utf8')).toBe('something')
    expect(readdirSync(folder)).toEqual(['kept'])
  })

  it('keeps the previous file if a size limit interrupts the write', {
    tags: ['slow', 'posix'],
  }, () => {
    writeFileSync(path, old)
    const node = script(
      `writeFileAtomically(path, [new Uint8Array(3000), new Uint8Array(900_000)], 'the search')`,
    )
    // The block size is 512 or 1,024 bytes, depending on the shell.
    const { stdout } = spawnSync('sh', [
      '-c',
      'ulimit -f 64; exec "$0" "$@"',
      process.execPath,
      ...node,
    ])
    const told = stdout.toString()
    expect(told).toMatch(
      /^UsageError: Expected to save the search in '.*kept', but the file size limit was reached after \d+ bytes \(EFBIG: .*\); the previous file is unchanged\. Free enough space /,
    )
    expect([32_768, 65_536]).toContain(Number(/after (\d+) bytes/.exec(told)![1]))
    expect(readFileSync(path)).toEqual(old)
    expect(readdirSync(folder)).toEqual(['kept'])
  })

  it('keeps the previous file if the disk is full', { tags: 'linux' }, () => {
    const full = () => symlinkSync('/dev/full', `${path}.unfinished`)
    full()
    expect(() => writeFileAtomically(path, chunks(1, 9), 'it')).toThrow(
      /but the disk is full after 0 bytes \(ENOSPC: .*\); no file was written\. Free enough space/,
    )
    writeFileSync(path, old)
    full()
    expect(() => writeFileAtomically(path, chunks(1, 9), 'it')).toThrow(
      /; the previous file is unchanged\./,
    )
    expect(readFileSync(path)).toEqual(old)
    expect(readdirSync(folder)).toEqual(['kept'])
  })

  it('keeps the previous file if the process is killed, and later overwrites the temporary file', {
    tags: 'slow',
  }, async () => {
    writeFileSync(path, old)
    const tempPath = `${path}.unfinished`
    const length = 400 << 20
    const child = spawn(
      process.execPath,
      // Enough chunks that the kill arrives during the write.
      script(
        `writeFileAtomically(path, Array(400).fill(new Uint8Array(${length / 400})), 'it'); console.log('done')`,
      ),
    )
    let out = ''
    child.stdout.on('data', (text: Buffer) => {
      out += text.toString()
    })
    const closed = new Promise((done) => child.on('close', (_, signal) => done(signal)))
    while (child.exitCode === null && (!existsSync(tempPath) || statSync(tempPath).size === 0))
      await setTimeout(1)
    child.kill('SIGKILL')
    expect(await closed).toBe('SIGKILL')
    expect(out).toBe('')
    expect(statSync(tempPath).size).toBeGreaterThan(0)
    expect(statSync(tempPath).size).toBeLessThan(length)
    expect(readFileSync(path)).toEqual(old)
    writeFileAtomically(path, [Buffer.from('new')], 'it')
    expect(readFileSync(path, 'utf8')).toBe('new')
    expect(readdirSync(folder)).toEqual(['kept'])
  })

  it('keeps the previous file if producing the content throws', () => {
    writeFileSync(path, old)
    function* failing() {
      yield Buffer.from('some')
      throw new RangeError('no more')
    }
    expect(() => writeFileAtomically(path, failing(), 'it')).toThrow(new RangeError('no more'))
    expect(readFileSync(path)).toEqual(old)
    expect(readdirSync(folder)).toEqual(['kept'])
  })

  it('keeps a symbolic link, and the permissions of its file', { tags: 'posix' }, () => {
    const link = join(folder, 'link')
    symlinkSync('kept', link)
    writeFileAtomically(link, 'first', 'it')
    chmodSync(path, 0o660)
    writeFileAtomically(link, 'second', 'it')
    expect(lstatSync(link).isSymbolicLink()).toBe(true)
    expect(readFileSync(path, 'utf8')).toBe('second')
    expect(statSync(path).mode & 0o777).toBe(0o660)
  })

  it('writes into a FIFO', { tags: 'posix' }, async () => {
    spawnSync('mkfifo', [path])
    const reader = spawn('cat', [path])
    writeFileAtomically(path, 'through', 'it')
    expect(statSync(path).isFIFO()).toBe(true)
    expect((await reader.stdout.toArray()).join('')).toBe('through')
  })

  it('does not replace a folder', () => {
    mkdirSync(path)
    expect(() => writeFileAtomically(path, chunks(1, 9), 'it')).toThrow(
      /'.*kept', but .*; no file was written/,
    )
    expect(readdirSync(folder)).toEqual(['kept'])
  })
})

it('a folder is replaced only once all of the new one is written', () => {
  const write = (...names: string[]) =>
    writeFolderAtomically(path, 'it', (target) => {
      for (const name of names) writeFileSync(join(target, name), '')
    })
  write('first')
  expect(() => write('second', 'no/where')).toThrow(/^Expected to save it in .*ENOENT/)
  expect(readdirSync(path)).toEqual(['first'])
  expect(readdirSync(folder)).toEqual(['kept'])
  write('third')
  expect(readdirSync(path)).toEqual(['third'])
})

describe('requireWritable', () => {
  it('leaves the folder unchanged', () => {
    requireWritable(path, '--checkpoint')
    expect(readdirSync(folder)).toEqual([])
    writeFileSync(path, old)
    requireWritable(path, '--checkpoint')
    expect(readFileSync(path)).toEqual(old)
  })

  it('rejects a missing parent folder, and a path that is a folder', () => {
    expect(() => requireWritable(join(path, 'deeper'), '--checkpoint')).toThrow(
      /Expected --checkpoint to name a file in a folder that exists, got '.*deeper'; make the folder/,
    )
    expect(() => requireWritable(folder, '--checkpoint')).toThrow(
      /got '.*', which is a folder or a device/,
    )
  })

  it('rejects a read-only folder', { tags: ['slow', 'posix'] }, () => {
    // Root ignores permissions, so drop its privileges first.
    const code = `
      const { chmodSync } = await import('node:fs')
      chmodSync(${JSON.stringify(folder)}, 0o555)
      if (process.getuid() === 0) process.setuid(65534)
      for (const act of [() => requireWritable(path, '--checkpoint'), () => writeFileAtomically(path, [], 'it')])
        try { act() } catch (error) { console.log(error.message) }`
    const { stdout } = spawnSync(process.execPath, script(code))
    expect(stdout.toString()).toMatch(
      /Expected --checkpoint to name a file in a folder that can be written to, got '.*kept': EACCES: .*; name one elsewhere\.\n.*but permission was denied after 0 bytes \(EACCES: .*\); no file was written/,
    )
  })
})
