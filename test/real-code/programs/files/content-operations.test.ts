import { execFileSync } from 'node:child_process'
import { dirname } from 'node:path'
import { expect, test } from 'vitest'
import { at, diskFault, ms, parseFault, scenario, seconds } from '../../../../src/engine.ts'
import { program, runtimeFault } from '../../../../src/entries/host.ts'
import { inlineProgram, runAndGetOutput, writeTempFile } from '../inline-programs.ts'

const shortWrites = at(0, runtimeFault('app', 'short-writes'))
const full = at(0, diskFault('app', 'full'))

const run = (app, faults) =>
  runAndGetOutput(scenario({ title: 'Short writes', nodes: { app }, faults, until: seconds(1) }))

/** Writes 2,048 bytes in each way, and prints the result and the size of the file. */
const probes = `
  const fs = require('fs'), { promisify } = require('util'), { once } = require('events')
  const text = 'é'.repeat(1024), data = Buffer.from(text)
  const parts = [data.subarray(0, 100), data.subarray(100)]
  const open = (file) => fs.openSync(file, 'w')
  const useHandle = async (file, use) => {
    const handle = await fs.promises.open(file, 'w')
    return use(handle).finally(() => handle.close())
  }
  const writers = {
    writeSync: (file) => fs.writeSync(open(file), data),
    string: (file) => fs.writeSync(open(file), text),
    positioned: (file) => fs.writeSync(open(file), data, 0, 2048, 0),
    writevSync: (file) => fs.writevSync(open(file), parts),
    rest(file) { const fd = open(file); fs.writeSync(fd, data, fs.writeSync(fd, data)) },
    write: (file) => promisify(fs.write)(open(file), data),
    writev: (file) => promisify(fs.writev)(open(file), parts),
    handleWrite: (file) => useHandle(file, (handle) => handle.write(data)),
    handleWritev: (file) => useHandle(file, (handle) => handle.writev(parts)),
    handleWriteFile: (file) => useHandle(file, (handle) => handle.writeFile(data)),
    writeFileSync: (file) => fs.writeFileSync(file, data),
    writeFile: (file) => promisify(fs.writeFile)(file, text),
    appendFile: (file) => fs.promises.appendFile(file, data),
    iterable: (file) => fs.promises.writeFile(file, [data]),
    copyFileSync: (file) => fs.copyFileSync(__filename, file),
    copyOverFile(file) { open(file); return fs.promises.copyFile(__filename, file) },
    async stream(file) {
      const stream = fs.createWriteStream(file).end(data)
      await once(stream, 'error')
      return stream
    },
  }
  setTimeout(async () => {
    for (const [name, write] of Object.entries(writers)) {
      const result = await Promise.resolve(name).then(write).catch((error) => error.code + ' ' + error.syscall)
      console.log(name + ' ' + (result?.bytesWritten ?? result) + ' ' + fs.statSync(name, { throwIfNoEntry: false })?.size)
    }
  })`

test('writes end as in Node.js under a limit on file size', { tags: 'linux' }, () => {
  const file = writeTempFile(probes)
  // The limit is in blocks of 512 bytes.
  const real = execFileSync('sh', ['-c', 'ulimit -f 2; exec "$0" "$1"', process.execPath, file], {
    cwd: dirname(file),
    encoding: 'utf8',
  })
  const expected = real.replaceAll('EFBIG', 'ENOSPC').trim().split('\n')
  expect(expected).toContain('writeSync 1024 1024')
  expect(run(program(file), [shortWrites, full])).toEqual(expected)
})

test('a write continues behind a short one, and the disk can fill again', () => {
  const app = inlineProgram(`
    const fd = fs.openSync('a', 'w')
    const write = (text) => { try { fs.writeSync(fd, text) } catch ({ code }) { log(code) } }
    for (const [time, text] of [[1, 'abcd'], [2, 'cd'], [15, 'ef'], [25, 'gh']]) setTimeout(write, time, text)
    setTimeout(() => log(fs.readFileSync('a', 'utf8')), 50)`)
  const periods = [0, ms(20)].map((time) => at(time, diskFault('app', 'full', { lasts: ms(10) })))
  expect(run(app, [shortWrites, ...periods])).toEqual(['ENOSPC', 'abefg'])
  expect(run(app, periods)).toEqual(['ENOSPC', 'ENOSPC', 'ENOSPC', 'ef'])
})

test('a stream writes the rest at the right position if there is space again', () => {
  const app = inlineProgram(
    `fs.createWriteStream('a', { flags: 'r+', start: 1 }).end('abcd', () => log(fs.readFileSync('a', 'utf8')))`,
    { files: { a: '......' } },
  )
  expect(run(app, [at(0, parseFault('inject short-write into `fs.writev` #1 on app'))])).toEqual([
    '.abcd.',
  ])
})
